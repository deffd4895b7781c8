package treecompare

import (
	"crypto/sha256"
	"slices"

	"github.com/zkensemble/zookeeper-operator/internal/zookeeper/zkclient"
)

// candidate is a znode that looked different, with three views in the order of their zxids.
//
// If a property is unchanged on one member from before to after, every member must have the same
// value in between. If it changed on all members, a client has overwritten any difference.
type candidate struct {
	*entry
	before, between, after view
	omitted                []bool // by each member's listing between those views
	missing                memberSet
}

// kept reports whether a member had the same znode from before to after. Without its czxid, a denied znode may
// have been deleted and recreated.
func (n *candidate) kept(i int) bool {
	return n.before.exists(i) && !n.before.denied(i) && n.before[i].Presence == n.after[i].Presence && n.before[i].Data.Czxid == n.after[i].Data.Czxid
}

// confirm records the differences that concurrent writes do not explain.
func (c *comparison) confirm(candidates []*candidate) error {
	if len(candidates) == 0 {
		return nil
	}
	if err := c.reread(candidates); err != nil {
		return err
	}
	for _, n := range candidates {
		c.findLosses(n)
		c.findConflicts(n)
	}
	return c.findMissedDeletions(slices.DeleteFunc(candidates, func(n *candidate) bool { return n.missing == 0 }))
}

// reread takes the second and the third view of the candidates.
func (c *comparison) reread(candidates []*candidate) error {
	paths := make([]string, len(candidates))
	for i, n := range candidates {
		paths[i], n.omitted = n.path, make([]bool, len(c.members))
	}
	between, err := c.read(paths)
	if err != nil {
		return err
	}
	if err := c.each(func(i int, m *member) error { return listAgain(i, m.reader, candidates) }); err != nil {
		return err
	}
	after, err := c.read(paths)
	if err != nil {
		return err
	}
	for i, n := range candidates {
		n.between, n.after = between[i], after[i]
		for k := range c.members {
			normalize(n.path, &n.between[k])
			normalize(n.path, &n.after[k])
		}
	}
	return nil
}

// findMissedDeletions reports a conflict if a member without the znode has applied a later change of
// the parent's children than all members with it.
func (c *comparison) findMissedDeletions(candidates []*candidate) error {
	if len(candidates) == 0 {
		return nil
	}
	paths := make([]string, len(candidates))
	for i, n := range candidates {
		paths[i] = parentOf(n.path)
	}
	earlier, err := c.read(paths)
	if err != nil {
		return err
	}
	later, err := c.read(paths)
	if err != nil {
		return err
	}
	for i, n := range candidates {
		var without, with int64
		for k := range c.members {
			if n.missing.has(k) {
				without = max(without, earlier[i][k].Data.Pzxid)
			} else {
				with = max(with, later[i][k].Data.Pzxid)
			}
		}
		if with != 0 && without > with {
			c.add(Difference{Path: n.path, Kind: StatConflict, Groups: c.groupNames([]memberSet{n.missing, c.all &^ n.missing})})
		}
	}
	return nil
}

// listAgain finds the candidates that member i has, and still does not list.
func listAgain(i int, reader *zkclient.Reader, candidates []*candidate) error {
	var paths []string
	wanted := map[string]*candidate{}
	for _, n := range candidates {
		if n.unlisted.has(i) && n.before.exists(i) {
			wanted[n.path], paths = n, append(paths, parentOf(n.path))
		}
	}
	slices.Sort(paths)
	paths = slices.Compact(paths)
	unreadable := map[string]bool{}
	err := reader.List(paths, func(path string) { delete(wanted, path) }, func(k int, presence zkclient.Presence) {
		unreadable[paths[k]] = presence == zkclient.Unreadable || presence == zkclient.Denied
	})
	for path, n := range wanted {
		n.omitted[i] = err == nil && !unreadable[parentOf(path)]
	}
	return err
}

func (c *comparison) findLosses(n *candidate) {
	kept := c.where(n.kept)
	if kept == 0 {
		return
	}
	existing := c.where(n.between.exists)
	n.missing = c.all &^ existing
	c.addLoss(n.path, Missing, n.missing, kept)
	unlisted := kept & c.where(func(i int) bool { return n.omitted[i] })
	c.addLoss(n.path, Unlisted, unlisted, n.listed)
	n.hidden |= unlisted
	lost := kept & c.where(func(i int) bool { return n.before.lostACL(i) && n.before[i].ACL == n.after[i].ACL })
	if lost != 0 {
		// Members that were read before or after a client set this ACL do not differ.
		lost = c.where(n.between.lostACL)
	}
	c.addLoss(n.path, ACLLost, lost, existing&^lost)
}

// value is a property of a znode.
type value struct {
	sum     [sha256.Size]byte
	numbers [3]int64
}

// revision changes with every write of a property, and never repeats.
type revision [2]int64

// properties are compared separately, so that writes of one do not hide a difference in another.
var properties = []struct {
	kind Kind
	of   func(f *zkclient.Fingerprint) (revision, value)
}{
	{DataConflict, func(f *zkclient.Fingerprint) (revision, value) {
		return revision{f.Data.Czxid, f.Data.Mzxid}, value{sum: f.Data.Sum}
	}},
	{ACLConflict, func(f *zkclient.Fingerprint) (revision, value) {
		return revision{f.ACL.Czxid, int64(f.ACL.ACLVersion)}, value{sum: f.ACL.Sum}
	}},
	{StatConflict, func(f *zkclient.Fingerprint) (revision, value) {
		return revision{f.Data.Czxid}, value{numbers: [3]int64{f.Data.Czxid, f.Data.Ctime, f.Data.Owner}}
	}},
	{StatConflict, func(f *zkclient.Fingerprint) (revision, value) {
		return revision{f.Data.Czxid, f.Data.Mzxid}, value{numbers: [3]int64{f.Data.Mzxid, f.Data.Mtime, int64(f.Data.Version)}}
	}},
	{StatConflict, func(f *zkclient.Fingerprint) (revision, value) {
		return revision{f.ACL.Czxid, int64(f.ACL.ACLVersion)}, value{numbers: [3]int64{int64(f.ACL.ACLVersion)}}
	}},
}

func (c *comparison) findConflicts(n *candidate) {
	reported := false
	for _, property := range properties {
		readable := c.where(n.between.present)
		if property.kind == ACLConflict {
			readable &^= c.where(n.between.lostACL)
		}
		unchanged := readable & c.where(func(i int) bool {
			before, _ := property.of(&n.before[i])
			after, _ := property.of(&n.after[i])
			return n.before.present(i) && n.after.present(i) && before == after
		})
		groups := partition(readable, func(i int) value {
			_, v := property.of(&n.between[i])
			return v
		})
		if unchanged == 0 || len(groups) < 2 {
			continue
		}
		for _, group := range groups {
			if group&unchanged != 0 { // the other groups may differ only in the time of the read
				c.split(group)
			}
		}
		if property.kind != StatConflict || !reported {
			c.add(Difference{Path: n.path, Kind: property.kind, Groups: c.groupNames(groups)})
		}
		reported = true
	}
}
