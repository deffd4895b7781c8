package ensemble

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/workload"
	"github.com/zkensemble/zookeeper-operator/controllers/kube"
)

// dryRuns caches the dry-run result for each StatefulSet's newest Pod template, so that each template is
// validated once. Losing this state on an operator restart costs one extra request.
type dryRuns struct{ memory[[2]dryRunResult] } // by group

// dryRunResult is the result of validating one Pod template.
type dryRunResult struct {
	template string
	invalid  error
	skipped  error // why an older API server did not validate the Pod template
}

// checkTemplates dry-runs each StatefulSet whose Pod template has changed. Only the API server can fully
// validate a Pod template, and an invalid spec must not change anything, including the objects that are
// written before the StatefulSets. Rejections that are unrelated to the template are reported by the real
// write.
func (r *observerT) checkTemplates(ctx context.Context, seen *observed) (invalid error) {
	if seen.facts.Paused {
		return nil
	}
	known, _ := r.dryRuns.recall(seen.ensemble.UID)
	for group, set := range seen.sets() {
		template, differs := workload.NewTemplate(set.wanted, set.live)
		result := known[group]
		if differs && result.template != template {
			var answered bool
			if result, answered = r.validate(ctx, set, template); answered {
				known[group] = result
				r.dryRuns.note(seen.ensemble.UID, known)
			}
		}
		if differs {
			invalid = errors.Join(invalid, result.invalid)
		}
		if result.skipped != nil && set.live != nil && (differs || !rolledOut(set.live)) {
			seen.warnings = append(seen.warnings, notValidatedWarning(set.live.Name, result.skipped))
		}
	}
	return invalid
}

// validate runs the dry runs for one StatefulSet, and reports whether their result is final.
func (r *observerT) validate(ctx context.Context, set setOf, template string) (result dryRunResult, answered bool) {
	err := r.dryRun(ctx, set)
	result = dryRunResult{template: template, invalid: whyInvalid(err)}
	if result.invalid == nil {
		failed := r.dryRunPodTemplate(ctx, set)
		if result.invalid = whyInvalid(failed); result.invalid == nil {
			result.skipped = failed
		}
	}
	return result, err == nil || result.invalid != nil
}

// dryRun sends a StatefulSet to the API server as a dry run.
func (r *observerT) dryRun(ctx context.Context, set setOf) error {
	sent, err := kube.DraftOf(set.wanted)
	if err != nil {
		return err
	}
	if set.live == nil {
		return r.DryRun(ctx, sent, nil)
	}
	return r.DryRun(ctx, sent, set.live)
}

// whyInvalid returns an error that lists the StatefulSet fields that the API server rejected, or nil if there
// are none.
func whyInvalid(err error) error {
	found := append(kube.InvalidFields(err), kube.UnknownFields(err)...)
	if len(found) == 0 {
		return nil
	}
	return fmt.Errorf("the API server finds the members' StatefulSet invalid; correct the specification: %s", strings.Join(found, "; "))
}
