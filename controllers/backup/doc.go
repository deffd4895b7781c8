// Package backup reconciles spec.backup and ZooKeeperBackups.
//
// A reconcile updates the archiver's Deployment, fetches the archiver's state, mirrors the stored base backups as
// ZooKeeperBackups, starts a verification Job when one is due, and sets the BackedUp condition. The archiver takes and
// deletes backups itself, so they continue while the operator is down.
//
// The controller is separate so that a store, archiver or Job cannot delay the ensemble controller. It never accesses a
// store, and reads only the superuser Secret, to sign its requests.
package backup
