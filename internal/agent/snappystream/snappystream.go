// Package snappystream forwards to package datadir, for the real-server tests.
package snappystream

import (
	"github.com/zkensemble/zookeeper-operator/internal/datadir"
	"github.com/zkensemble/zookeeper-operator/internal/datadir/snappystream"
)

// The readers of Snappy snapshots.
var DirFS, NewReader = datadir.Open, snappystream.NewReader
