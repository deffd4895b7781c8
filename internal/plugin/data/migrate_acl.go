package data

import (
	"slices"

	"github.com/zkensemble/zookeeper-operator/internal/zkclient"
	"github.com/zkensemble/zookeeper-operator/zkfiles"
)

const configZnode = zkfiles.Reserved + "/config"

// hidesConfig reports whether the last ACL of /zookeeper/config rejects anonymous readers.
func (v *verifiedCopy) hidesConfig() (bool, error) {
	hidden, err := v.snapshotHidesConfig()
	if err != nil {
		return false, err
	}
	for txn, err := range zkfiles.Transactions(v.server.Logs, v.cut.Logs) {
		if err != nil {
			return false, err
		}
		changes, _, err := txn.Changes()
		if err != nil {
			return false, err
		}
		// A multi cannot change an ACL.
		if txn.Zxid > v.cut.Base.Zxid && len(changes) == 1 && changes[0].Type == zkfiles.OpSetACL && changes[0].Path == configZnode {
			hidden = hides(changes[0].ACL)
		}
		if txn.Zxid == v.cut.At {
			break
		}
	}
	return hidden, nil
}

func (v *verifiedCopy) snapshotHidesConfig() (hidden bool, err error) {
	file, err := v.server.Data.Open(v.cut.Base.String())
	if err != nil {
		return false, err
	}
	defer file.Close()
	hiding := map[int64]bool{} // the open ACL is not in the table
	_, err = zkfiles.ReadSnapshot(file, v.cut.Base.String(), zkfiles.Visitor{
		ACL: func(key int64, acl []zkfiles.ACL) error {
			hiding[key] = hides(acl)
			return nil
		},
		Node: func(node *zkfiles.Node) error {
			hidden = hidden || node.Path == configZnode && hiding[node.ACL]
			return nil
		},
	})
	return hidden, err
}

func hides(acl []zkfiles.ACL) bool {
	return !slices.ContainsFunc(acl, func(entry zkfiles.ACL) bool { return zkclient.ACL(entry).LetsAnyoneRead() })
}
