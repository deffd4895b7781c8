// Package archiver builds what runs the program zookeeper-archiver: the Deployment that
// archives an ensemble, and the Jobs that check, restore and verify what it has stored. It
// reads what came of such a Job as well.
//
// These Pods alone mount the credentials of a store. They get no token for the API server,
// and never the label by which members are selected.
//
// Controllers import this package, and it imports none of them. What it needs to know of the
// members it takes from their StatefulSet.
package archiver
