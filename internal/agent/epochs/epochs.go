// Package epochs forwards to package datadir, for the real-server tests.
package epochs

import "github.com/zkensemble/zookeeper-operator/internal/datadir"

// The epoch files.
const Current, Accepted = datadir.CurrentEpoch, datadir.AcceptedEpoch
