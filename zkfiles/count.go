package zkfiles

import "hash/maphash"

// Count is how many nodes a state has once all sessions have ended.
type Count struct {
	// Nodes are the root and all below it, except for Reserved.
	Nodes int64
	// Reserved are [Reserved] and the nodes below it.
	Reserved int64
	// Expiring are those of Nodes that a server may delete by itself: containers, and nodes with a TTL.
	Expiring int64
	// Bytes are those of the paths and the data of Nodes.
	Bytes int64
}

// Count counts the nodes at the end of the cut. It keeps a few bytes for each node that the logs change,
// and nothing for the others.
func (c *Cut) Count() (Count, error) {
	logged := loggedNodes{seed: maphash.MakeSeed(), nodes: map[uint64]countedNode{}}
	if err := c.replay(logged.apply); err != nil {
		return Count{}, err
	}
	var count Count
	for _, node := range logged.nodes {
		if node.fate == nodeCreated {
			count.add(node)
		}
	}
	_, err := readSnapshotFile(c.data, c.Base, Visitor{Node: func(node *Node) error {
		path := node.path()
		counted, changed := logged.nodes[maphash.String(logged.seed, path)]
		// The logs also create each node that is newer than the start of the snapshot.
		if counted.fate != nodeKept || node.Czxid > c.Base.Zxid || node.isEphemeral() {
			return nil
		}
		if !changed {
			counted.bytes = int32(len(path) + len(node.Data))
		}
		counted.reserved, counted.expiring = Within(path, Reserved), node.EphemeralOwner != 0
		count.add(counted)
		return nil
	}})
	return count, err
}

func (c *Count) add(node countedNode) {
	if node.reserved {
		c.Reserved++
		return
	}
	c.Bytes += int64(node.bytes)
	if c.Nodes++; node.expiring {
		c.Expiring++
	}
}

// nodeFate is the effect of the logs on a path.
type nodeFate uint8

const (
	nodeKept    nodeFate = iota // at most its data changes
	nodeCreated                 // as a node that outlives its session
	nodeRemoved                 // deleted, or created as an ephemeral node
)

type countedNode struct {
	bytes              int32
	fate               nodeFate
	reserved, expiring bool
	isNew              bool // the path did not exist when the snapshot began
}

// loggedNodes are the nodes that the logs change, by the hash of their path.
type loggedNodes struct {
	seed  maphash.Seed
	nodes map[uint64]countedNode
}

func (l *loggedNodes) apply(_ Session, change *Change) {
	for _, path := range change.deletedPaths() {
		if key := maphash.String(l.seed, path); l.nodes[key].isNew {
			delete(l.nodes, key) // so that queues and locks use no memory
		} else if change.Type.deletes() {
			l.nodes[key] = countedNode{fate: nodeRemoved}
		}
	}
	if !change.Type.creates() && change.Type != OpSetData {
		return
	}
	key := maphash.String(l.seed, change.Path)
	node, seen := l.nodes[key]
	if change.Type.creates() {
		node = countedNode{
			fate: nodeCreated, isNew: node.isNew || !seen,
			reserved: Within(change.Path, Reserved), expiring: change.Type == OpCreateContainer || change.Type == OpCreateTTL,
		}
		if change.Ephemeral {
			node.fate = nodeRemoved
		}
	}
	node.bytes = int32(len(change.Path) + len(change.Data))
	l.nodes[key] = node
}
