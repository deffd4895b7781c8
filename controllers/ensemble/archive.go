package ensemble

import (
	"context"
	"fmt"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/controllers/archiver"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/plan"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/workload"
	"github.com/zkensemble/zookeeper-operator/controllers/kube"
)

// +kubebuilder:rbac:groups=batch,resources=jobs,verbs=get;create;delete

// awaitsArchive reports whether the first member is waiting for a backup that comes from an archive. The
// planner does not distinguish the restore Job from a user who uploads a file. An incarnation that has
// already served is never restored again, because the archive is older than the members' data.
func (seen *observed) awaitsArchive(d plan.Decision) bool {
	return d.Reason == plan.BackupAwaited && seen.archiveSource() != nil && seen.record == nil && seen.statefulSet != nil
}

// deliveryTime is how long a member may still appear to be waiting after it has received its data.
const deliveryTime = time.Minute

// restoreArchive manages the restore Job and records its progress. The Job is replaced if it was created for
// a different spec, or if the member has lost the restored data.
func (r *executorT) restoreArchive(ctx context.Context, seen *observed, done *outcome) error {
	e, job := seen.ensemble, &batchv1.Job{}
	wanted := r.archiveJob(seen)
	exists, err := r.FindLive(ctx, client.ObjectKeyFromObject(wanted), job)
	switch {
	case err != nil:
		return err
	case !exists:
		if err := archiver.Fit(ctx, r.Live, r.archiverInput(seen), wanted, seen.archiveSource()); err != nil {
			return err
		}
		if err := kube.Join(r.Owner.specUnchanged(ctx, e), r.Owner.keeperUnchanged(ctx, e)); err != nil {
			return err
		}
		log.FromContext(ctx).Info("Starting a restore", "job", wanted.Name)
		return kube.Refused("Job", wanted.Name, r.Create(ctx, wanted))
	case !archiver.IsOurs(e, job):
		done.restore = archiver.Outcome{Failed: true, Why: conflictWith(e, job).Error()}
		return nil
	}
	if done.restore, err = archiver.OutcomeOf(ctx, r.Client, job); err != nil {
		return err
	}
	if lost := done.restore.Succeeded && time.Since(done.restore.Ended) > deliveryTime; archiver.SameWork(job, wanted) && !lost {
		return nil
	}
	done.restore = archiver.Outcome{}
	if err := r.Owner.keeperUnchanged(ctx, e); err != nil {
		return err
	}
	return archiver.Delete(ctx, r, job)
}

// archiverInput returns the input for building the restore Job.
func (r *executorT) archiverInput(seen *observed) archiver.Input {
	return archiver.Input{Ensemble: seen.ensemble, Members: seen.statefulSet, Image: r.AgentImage}
}

// archiveJob returns the Job that restores the data of the current incarnation. All incarnations use the same
// Job name, so each Job replaces the previous one.
func (r *executorT) archiveJob(seen *observed) *batchv1.Job {
	in, name := r.archiverInput(seen), workload.BootstrapName(seen.ensemble.Name)
	if seen.life == 0 {
		return archiver.BootstrapJob(in, name)
	}
	return archiver.RestoreJob(in, name, seen.archiveSource(), seen.life)
}

// tellRestore replaces the conditions that ask the user for a backup file with the status of the restore Job,
// and returns the new message.
func (seen *observed) tellRestore(restore archiver.Outcome, conditions []metav1.Condition) string {
	e := seen.ensemble
	job := workload.BootstrapName(e.Name)
	reason, words := v1alpha1.ReasonRestoringArchive, fmt.Sprintf("Job %s fetches the archive for %s", job, podName(e, plan.Voters, 0))
	switch {
	case restore.Failed && seen.life > 0:
		reason, words = v1alpha1.ReasonArchiveNotRestored, fmt.Sprintf(
			"The archive was not restored: %s; try again with: kubectl delete job %s", restore.Why, job)+seen.wayBack()
	case restore.Failed:
		reason, words = v1alpha1.ReasonArchiveNotRestored, fmt.Sprintf(
			"The archive was not restored: %s; correct spec.bootstrap.archive, or try again with: kubectl delete job %s", restore.Why, job)
	case restore.Why != "":
		words += ", and is held up: " + restore.Why + seen.wayBack()
	}
	for i, c := range conditions {
		if c.Reason == v1alpha1.ReasonBackupAwaited {
			is := c.Type == v1alpha1.ConditionStalled && restore.Failed || c.Type == v1alpha1.ConditionReconciling && !restore.Failed
			conditions[i] = kube.Condition(c.Type, is, reason, words)
		}
	}
	return words
}
