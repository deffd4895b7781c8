package zkfiles

// ACLAllows reports whether the last ACL of a znode satisfies allows. It is true for a znode that
// was never created, or whose ACL the snapshot lacks.
func (c *Cut) ACLAllows(path string, allows func([]ACL) bool) (bool, error) {
	denies := map[int64]bool{openKey: !allows(aclTable{}.find(openKey))} // the ACLs themselves may not fit in memory
	allowed := true
	_, err := readSnapshotFile(c.data, c.Base, Visitor{
		ACL: func(key int64, list []ACL) error {
			denies[key] = !allows(list)
			return nil
		},
		Node: func(node *Node) error {
			if node.path() == path {
				allowed = !denies[node.ACL]
			}
			return nil
		},
	})
	if err != nil {
		return false, err
	}
	err = c.replay(func(_ Session, change *Change) {
		if change.Path == path && (change.Type == OpSetACL || change.Type.creates()) {
			allowed = allows(change.ACL)
		}
	})
	return allowed, err
}
