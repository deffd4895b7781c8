package main

import (
	"cmp"
	"errors"
	"os"
	"path/filepath"
	"slices"

	"github.com/zkensemble/zookeeper-operator/e2e/bench/loopback"
	"github.com/zkensemble/zookeeper-operator/zkfiles"
)

// keepSnapshots is autopurge.snapRetainCount. The servers themselves purge every
// six hours, which is too seldom for a snapshot of the tree in every run.
const keepSnapshots = 3

// prune removes the snapshots that autopurge would remove, and the transaction
// logs that only those need.
func prune(s *loopback.Server) error {
	folder := filepath.Join(s.Data(), "version-2")
	entries, err := os.ReadDir(folder)
	if err != nil {
		return err
	}
	var names []string
	for _, entry := range entries {
		names = append(names, entry.Name())
	}
	var errs []error
	for _, name := range obsolete(names) {
		errs = append(errs, os.Remove(filepath.Join(folder, name)))
	}
	return errors.Join(errs...)
}

// obsolete returns the names of the files to remove.
func obsolete(names []string) []string {
	snapshots, logs := filesOf(names, zkfiles.Snapshot), filesOf(names, zkfiles.Log)
	if len(snapshots) <= keepSnapshots {
		return nil
	}
	var remove []string
	oldest := snapshots[len(snapshots)-keepSnapshots].Zxid
	for _, snapshot := range snapshots[:len(snapshots)-keepSnapshots] {
		remove = append(remove, snapshot.String())
	}
	// The last log that starts before the oldest retained snapshot may contain later transactions.
	for i, file := range logs {
		if i+1 < len(logs) && logs[i+1].Zxid <= oldest {
			remove = append(remove, file.String())
		}
	}
	return remove
}

// filesOf returns the files of one kind, ordered by zxid.
func filesOf(names []string, kind zkfiles.Kind) (files []zkfiles.Name) {
	for _, name := range names {
		if file, ok := zkfiles.ParseName(name); ok && file.Kind == kind {
			files = append(files, file)
		}
	}
	slices.SortFunc(files, func(a, b zkfiles.Name) int { return cmp.Compare(a.Zxid, b.Zxid) })
	return files
}
