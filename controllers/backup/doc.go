// Package backup looks after spec.backup of every ensemble, and after the kind ZooKeeperBackup.
//
// One pass keeps the archiver's Deployment, asks the archiver how it is, has each base in the
// store stand as a ZooKeeperBackup, starts the test of a base when that is due, and writes the
// condition BackedUp. The archiver takes and deletes the bases by itself, so backups go on
// without an operator.
//
// It is a controller of its own so that no store, archiver or Job can delay a step of an
// ensemble. It never reads a Secret and never touches a store.
package backup
