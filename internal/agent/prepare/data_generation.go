package prepare

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/zkensemble/zookeeper-operator/internal/agentapi"
	"github.com/zkensemble/zookeeper-operator/internal/backup/backupfile"
	"github.com/zkensemble/zookeeper-operator/internal/zookeeper/datadir"
	"github.com/zkensemble/zookeeper-operator/zkconfig"
	"github.com/zkensemble/zookeeper-operator/zkfiles"
)

const dataGenerationFile = agentapi.DataGenerationFile

// enterDataGeneration returns nil once the records and the disk match the Pod's data generation. A record from an earlier
// generation is a stale mount, and counts as missing.
func (m *preparation) enterDataGeneration(ctx context.Context) error {
	if later := max(m.formation.dataGeneration, m.members.dataGeneration); later > m.DataGeneration {
		return &WaitError{fmt.Sprintf("the ensemble is in data generation %s, but this Pod is from generation %s: its server is not started", later, m.DataGeneration)}
	}
	if m.DataGeneration == 0 {
		return nil
	}
	if m.formation.dataGeneration < m.DataGeneration {
		m.formation = formation{}
	}
	if m.members.dataGeneration < m.DataGeneration {
		m.members = members{}
	}
	earlier, err := m.isEarlier()
	bootstrapsFromEarlierData := earlier && m.isFounder()
	switch {
	case err != nil:
		return err
	case m.awaitsBackup() || bootstrapsFromEarlierData:
		err = m.found()
	case earlier:
		err = m.retireEarlierData(ctx)
	}
	if err != nil {
		return err
	}
	return m.lookAtVolumes()
}

// isFounder reports whether this server bootstraps a data generation that has not served yet.
func (m *preparation) isFounder() bool {
	return m.formation.fromBackup && m.formation.list.Voter(m.id) && !m.members.exists
}

// isEarlier reports whether the disk is from an earlier data generation than the Pod. It checks both the file and the
// epochs: elections can raise the epochs of an old disk, and old data can be copied beside the file.
func (o Options) isEarlier() (bool, error) {
	if o.DataGeneration == 0 {
		return false, nil
	}
	text, _, err := readOptional(filepath.Join(o.DataDir, dataGenerationFile))
	if err != nil {
		return false, err
	}
	dataGeneration, err := agentapi.ParseDataGeneration(text)
	switch {
	case err != nil:
		return false, &WaitError{fmt.Sprintf("%s on the data volume cannot be read: %v", dataGenerationFile, err)}
	case dataGeneration > o.DataGeneration:
		return false, &WaitError{fmt.Sprintf("its disk is from data generation %s, but the ensemble is in generation %s: its server is not started", dataGeneration, o.DataGeneration)}
	case dataGeneration < o.DataGeneration:
		return true, nil
	}
	newest, found, err := o.newestName()
	return found && newest.Epoch() < uint32(o.DataGeneration), err
}

// newestName is the highest zxid in the name of a snapshot or a log.
func (o Options) newestName() (newest zkfiles.Zxid, found bool, err error) {
	for _, volume := range o.volumes() {
		names, err := namesIn(filepath.Join(volume, dataVersion))
		if err != nil {
			return 0, false, err
		}
		for _, name := range names {
			if parsed, ours := zkfiles.ParseName(name); ours {
				newest, found = max(newest, parsed.Zxid), true
			}
		}
	}
	return newest, found, nil
}

// retireEarlierData moves an earlier generation's data aside once a server of the current one serves. Until then it may be the
// best remaining copy.
func (m *preparation) retireEarlierData(ctx context.Context) error {
	servers := m.formation.list.Servers
	if m.members.exists {
		servers = m.members.Servers
	}
	servers = slices.DeleteFunc(slices.Clone(servers), func(s zkconfig.Server) bool { return s.ID == m.id })
	if !m.blank && (m.AnyServes == nil || !m.AnyServes(ctx, servers)) {
		return &WaitError{"its disk is from an earlier data generation, and is kept unchanged until a member of the current one serves"}
	}
	return m.leaveEarlierDataGeneration(m.disk)
}

// leaveEarlierDataGeneration turns a disk from an earlier data generation into a blank one, without deleting data. It also moves
// the server lists, including the proposed one, with which a server would wait for the old voters. Snapshots move
// before logs: a server rejects logs alone, but loads a snapshot alone as the whole tree. The generation file is
// written last, so all steps repeat after a crash.
func (o Options) leaveEarlierDataGeneration(d disk) error {
	if earlier, err := o.isEarlier(); err != nil || !earlier {
		return err
	}
	if err := d.remove(o.markerPath()); err != nil {
		return err
	}
	folders := []string{o.confDir()}
	for _, volume := range o.volumes() {
		folders = append(folders, filepath.Join(volume, dataVersion))
	}
	for _, folder := range folders {
		if err := moveFolder(d, folder, func(n int) string { return o.before(folder, n) }); err != nil {
			return err
		}
	}
	return d.write(filepath.Join(o.DataDir, dataGenerationFile), []byte(o.DataGeneration.String()+"\n"), 0o644)
}

// isLeaving reports whether [Options.leaveEarlierDataGeneration] was interrupted after it moved the snapshots.
func (o Options) isLeaving() bool {
	_, err := os.Stat(o.before(filepath.Join(o.DataDir, dataVersion), 1))
	earlier, _ := o.isEarlier() // enterDataGeneration reports the error
	return err == nil && earlier
}

// before returns the nth name for a directory from an earlier data generation.
func (o Options) before(folder string, n int) string {
	name := folder + beforeSuffix + o.DataGeneration.String()
	if n > 1 {
		name += fmt.Sprintf("-%d", n)
	}
	return name
}

// found provides the data for the first server of a generation. A survivor restores a backup of its own disk, so that
// the last copy is only read.
func (m *preparation) found() error {
	if m.formation.survivor == "" {
		m.result.AwaitsBackup = true
		return &WaitError{whyAwaitsBackup}
	}
	cut, err := m.survivingCut()
	if err != nil {
		return err
	}
	archive, into := io.Pipe()
	defer archive.Close()
	go func() { into.CloseWithError(backupfile.Write(into, backupfile.Manifest{}, cut)) }()
	received, err := receive(m.Options, m.disk, archive, backupfile.Point{}, time.Now())
	switch {
	case errors.Is(err, ErrNoSpace): // the container keeps running, so that an administrator can free space
		why := fmt.Sprintf("the recovery must copy %d MiB on its disk; %v", (cut.Base.Size+cut.LogBytes())>>20+1, ErrNoSpace)
		return errors.Join(&WaitError{why}, err)
	case errors.Is(err, ErrLimits):
		return errors.Join(&WaitError{err.Error()}, err)
	case err != nil:
		return fmt.Errorf("copy the data for the recovery: %w", err)
	}
	return received.Install()
}

// survivingCut finds the state that the user selected. Part of it may have been moved aside before a crash.
func (m *preparation) survivingCut() (*zkfiles.Cut, error) {
	surviving := func(volume string) fs.FS {
		folder := filepath.Join(volume, dataVersion)
		if _, err := os.Stat(m.before(folder, 1)); err == nil {
			folder = m.before(folder, 1)
		}
		return datadir.Open(folder)
	}
	data, logs := surviving(m.DataDir), surviving(m.LogDir)
	last, err := zkfiles.FindLast(data, logs, math.MaxInt64)
	if err != nil {
		return nil, &WaitError{fmt.Sprintf("the recovery needs zxid %s, but its disk cannot be read: %v", m.formation.survivor, err)}
	}
	if last.Zxid.String() != m.formation.survivor {
		return nil, &WaitError{fmt.Sprintf("the recovery needs zxid %s, but its disk ends at %s", m.formation.survivor, last.Zxid)}
	}
	return zkfiles.PlanCut(data, logs, last.Zxid)
}

// InspectDisk verifies all files that a recovery from this disk would use. No server may write meanwhile.
func (o Options) InspectDisk() *agentapi.Disk {
	disk, err := o.survey()
	if err != nil {
		return &agentapi.Disk{Problem: err.Error()}
	}
	return disk
}

func (o Options) survey() (*agentapi.Disk, error) {
	if _, found, err := o.newestName(); err != nil || !found {
		return &agentapi.Disk{}, err
	}
	earlier, err := o.isEarlier()
	if err != nil {
		return nil, err
	}
	data, logs := o.Files()
	last, err := zkfiles.FindLast(data, logs, math.MaxInt64)
	if err == nil && last.Damage != nil {
		err = last.Damage // later transactions may follow the corruption
	}
	if err == nil {
		_, err = zkfiles.PlanCut(data, logs, last.Zxid)
	}
	disk := &agentapi.Disk{Last: last.Zxid.String(), Time: last.Time.UTC(), Earlier: earlier}
	list, _ := Committed(o.DataDir)
	for _, voter := range list.Voters() {
		disk.Voters = append(disk.Voters, voter.ID)
	}
	return disk, err
}

// DiskFingerprint changes whenever the files that [Options.InspectDisk] reads do, or an error in listing them starts or ends.
func (o Options) DiskFingerprint() string {
	var stamp strings.Builder
	for _, volume := range o.volumes() {
		folder := filepath.Join(volume, dataVersion)
		names, err := namesIn(folder)
		if err != nil {
			fmt.Fprintln(&stamp, err)
		}
		for _, name := range names {
			if _, ours := zkfiles.ParseName(name); !ours {
				continue // the epoch files change in every election
			}
			if info, err := os.Lstat(filepath.Join(folder, name)); err != nil {
				fmt.Fprintln(&stamp, err)
			} else {
				fmt.Fprintln(&stamp, name, info.Size(), info.ModTime().UnixNano())
			}
		}
	}
	// The report of an empty disk does not depend on the server list, which an election can change.
	if stamp.Len() > 0 {
		stamp.WriteString(ConfigVersion(o.DataDir))
	}
	return stamp.String()
}
