package ensemble

import (
	"context"
	"errors"
	"time"

	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/plan"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/workload"
	"github.com/zkensemble/zookeeper-operator/controllers/kube"
)

// applyExtras writes what no member depends on: a Certificate that is in use, additional Services, those of single
// members, and the labels, annotations and attributes of claims. They come after the step, so they cannot hold it back.
// So does the Job that restores an archive, while there is no step but to wait for it.
//
// A refusal is a warning while Ready has something else to say, such as that an approval is needed.
func (r *Reconciler) applyExtras(ctx context.Context, seen *observed, d plan.Decision, done *outcome) {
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

// webhookTimeout is the time of all extras where no step follows. It outlasts the 10 s after which
// the API server goes on without a webhook that it may ignore.
const webhookTimeout = 12 * time.Second

// extrasOf returns one function for each object, which writes it where it differs.
func (r *Reconciler) extrasOf(seen *observed, done *outcome) (writes []func(context.Context) error) {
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
				if err := r.stillKept(ctx, seen.ensemble); err != nil {
					return err
				}
				return r.Change(ctx, c.PersistentVolumeClaim, changed)
			})
		}
	}
	return writes
}
