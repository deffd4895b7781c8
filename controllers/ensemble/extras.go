package ensemble

import (
	"context"
	"errors"
	"time"

	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/plan"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/workload"
	"github.com/zkensemble/zookeeper-operator/controllers/kube"
)

// applyExtras writes the objects that no member depends on: a Certificate that is already in use, additional
// and per-member Services, and PVC labels, annotations and attributes. They are written after the step so
// that they cannot delay it. It also manages the archive restore Job while the only step is to wait for that
// Job.
//
// A rejected write becomes a warning if the Ready condition has something else to report, such as a pending
// approval.
func (r *executorT) applyExtras(ctx context.Context, seen *observed, d plan.Decision, done *outcome) {
	if err := done.err(); !d.Apply || len(done.adopted) > 0 || errors.Is(err, errChanged) || errors.Is(err, kube.ErrNamespaceTerminating) {
		return
	}
	timeout := answerTimeout
	if isAsSpecified(d) {
		timeout = webhookTimeout
	}
	deadline := time.Now().Add(timeout)
	if seen.awaitsArchive(d) {
		done.note(answeredBy(ctx, deadline, func(ctx context.Context) error { return r.restoreArchive(ctx, seen, done) }))
	}
	for _, write := range r.extrasOf(seen, done) {
		err := answeredBy(ctx, deadline, write)
		switch {
		case isAsSpecified(d):
			done.noteOptional(err)
		case err != nil && !lookAgain(err):
			done.warn(err.Error())
		}
		if errors.Is(err, errNoAnswer) || errors.Is(err, errChanged) || ctx.Err() != nil {
			return
		}
	}
}

// webhookTimeout is the total timeout for the optional writes when no step is pending. It exceeds the 10
// seconds after which the API server skips an unresponsive webhook whose failure policy is Ignore.
const webhookTimeout = 12 * time.Second

// extrasOf returns one function per optional object, which writes that object if it differs.
func (r *executorT) extrasOf(seen *observed, done *outcome) (writes []func(context.Context) error) {
	if !seen.awaitsIssuer() {
		writes = append(writes, func(ctx context.Context) error { return r.askIssuer(ctx, seen) })
	}
	for _, service := range seen.extraServices {
		writes = append(writes, func(ctx context.Context) error { return r.applyExtraService(ctx, seen.ensemble, service, done) })
	}
	modified, _ := seen.claims.nextToModify(seen.ensemble)
	for _, c := range seen.claims {
		changed := c.DeepCopy()
		workload.SetClaimMetadata(seen.ensemble, c.volume, &changed.ObjectMeta)
		if c.Name == modified {
			changed.Spec.VolumeAttributesClassName = new(workload.AttributesClass(seen.ensemble, c.volume))
		}
		if c.Name == modified || !kube.IsTerminating(changed) && differsInMetadata(c.PersistentVolumeClaim, changed) {
			writes = append(writes, func(ctx context.Context) error {
				if err := r.Owner.stillKept(ctx, seen.ensemble); err != nil {
					return err
				}
				return r.Change(ctx, c.PersistentVolumeClaim, changed)
			})
		}
	}
	return writes
}
