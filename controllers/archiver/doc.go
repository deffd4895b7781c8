// Package archiver builds the workloads that run zookeeper-archiver: the Deployment that archives an ensemble, and the Jobs
// that check, restore and verify backups. It also reads the results of those Jobs.
//
// Only these Pods mount store credentials. They have no service account token, and never match the members' selector.
//
// The package imports no controller. It reads the members' settings from their StatefulSet.
package archiver
