package zkfiles

import "hash/maphash"

// Count is how many nodes a state has once all sessions have ended.
type Count struct {
	// Nodes are the root and all below it, but for Reserved.
	Nodes int64
	// Reserved are [Reserved] and the nodes below it.
	Reserved int64
	// Expiring are those of Nodes that a server may delete by itself: containers, and nodes with a TTL.
	Expiring int64
	// Bytes are those of the paths and the data of Nodes.
	Bytes int64
}

// Count counts the nodes at the end of the cut. It keeps some bytes for each, and neither paths nor data.
func (c *Cut) Count() (Count, error) {
	type kind struct {
		reserved, expiring bool
		bytes              int32
	}
	seed, nodes := maphash.MakeSeed(), map[uint64]kind{}
	_, err := readSnapshotFile(c.data, c.Base, Visitor{Node: func(node *Node) error {
		if path := node.path(); !node.isEphemeral() {
			nodes[maphash.String(seed, path)] = kind{Within(path, Reserved), node.EphemeralOwner != 0, int32(len(path) + len(node.Data))}
		}
		return nil
	}})
	if err != nil {
		return Count{}, err
	}
	err = c.replay(func(_ Session, change *Change) {
		key, bytes := maphash.String(seed, change.Path), int32(len(change.Path)+len(change.Data))
		switch node, exists := nodes[key]; {
		case change.Type.deletes() || change.Type.creates() && change.Ephemeral:
			delete(nodes, key)
		case change.Type.creates():
			nodes[key] = kind{Within(change.Path, Reserved), change.Type == OpCreateContainer || change.Type == OpCreateTTL, bytes}
		case change.Type == OpSetData && exists:
			node.bytes = bytes
			nodes[key] = node
		}
	})
	var count Count
	for _, node := range nodes {
		if node.reserved {
			count.Reserved++
			continue
		}
		count.Bytes += int64(node.bytes)
		if count.Nodes++; node.expiring {
			count.Expiring++
		}
	}
	return count, err
}
