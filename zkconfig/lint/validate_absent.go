package lint

import (
	"slices"
	"strings"
)

// checkAbsent reports missing common settings. They share one hint, because most short files lack several.
func (c checker) checkAbsent() {
	if c.config.Static == nil || c.unknownMembership() {
		return
	}
	var what, write []string
	add := func(message, line string) {
		what, write = append(what, message), append(write, line)
	}
	if c.leavesOutServers() && !c.unreadMembers() && c.settings.StandaloneEnabled {
		add("server lines (one server holds everything on one disk)", "the lines of three servers")
	}
	if c.settings.PurgeInterval <= 0 && !c.sets("autopurge.purgeInterval") && !c.has("autopurge.snapRetainCount") {
		add("autopurge.purgeInterval (old snapshots and logs are never removed, and the disk fills up)", "autopurge.purgeInterval=1")
	}
	if !c.sets("dataLogDir") {
		add("dataLogDir (every write waits while a snapshot is written to the same disk)", "dataLogDir=/datalog")
	}
	if c.adminServer() && !isLoopback(c.adminHost()) && c.exposed() != "" && !slices.ContainsFunc(adminKeys, c.sets) {
		add("admin.enableServer ("+lowered(c.exposed())+")", "admin.enableServer=false")
	}
	if len(what) == 0 {
		return
	}
	c.report(Finding{
		Rule: Absent, Severity: Hint, File: StaticFile,
		Message: "Not set: " + strings.Join(what, "; ") + ".",
		Fix:     "Write " + strings.Join(write, ", ") + ".",
	})
}

// sets reports whether the file has a key, or a misspelling of it.
func (c checker) sets(key string) bool { return c.has(key) || c.meant[key] }

// lowered converts a sentence to a clause.
func lowered(sentence string) string {
	return strings.ToLower(sentence[:1]) + strings.TrimSuffix(sentence[1:], ".")
}
