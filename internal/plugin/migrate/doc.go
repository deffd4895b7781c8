// Package migrate is the command that migrates a ZooKeeper StatefulSet, the source, to a ZooKeeperEnsemble.
//
// Every run gathers facts from the cluster and from the source's servers. Pure functions turn them into a
// report: the state of the migration, its problems and the next steps. A step that changes the cluster has an
// action, which --run, --rollback and the printed --step all perform, and only while it is the next one.
// All state between runs is in the cluster.
package migrate
