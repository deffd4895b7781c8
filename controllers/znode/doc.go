// Package znode reconciles ZooKeeperZnode objects.
//
// It reconciles all objects of one ensemble together, parents first, as the superuser in one
// session with the leader. It keeps these invariants:
//
//   - It never reads, writes or deletes application data.
//   - It writes only the declared znode, and the znodes under /zookeeper/quota that hold its quota.
//   - With the policy Create, it never changes an existing znode.
//   - It writes an ACL or a new quota completely or not at all.
//   - It writes nothing to ZooKeeper or Kubernetes if everything matches.
//
// It stores no ownership marker in ZooKeeper, so restores and migrations need no adoption step.
//
// A second controller applies each ensemble's spec.quotaProtection.
package znode
