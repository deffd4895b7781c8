package prepare

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"github.com/zkensemble/zookeeper-operator/internal/backupfile"
	"github.com/zkensemble/zookeeper-operator/internal/datadir"
	"github.com/zkensemble/zookeeper-operator/internal/durable"
	"github.com/zkensemble/zookeeper-operator/zkfiles"
)

// Files are the folders in which the server keeps its snapshots and its logs.
func (o Options) Files() (data, logs fs.FS) {
	return datadir.Open(filepath.Join(o.DataDir, dataVersion)), datadir.Open(filepath.Join(o.LogDir, dataVersion))
}

// receivedDir is where a backup is kept on each volume until all of it is there.
const receivedDir = "received"

// Received is a backup that lies beside the data of a disk and was checked.
type Received struct {
	// At is the transaction whose state it is.
	At zkfiles.Zxid
	// ClosedNodes are the paths of nodes whose ACL the backup lacks, see [zkfiles.Repair].
	ClosedNodes []string

	options Options
	disk    disk
}

// Receive writes a backup beside the data of a disk, cuts it at a point, and adds the
// log that ends all sessions. The server knows nothing of it before [Received.Install].
func Receive(o Options, in io.Reader, to backupfile.Point, now time.Time) (*Received, error) {
	return receive(o, disk{}, in, to, now)
}

func receive(o Options, d disk, in io.Reader, to backupfile.Point, now time.Time) (_ *Received, err error) {
	r := &Received{options: o, disk: d}
	if err := r.Discard(); err != nil { // what was cut off before
		return nil, err
	}
	defer func() {
		if err != nil {
			err = errors.Join(tellNoRoom(err), r.Discard())
		}
	}()
	for _, volume := range o.volumes() {
		if err := d.directory(filepath.Join(volume, receivedDir)); err != nil {
			return nil, err
		}
	}
	manifest, err := backupfile.Read(in, func(name string) (io.WriteCloser, error) { return d.create(r.path(name)) })
	if err != nil {
		return nil, err
	}
	return r, r.cut(manifest, to, now)
}

// path is where a file is kept that has a name of the server's.
func (r *Received) path(name string) string {
	volume := r.options.DataDir
	if parsed, _ := zkfiles.ParseName(name); parsed.Kind == zkfiles.Log {
		volume = r.options.LogDir
	}
	return filepath.Join(volume, receivedDir, name)
}

// Discard removes what was received.
func (r *Received) Discard() error {
	volumes := r.options.volumes()
	errs := make([]error, len(volumes))
	for i, volume := range volumes {
		errs[i] = os.RemoveAll(filepath.Join(volume, receivedDir))
	}
	return errors.Join(errs...)
}

// cut leaves the state of one transaction, and begins a new life after it.
func (r *Received) cut(m backupfile.Manifest, to backupfile.Point, now time.Time) error {
	data := datadir.OpenBackup(filepath.Join(r.options.DataDir, receivedDir))
	logs := datadir.OpenBackup(filepath.Join(r.options.LogDir, receivedDir))
	var err error
	if r.At, err = to.In(m, logs); err != nil {
		return err
	}
	cut, err := zkfiles.PlanCut(data, logs, r.At)
	if err != nil {
		return err
	}
	sessions, repair, err := r.inspect(cut)
	if err != nil {
		return err
	}
	if err := r.keep(m, cut); err != nil {
		return err
	}
	if err := r.repair(cut, repair); err != nil {
		return err
	}
	first, err := zkfiles.NewLife(max(m.Zxid, zkfiles.Zxid(r.options.Life)<<32), now)
	if err != nil {
		return err
	}
	life, err := r.disk.create(r.path(zkfiles.Name{Kind: zkfiles.Log, Zxid: first}.String()))
	if err != nil {
		return err
	}
	return errors.Join(zkfiles.WriteLife(life, first, sessions, now), life.Close())
}

// inspect runs the checks that each read all files. They run in parallel, because the ensemble is down meanwhile.
func (r *Received) inspect(cut *zkfiles.Cut) (sessions []zkfiles.Session, repair *zkfiles.Repair, _ error) {
	var checks sync.WaitGroup
	var errs [3]error
	checks.Go(func() { errs[0] = r.options.checkLimits(cut) })
	checks.Go(func() { sessions, errs[1] = cut.Sessions() })
	checks.Go(func() { repair, errs[2] = cut.Repair() })
	checks.Wait()
	return sessions, repair, cmp.Or(errs[:]...)
}

// repair replaces a snapshot from which the server may come to another tree.
func (r *Received) repair(cut *zkfiles.Cut, repair *zkfiles.Repair) error {
	if repair.Nodes == 0 {
		return nil
	}
	r.ClosedNodes = repair.Closed
	repaired := filepath.Join(r.options.DataDir, receivedDir, "repaired")
	file, err := r.disk.create(repaired)
	if err != nil {
		return err
	}
	if err := errors.Join(repair.Write(file), file.Close()); err != nil {
		return err
	}
	if err := r.disk.remove(r.path(cut.Base.String())); err != nil {
		return err
	}
	return r.disk.rename(repaired, r.path(repair.Name().String()))
}

// keep removes what is later than a cut, and what it does not need.
func (r *Received) keep(m backupfile.Manifest, cut *zkfiles.Cut) error {
	kept := append([]zkfiles.File{cut.Base}, cut.Logs...)
	for _, name := range m.Files {
		if slices.ContainsFunc(kept, func(file zkfiles.File) bool { return file.String() == name }) {
			continue
		}
		if err := r.disk.remove(r.path(name)); err != nil {
			return err
		}
	}
	if len(cut.Logs) == 0 {
		return nil
	}
	last := cut.Logs[len(cut.Logs)-1]
	return durable.Truncate(r.path(last.String()), last.Size)
}

// Install makes a backup the data of a disk that is still blank, or of an earlier life. Any
// content of version-2 is moved aside.
//
// The log's volume comes first. If the power is lost before the other one has its part,
// the next start finds logs without a snapshot, moves them aside, and waits for the backup
// again.
func (r *Received) Install() error {
	if err := r.options.leaveEarlierLife(r.disk); err != nil {
		return errors.Join(err, r.Discard())
	}
	for _, volume := range r.options.volumes() {
		snapshots, transactions, err := content(volume)
		if err == nil && snapshots+transactions > 0 {
			err = fmt.Errorf("%s already contains data", filepath.Join(volume, dataVersion))
		}
		if err == nil {
			err = durable.SyncFolder(filepath.Join(volume, receivedDir))
		}
		if err != nil {
			return errors.Join(err, r.Discard())
		}
	}
	for _, volume := range slices.Backward(r.options.volumes()) {
		place := filepath.Join(volume, dataVersion)
		if err := moveAside(r.disk, volume); err != nil {
			return err
		}
		if err := r.disk.remove(place); err != nil { // an empty folder
			return err
		}
		if err := r.disk.rename(filepath.Join(volume, receivedDir), place); err != nil {
			return err
		}
	}
	return nil
}
