package treecompare

import (
	"errors"
	"hash/maphash"

	"github.com/zkensemble/zookeeper-operator/internal/zookeeper/zkclient"
)

// The estimated bytes of an element of [deletions.found] and of a map of [memberDeletions].
const foundBytes, changeBytes = 12, 32

// deletions counts the znodes that clients deleted before the walk reached them. If those are all that the walk
// has not found, a member has no [Orphans], and needs no second pass.
//
// A watch that ends early, or a lack of memory, makes the count too low, which only causes that pass.
type deletions struct {
	// found has the paths of the znodes that existed at the start, and that the walk has found on any member.
	found []pathHash
	room  int // for further elements; negative once found is incomplete
}

// memberDeletions is the part of [deletions] for one member.
type memberDeletions struct {
	deleted map[pathHash]bool // existed at the start
	created map[pathHash]bool // since the start, and still exist
	missed  map[pathHash]bool // were found only on other members
	limit   int
}

type pathHash uint64

func hashOf(path string) pathHash { return pathHash(maphash.String(positionSeed, path)) }

// watchDeletions counts each member's znodes again, and follows their changes from exactly that point.
func (c *comparison) watchDeletions() error {
	if c.deletions.room = int(c.memory) / 2 / foundBytes; c.total > int64(c.deletions.room) {
		c.deletions.room = -1
		return nil
	}
	return c.each(func(_ int, m *member) error {
		if m.Before36 || m.reader.WasDenied() {
			return nil
		}
		err := m.reader.Watch(m.deletions.changed)
		if errors.Is(err, zkclient.ErrWatchRefused) {
			return m.reader.Reconnect()
		}
		if err == nil {
			err = m.countZnodes()
		}
		m.deletions = memberDeletions{
			deleted: map[pathHash]bool{}, created: map[pathHash]bool{}, missed: map[pathHash]bool{},
			limit: int(c.memory) / 4 / len(c.members) / changeBytes,
		}
		return err
	})
}

// full stays true, because nothing is removed afterwards.
func (d *memberDeletions) full() bool { return len(d.deleted)+len(d.created)+len(d.missed) >= d.limit }

func (d *memberDeletions) changed(path string, delta int64) {
	switch hash := hashOf(path); {
	case d.full():
	case delta > 0:
		d.created[hash] = true
	case d.created[hash]:
		delete(d.created, hash)
	default:
		d.deleted[hash] = true
	}
}

// noteFound records the members on which the walk has found a znode that existed at the start.
func (c *comparison) noteFound(path string, on memberSet) {
	if on == 0 {
		return
	}
	if c.deletions.room--; c.deletions.room < 0 {
		c.deletions.found = nil
		return
	}
	hash := hashOf(path)
	c.deletions.found = append(c.deletions.found, hash)
	for i, m := range c.members {
		if !on.has(i) && !m.deletions.full() {
			m.deletions.missed[hash] = true
		}
	}
}

// discountDeletions clears the unseen znodes of each member on which clients have deleted exactly as many.
func (c *comparison) discountDeletions() {
	for _, m := range c.members {
		d := m.deletions
		for _, hash := range c.deletions.found {
			if !d.missed[hash] {
				delete(d.deleted, hash)
			}
		}
		if c.deletions.room >= 0 && !c.secondPass && m.unseen == int64(len(d.deleted)) {
			m.unseen = 0
		}
		m.deletions = memberDeletions{}
	}
	c.deletions.found = nil
}
