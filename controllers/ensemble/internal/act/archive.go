package act

import (
	"context"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/zkensemble/zookeeper-operator/controllers/archiver"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/internal/state"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/workload"
	"github.com/zkensemble/zookeeper-operator/controllers/kube"
)

// +kubebuilder:rbac:groups=batch,resources=jobs,verbs=get;create;delete

// restoreGracePeriod is how long a member may still appear to be waiting after it has received its data.
const restoreGracePeriod = time.Minute

// restoreArchive manages the restore Job and records its progress. The Job is replaced if it was created for
// a different spec, or if the member has lost the restored data.
func (ex *Executor) restoreArchive(ctx context.Context, snap *state.Snapshot, outcome *state.Outcome) error {
	e, job := snap.Ensemble, &batchv1.Job{}
	desired := ex.archiveJob(snap)
	exists, err := ex.FindLive(ctx, client.ObjectKeyFromObject(desired), job)
	switch {
	case err != nil:
		return err
	case !exists:
		if err := archiver.Fit(ctx, ex.Live, ex.archiverInput(snap), desired, snap.ArchiveSource()); err != nil {
			return err
		}
		if err := kube.Join(ex.Owner.CheckSpec(ctx, e), ex.Owner.CheckOwner(ctx, e)); err != nil {
			return err
		}
		log.FromContext(ctx).Info("Starting a restore", "job", desired.Name)
		return kube.Refused("Job", desired.Name, ex.Create(ctx, desired))
	case !archiver.IsOurs(e, job):
		outcome.RestoreJob = archiver.Outcome{Failed: true, Why: state.ConflictError(e, job).Error()}
		return nil
	}
	if outcome.RestoreJob, err = archiver.OutcomeOf(ctx, ex.Client, job); err != nil {
		return err
	}
	if lost := outcome.RestoreJob.Succeeded && time.Since(outcome.RestoreJob.Ended) > restoreGracePeriod; archiver.SameWork(job, desired) && !lost {
		return nil
	}
	outcome.RestoreJob = archiver.Outcome{}
	if err := ex.Owner.CheckOwner(ctx, e); err != nil {
		return err
	}
	return archiver.Delete(ctx, ex, job)
}

// archiverInput returns the input for building the restore Job.
func (ex *Executor) archiverInput(snap *state.Snapshot) archiver.Input {
	return archiver.Input{Ensemble: snap.Ensemble, Members: snap.VoterSet, Image: ex.AgentImage}
}

// archiveJob returns the Job that restores the data of the current incarnation. All incarnations use the same
// Job name, so each Job replaces the previous one.
func (ex *Executor) archiveJob(snap *state.Snapshot) *batchv1.Job {
	in, name := ex.archiverInput(snap), workload.BootstrapName(snap.Ensemble.Name)
	if snap.Incarnation == 0 {
		return archiver.BootstrapJob(in, name)
	}
	return archiver.RestoreJob(in, name, snap.ArchiveSource(), snap.Incarnation)
}
