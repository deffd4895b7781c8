package zkfiles

import (
	"bufio"
	"encoding/binary"
	"fmt"
	"hash"
	"hash/adler32"
	"io"
	"maps"
	"math"
	"slices"
	"sync"
	"time"
)

// aclTable has the ACLs of a snapshot, by the keys that its nodes name.
type aclTable map[int64][]ACL

// openKey stands for world:anyone with all permissions, and is in no table.
const openKey = -1

func (t aclTable) add(key int64, list []ACL) error {
	t[key] = list
	return nil
}

// find returns nil for a key that the table lacks.
func (t aclTable) find(key int64) []ACL {
	if key == openKey {
		return []ACL{{Perms: 31, Scheme: "world", ID: "anyone"}}
	}
	return t[key]
}

// aclKeys are the keys of a table of ACLs, for readers that cannot afford to keep the ACLs.
type aclKeys struct {
	all    []int64
	sorted bool
}

func (k *aclKeys) add(key int64) { k.all, k.sorted = append(k.all, key), false }

func (k *aclKeys) has(key int64) bool {
	if !k.sorted {
		slices.Sort(k.all)
		k.sorted = true
	}
	_, found := slices.BinarySearch(k.all, key)
	return found || key == openKey
}

// unused returns a key above all others.
func (k *aclKeys) unused() (key int64) {
	for _, other := range k.all {
		key = max(key, other)
	}
	return key + 1
}

// Repair rewrites a fuzzy snapshot so that a server loads the correct tree. Servers replay the logs incorrectly over
// two things in such a snapshot:
//
//   - A node that was created after the snapshot began. Where its parent was deleted and created again
//     meanwhile, 3.8.6 and 3.9.5 leave it out of the parent's children. The repair leaves all such
//     nodes to the logs, which create them.
//   - A node whose ACL came into use after the table of ACLs was written. The server miscounts the users
//     of its ACLs and forgets one that is in use (ZOOKEEPER-4689). The repair gives such a node an ACL
//     that lets no client in, until the logs set the right one.
type Repair struct {
	// Nodes counts the znodes that are omitted or get an ACL. If it is 0, the snapshot needs no repair.
	Nodes int
	// Closed are the znodes whose ACL is not in the logs either, because the server had already lost it. Only the
	// superuser can access them.
	Closed []string

	cut    *Cut
	info   SnapshotInfo
	keys   aclKeys
	closed int64 // the ACL key for znodes whose key is not in the table; 0 if there are none
}

// Repair finds what keeps a server from coming to the state of the cut. Closed leaves out ephemeral
// nodes, because a restore ends all sessions.
func (c *Cut) Repair() (*Repair, error) {
	r, unknown, err := c.findDefects(math.MaxInt)
	if err != nil {
		return r, err
	}
	maps.DeleteFunc(unknown, func(_ string, ephemeral bool) bool { return ephemeral })
	return r, r.findClosed(unknown)
}

// findDefects reads the snapshot. It also returns the paths of the nodes that need an ACL, with
// whether they are ephemeral, and fails if there are more than limit.
func (c *Cut) findDefects(limit int) (r *Repair, unknown map[string]bool, err error) {
	r, unknown = &Repair{cut: c}, map[string]bool{}
	r.info, err = readSnapshotFile(c.data, c.Base, Visitor{
		ACL: func(key int64, _ []ACL) error {
			r.keys.add(key)
			return nil
		},
		Node: func(node *Node) error {
			switch {
			case node.Czxid > c.Base.Zxid:
				r.Nodes++
			case r.keys.has(node.ACL):
			case len(unknown) == limit:
				return fmt.Errorf("%s lacks the ACL of more than %d znodes", c.Base.Name, limit)
			default:
				r.Nodes++
				unknown[node.path()] = node.isEphemeral()
			}
			return nil
		},
	})
	if len(unknown) > 0 {
		r.closed = r.keys.unused()
	}
	return r, unknown, err
}

// findClosed finds those of the nodes that the logs neither delete nor give an ACL.
func (r *Repair) findClosed(unknown map[string]bool) error {
	if len(unknown) == 0 {
		return nil
	}
	err := r.cut.replay(func(_ Session, change *Change) {
		if change.Type == OpSetACL {
			delete(unknown, change.Path)
		}
		for _, path := range change.deletedPaths() {
			delete(unknown, path)
		}
	})
	r.Closed = slices.Sorted(maps.Keys(unknown))
	return err
}

// deletedPaths returns the nodes that a change deletes by name.
func (c *Change) deletedPaths() []string {
	if c.Type.deletes() {
		return []string{c.Path}
	}
	return c.Deleted
}

// Name is that of the repaired snapshot, which is not compressed.
func (r *Repair) Name() Name { return Name{Kind: Snapshot, Zxid: r.cut.Base.Zxid} }

// Write writes the repaired snapshot, to replace the one of the cut. Its digest stays right: a server
// compares that after the replay.
func (r *Repair) Write(dst io.Writer) error {
	out := &sealer{Writer: bufio.NewWriter(dst), sum: adler32.New()}
	out.put(appendInt(fileHeader(Snapshot, r.info.Header), int32(r.info.Sessions)))
	beginTable := sync.OnceFunc(func() { out.put(r.tableHead()) })
	var record []byte
	info, err := readSnapshotFile(r.cut.data, r.cut.Base, Visitor{
		Session: func(id Session, timeout time.Duration) error {
			out.put(appendInt(appendLong(record[:0], int64(id)), int32(timeout.Milliseconds())))
			return nil
		},
		ACL: func(key int64, list []ACL) error {
			if beginTable(); r.keys.has(key) {
				out.put(appendACL(appendLong(record[:0], key), list))
			}
			return nil
		},
		Node: func(node *Node) error {
			if beginTable(); node.Czxid > r.cut.Base.Zxid {
				return nil
			}
			if r.closed != 0 && !r.keys.has(node.ACL) {
				node.ACL = r.closed
			}
			record = appendNode(record[:0], node)
			out.put(record)
			return nil
		},
	})
	if err != nil {
		return err
	}
	out.put(appendText(nil, "/"))
	out.seal()
	if d := info.Digest; d != nil {
		out.put(appendLong(appendInt(appendLong(nil, int64(d.Zxid)), d.Version), d.Digest))
		out.seal()
	}
	if last := info.LastProcessed; last != nil {
		out.put(appendLong(nil, int64(*last)))
		out.seal()
	}
	return out.Flush()
}

// tableHead returns the number of ACLs, followed by the one that the repair adds.
func (r *Repair) tableHead() []byte {
	count := int32(len(r.keys.all))
	if r.closed == 0 {
		return appendInt(nil, count)
	}
	return appendACL(appendLong(appendInt(nil, count+1), r.closed), []ACL{{Scheme: "world", ID: "anyone"}})
}

// sealer writes a snapshot and computes its checksum. Flush returns the first error.
type sealer struct {
	*bufio.Writer
	sum hash.Hash32
}

func (s *sealer) put(bytes []byte) {
	_, _ = s.sum.Write(bytes)
	_, _ = s.Write(bytes)
}

// seal writes the checksum of all bytes so far.
func (s *sealer) seal() { s.put(appendText(appendLong(nil, int64(s.sum.Sum32())), "/")) }

func appendInt(to []byte, n int32) []byte { return binary.BigEndian.AppendUint32(to, uint32(n)) }

func appendLong(to []byte, n int64) []byte { return binary.BigEndian.AppendUint64(to, uint64(n)) }

func appendText(to []byte, text string) []byte {
	return append(appendInt(to, int32(len(text))), text...)
}

func appendACL(to []byte, list []ACL) []byte {
	to = appendInt(to, int32(len(list)))
	for _, entry := range list {
		to = appendText(appendText(appendInt(to, entry.Perms), entry.Scheme), entry.ID)
	}
	return to
}

func appendNode(to []byte, n *Node) []byte {
	length := int32(len(n.Data))
	if n.Data == nil {
		length = -1
	}
	to = append(appendInt(appendText(to, n.Path), length), n.Data...)
	for _, long := range []int64{n.ACL, int64(n.Czxid), int64(n.Mzxid), n.Ctime.UnixMilli(), n.Mtime.UnixMilli()} {
		to = appendLong(to, long)
	}
	to = appendInt(appendInt(appendInt(to, n.Version), n.Cversion), n.Aversion)
	return appendLong(appendLong(to, int64(n.EphemeralOwner)), int64(n.Pzxid))
}
