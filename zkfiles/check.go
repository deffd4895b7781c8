package zkfiles

import (
	"errors"
	"fmt"
	"io/fs"
)

// Checked is a file that was read to its end.
type Checked struct {
	File     File
	Log      LogInfo      // of a log
	Snapshot SnapshotInfo // of a snapshot
	// Problem is nil if the file itself is valid.
	Problem error
}

// Check is the result of [CheckFolder].
type Check struct {
	Files []Checked
	// Problems are inconsistencies between files.
	Problems []error
}

// CheckFile reads a file to its end and checks everything in it. The result is an error only if the file cannot be
// opened or read.
func CheckFile(fsys fs.FS, file File) (Checked, error) {
	checked := Checked{File: file}
	content, err := fsys.Open(file.String())
	if err != nil {
		return checked, err
	}
	defer content.Close()
	if file.Kind == Log {
		checked.Log, err = CheckLog(content, file.String())
	} else {
		checked.Snapshot, err = ReadSnapshot(content, file.String(), Visitor{})
	}
	if problem, ok := errors.AsType[*Error](err); ok {
		checked.Problem = problem
		return checked, nil
	}
	return checked, err
}

// CheckFolder verifies every log and snapshot, and that they have no gaps. Unlike [CheckStart], it also reports
// problems that a starting server ignores. The two folders are version-2 of dataDir and of dataLogDir. The newest files
// of a running server may look unfinished.
func CheckFolder(data, logs fs.FS) (Check, error) {
	snapshots, err := ReadFolder(data)
	if err != nil {
		return Check{}, err
	}
	folder, err := ReadFolder(logs)
	if err != nil {
		return Check{}, err
	}
	var check Check
	read := func(fsys fs.FS, files []File) error {
		for _, file := range files {
			checked, err := CheckFile(fsys, file)
			if err != nil {
				return err
			}
			check.Files = append(check.Files, checked)
		}
		return nil
	}
	if err := errors.Join(read(data, snapshots.Snapshots), read(logs, folder.Logs)); err != nil {
		return Check{}, err
	}
	check.strays(snapshots.Strays, Snapshot)
	check.strays(folder.Strays, Log)
	check.crossCheck(snapshots.Snapshots)
	return check, nil
}

func (c *Check) problem(file string, problem Problem, fix, format string, arguments ...any) {
	c.Problems = append(c.Problems, &Error{File: file, Problem: problem, Detail: fmt.Sprintf(format, arguments...), Fix: fix})
}

// strays reports the stray files of one kind, so that a shared folder has no duplicate reports.
func (c *Check) strays(names []string, kind Kind) {
	for _, name := range names {
		if len(name) > len(kind) && name[:len(kind)] == string(kind) {
			c.problem(name, WrongFormat, fixMove, "the server treats this file as a %s and reads it at startup", kind)
		}
	}
}

// CheckSequence returns the gaps and overlaps in consecutive logs of a server, which must be sorted by zxid.
// A gap that one of the server's snapshots covers is no problem.
func CheckSequence(logs []Checked, snapshots []File) []error {
	check := Check{Files: logs}
	check.sequence(snapshots)
	return check.Problems
}

// sequence checks the logs one after the other. It returns the newest intact snapshot, the last zxid and the number of logs.
func (c *Check) sequence(snapshots []File) (newest *Checked, last Zxid, logs int) {
	for i := range c.Files {
		checked := &c.Files[i]
		if checked.File.Kind == Snapshot {
			if checked.Problem == nil {
				newest = checked
			}
			continue
		}
		logs++
		holes := checked.Log.Holes
		if first := checked.Log.First; first > 0 && last > 0 {
			holes = append([]Hole{{last, first}}, holes...)
		}
		for _, hole := range holes {
			c.hole(checked.File, hole, snapshots)
		}
		last = max(last, checked.Log.Last)
	}
	return newest, last, logs
}

// crossCheck checks the sequence of the logs, and that they cover the newest snapshot.
func (c *Check) crossCheck(snapshots []File) {
	switch newest, last, logs := c.sequence(snapshots); {
	case newest == nil && logs > 0:
		c.problem("snapshot.*", Incomplete, fixMember, "there are logs but no readable snapshot; the server does not start")
	case newest != nil:
		end, _ := newest.Snapshot.End(newest.File.Zxid)
		if end > newest.File.Zxid && end > last {
			c.problem(newest.File.String(), Incomplete, fixMember,
				"the snapshot includes changes up to %s, but the logs end at %s; the server starts with an inconsistent tree", end, last)
		}
	}
}

// hole reports a gap, unless a snapshot within it shows that the member was synchronized.
func (c *Check) hole(log File, hole Hole, snapshots []File) {
	if hole.Before <= hole.After {
		c.problem(log.String(), WrongOrder, fixMove, "it begins with %s, but the previous log ends with %s", hole.Before, hole.After)
		return
	}
	if _, jumped := jumped(snapshots, hole.After, hole.Before); jumped || hole.After.IsFollowedBy(hole.Before) {
		return
	}
	if len(snapshots) > 0 && hole.Before <= snapshots[0].Zxid {
		return // no snapshot needs these transactions, and the one that explained the hole may have been purged
	}
	c.problem(log.String(), Incomplete, fixMember, "transactions are missing between %s and %s", hole.After, hole.Before)
}
