package data

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/internal/backup/archive"
	"github.com/zkensemble/zookeeper-operator/internal/backup/backupfile"
	"github.com/zkensemble/zookeeper-operator/internal/plugin/cli"
	"github.com/zkensemble/zookeeper-operator/internal/plugin/kube"
	"github.com/zkensemble/zookeeper-operator/zkfiles"
)

// localBackup is a verified state in a temporary directory.
type localBackup struct {
	manifest backupfile.Manifest
	cut      *zkfiles.Cut
	source   string
	time     time.Time
	specErr  error // why the manifest lacks a spec that the store has

	files     fs.FS
	endsAtCut bool             // the source may have later transactions than the files
	origin    *archive.Archive // nil unless it is from --store
}

// inTempDir provides a temporary directory. It holds every znode unencrypted, so it is removed on an interrupt too.
func inTempDir(ctx context.Context, do func(context.Context, *tempDir) error) (err error) {
	ctx, stop := cli.WithInterrupt(ctx)
	defer stop()
	folder := &tempDir{}
	if folder.path, err = os.MkdirTemp("", "kubectl-zk-"); err != nil {
		return err
	}
	defer func() { err = errors.Join(err, folder.remove()) }()
	return do(ctx, folder)
}

// load reads a state from --store or -f.
func (b *backupSource) load(ctx context.Context, s cli.Streams, folder *tempDir, point backupfile.Point) (*localBackup, error) {
	if b.store != "" {
		from, err := b.openArchive(ctx)
		if err != nil {
			return nil, withFlagAdvice(err)
		}
		return b.fetch(ctx, s, from, folder, archive.Target{To: point})
	}
	plain, err := b.openBackup(s)
	if err != nil {
		return nil, err
	}
	defer plain.Close()
	return unpackFile(ctx, s, archiveFile{plain, b.files[0]}, folder, point)
}

func unpackFile(ctx context.Context, s cli.Streams, file archiveFile, folder *tempDir, point backupfile.Point) (*localBackup, error) {
	b := &localBackup{source: file.name, files: openUnpacked(s, folder.path)}
	err := interruptible(ctx, func() (err error) {
		if b.manifest, b.cut, err = unpackUntil(s, file, folder, point); err == nil {
			b.time = timeOf(b.files, b.manifest, b.cut)
		}
		return err
	})
	if err != nil {
		return nil, err
	}
	if b.manifest.Member != "" {
		b.source += ", a backup of " + b.manifest.Member
	}
	return b, nil
}

// checkFits fails if an ensemble cannot hold the backup.
func (b *localBackup) checkFits(ctx context.Context, c *kube.Cluster, e *v1alpha1.ZooKeeperEnsemble) (backupSummary, error) {
	summary := backupSummary{source: b.source, zxid: b.cut.At.String(), time: new(metav1.NewTime(b.time))}
	err := interruptible(ctx, func() (err error) {
		if err := checkBackupVersion(b.manifest, e); err != nil {
			return err
		}
		if summary.size, err = sizeOf(b.cut); err != nil {
			return err
		}
		return checkCapacity(ctx, c, e, summary.size)
	})
	if err != nil {
		return backupSummary{}, fmt.Errorf("nothing was changed: %w", err)
	}
	return summary, nil
}

// send uploads a local backup, whose warnings were reported and whose files end at the target.
func (o restoreOptions) send(ctx context.Context, s cli.Streams, c *kube.Cluster, e *v1alpha1.ZooKeeperEnsemble, b *localBackup) error {
	m := b.manifest
	m.Uncommitted, m.Damage, m.Ensemble, o.to = false, "", nil, ""
	checked := streamBackup(m, b.cut)
	defer checked.Close()
	return o.upload(ctx, s, c, e, checked)
}
