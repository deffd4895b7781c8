package treecompare

import (
	"errors"
	"fmt"
	"math/bits"
	"slices"

	"github.com/zkensemble/zookeeper-operator/internal/zookeeper/zkclient"
)

var errMemory = errors.New("the list of children exceeds the memory limit")

// countFound accounts for a znode that the walk has found.
func (c *comparison) countFound(e *entry, v view) {
	old := c.where(func(i int) bool { return v.exists(i) && v[i].Data.Czxid <= c.members[i].start })
	c.noteFound(e.path, old)
	for i, m := range c.members {
		if old.has(i) {
			m.unseen--
		}
		if v.exists(i) && e.hidden.has(i) && m.hiddenMemory.take(e.path) {
			m.hidden = append(m.hidden, e.path)
		}
	}
}

// findOrphans finds the members that have more znodes than all listings explain.
func (c *comparison) findOrphans() error {
	if c.result.SkippedTotal > 0 {
		return nil
	}
	orphans := make([]int64, len(c.members))
	obstacles := make([]string, len(c.members))
	recounted := c.where(func(i int) bool { return c.members[i].unseen != 0 })
	c.setProgress(Progress{Total: c.total * int64(bits.OnesCount64(uint64(recounted))), Recounting: true})
	err := c.each(func(i int, m *member) (err error) {
		orphans[i], err = c.countOrphans(m, c.memory/budget(len(c.members)))
		if errors.Is(err, errMemory) || errors.Is(err, zkclient.ErrWatchRefused) {
			obstacles[i], err = err.Error(), nil
		}
		return err
	})
	if err != nil {
		return err
	}
	for i, m := range c.members {
		if obstacles[i] != "" {
			c.skip("/", fmt.Sprintf("cannot count the unlisted znodes of %s: %s", m.Name, obstacles[i]))
			return nil
		}
	}
	if c.unlistable != "" && slices.Max(orphans) > 0 {
		c.skip(c.unlistable, "no member can list the children, because the ACL is lost")
		return nil
	}
	c.addOrphans(orphans)
	return nil
}

func (c *comparison) addOrphans(orphans []int64) {
	having := c.where(func(i int) bool { return orphans[i] > 0 })
	groups := partition(having, func(i int) int64 { return orphans[i] })
	for _, group := range groups {
		c.split(group)
		c.incomplete |= c.all &^ group // without the paths, not even a larger count is known to include them
		c.add(Difference{Path: "/", Kind: Orphans, Members: c.names(group), Count: orphans[bits.TrailingZeros64(uint64(group))]})
	}
}

// recount counts the znodes that one member lists. A watch keeps the count exact while clients write.
type recount struct {
	advance func(znodes int)
	memory  budget
	member  *member
	listed  int64
	// pending has the counted znodes whose children are not all counted, with the [position] at which the rest begins.
	pending map[string]uint64
}

// countOrphans returns how many of a member's unseen znodes are orphans. Clients deleted the others
// before the walk reached them.
func (c *comparison) countOrphans(m *member, memory budget) (int64, error) {
	if m.unseen == 0 || m.Before36 || m.reader.WasDenied() {
		return 0, nil
	}
	if m.hiddenMemory < 0 {
		return 0, errMemory
	}
	defer m.reader.Close()
	r := &recount{advance: c.advance, memory: memory, member: m, pending: map[string]uint64{}}
	roots := append([]string{"/"}, m.hidden...)
	for _, root := range roots {
		r.pending[root] = 0
	}
	if err := m.reader.Watch(r.changed); err != nil {
		return 0, err
	}
	for _, root := range roots {
		if _, pending := r.pending[root]; !pending { // a client has recreated it, so it was listed
			continue
		}
		r.listed++
		if err := r.visit([]string{root}); err != nil {
			return 0, err
		}
	}
	total, err := m.reader.Count()
	if m.reader.WasDenied() {
		return 0, err
	}
	return max(min(total-r.listed, m.unseen), 0), err
}

// changed counts a creation or a deletion, unless a later listing will show it.
func (r *recount) changed(path string, delta int64) {
	for ; len(path) > 1; path = parentOf(path) {
		if from, pending := r.pending[parentOf(path)]; pending && position(path) >= from {
			return
		}
	}
	r.listed += delta
}

func (r *recount) visit(paths []string) error {
	for batch := range slices.Chunk(paths, batchSize) {
		var entries []entry
		err := r.member.reader.CountChildren(batch, func(i, children int) {
			if children == 0 {
				delete(r.pending, batch[i])
			} else {
				entries = append(entries, entry{path: batch[i], children: children})
			}
		})
		if err != nil {
			return err
		}
		r.advance(len(batch))
		for group := range parents(entries) {
			if err := r.visitChildren(pathsOf(group), wholeListing); err != nil {
				return err
			}
		}
	}
	return nil
}

// visitChildren counts a slice of each znode's children. A listing counts only if it fits as a whole.
func (r *recount) visitChildren(paths []string, s slice) error {
	before, room := r.memory, r.memory/2
	var children, tooLong []string
	counted, left, trial, worst := 0, room, room, room
	err := r.member.reader.List(paths, func(path string) {
		if s.has(path) && trial.take(path) {
			children = append(children, path)
		}
	}, func(i int, _ zkclient.Presence) {
		if trial < 0 {
			children, tooLong, worst, trial = children[:counted], append(tooLong, paths[i]), min(worst, trial), left
			return
		}
		for _, child := range children[counted:] {
			r.pending[child] = 0
		}
		r.listed, counted, left = r.listed+int64(len(children)-counted), len(children), trial
		if r.pending[paths[i]] = s.to; s.to == allPositions {
			delete(r.pending, paths[i])
		}
	})
	if r.memory -= room - left; err == nil {
		err = r.visit(children)
	}
	if r.memory = before; err != nil || len(tooLong) == 0 {
		return err
	}
	parts := s.split(room, worst)
	if len(parts) == 0 {
		return errMemory
	}
	for _, part := range parts {
		if err := r.visitChildren(tooLong, part); err != nil {
			return err
		}
	}
	return nil
}
