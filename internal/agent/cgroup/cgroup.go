// Package cgroup reads the memory and CPU accounting of the container, from cgroup v1 or v2.
package cgroup

import (
	"io/fs"
	"path"
	"strconv"
	"strings"
)

// Memory is the state of a memory cgroup. Zero means unknown, or no limit.
type Memory struct {
	// Used is the memory in bytes that the kernel cannot reclaim.
	Used  int64
	Limit int64
	// OOMKills counts the processes that the kernel killed for lack of memory.
	OOMKills int64
}

// unlimited is below the number with which cgroup v1 reports no limit.
const unlimited = 1 << 60

// ReadMemory reads the cgroup of this process. root is the root directory.
func ReadMemory(root fs.FS) Memory {
	v1, v2 := ownPaths(read(root, "proc/self/cgroup"))
	// Most containers have their own cgroup mounted, under which the path does not exist.
	for _, dir := range []string{path.Join("sys/fs/cgroup/memory", v1), "sys/fs/cgroup/memory"} {
		if used := number(read(root, dir+"/memory.usage_in_bytes")); used > 0 {
			stat := read(root, dir+"/memory.stat")
			return Memory{
				Used:     max(0, used-field(stat, "total_active_file")-field(stat, "total_inactive_file")),
				Limit:    number(read(root, dir+"/memory.limit_in_bytes")),
				OOMKills: field(read(root, dir+"/memory.oom_control"), "oom_kill"),
			}
		}
	}
	for _, dir := range []string{path.Join("sys/fs/cgroup", v2), "sys/fs/cgroup"} {
		if used := number(read(root, dir+"/memory.current")); used > 0 {
			stat := read(root, dir+"/memory.stat")
			return Memory{
				Used:     max(0, used-field(stat, "active_file")-field(stat, "inactive_file")-field(stat, "slab_reclaimable")),
				Limit:    number(read(root, dir+"/memory.max")),
				OOMKills: field(read(root, dir+"/memory.events"), "oom_kill"),
			}
		}
	}
	return Memory{}
}

// ownPaths parses /proc/self/cgroup.
func ownPaths(content string) (v1, v2 string) {
	for line := range strings.Lines(content) {
		line = strings.TrimSpace(line)
		if _, own, ok := strings.Cut(line, ":memory:"); ok {
			v1 = own
		} else if own, ok := strings.CutPrefix(line, "0::"); ok {
			v2 = own
		}
	}
	return v1, v2
}

func read(root fs.FS, name string) string {
	content, _ := fs.ReadFile(root, name) // a missing file means an unknown value
	return string(content)
}

// number returns 0 for "max" and for anything else that is no limit.
func number(text string) int64 {
	n, err := strconv.ParseInt(strings.TrimSpace(text), 10, 64)
	if err != nil || n >= unlimited {
		return 0
	}
	return n
}

func field(content, key string) int64 {
	for line := range strings.Lines(content) {
		if value, ok := strings.CutPrefix(line, key+" "); ok {
			return number(value)
		}
	}
	return 0
}
