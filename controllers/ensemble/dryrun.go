package ensemble

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/workload"
	"github.com/zkensemble/zookeeper-operator/controllers/kube"
)

// dryRuns remembers, for each StatefulSet, what the API server said of its
// newest template, so that each template is asked about once. Forgetting it, as a
// restarted operator does, costs one more question.
type dryRuns struct{ memory[[2]dryRunResult] } // by group

type dryRunResult struct {
	template string
	invalid  error
}

// checkTemplates asks the API server whether it would take the StatefulSets, where their
// template is another one than they have. Only the API server knows all of what
// makes a Pod template valid, and a specification that it finds invalid must
// change nothing, not even the objects that would be written before. A refusal for
// another reason than the template is told by the write itself.
func (r *Reconciler) checkTemplates(ctx context.Context, seen *observed) (invalid error) {
	if seen.facts.Paused {
		return nil
	}
	known, _ := r.dryRuns.recall(seen.ensemble.UID)
	for group, set := range seen.sets() {
		template, differs := workload.NewTemplate(set.wanted, set.live)
		if !differs {
			continue
		}
		if known[group].template == template {
			invalid = errors.Join(invalid, known[group].invalid)
			continue
		}
		err := r.dryRun(ctx, set)
		if why := whyInvalid(err); err == nil || why != nil {
			known[group] = dryRunResult{template, why}
			r.dryRuns.note(seen.ensemble.UID, known)
			invalid = errors.Join(invalid, why)
		}
	}
	return invalid
}

// dryRun has the API server do everything but store a StatefulSet.
func (r *Reconciler) dryRun(ctx context.Context, set setOf) error {
	sent, err := kube.DraftOf(set.wanted)
	if err != nil {
		return err
	}
	if set.live == nil {
		return r.DryRun(ctx, sent, nil)
	}
	return r.DryRun(ctx, sent, set.live)
}

// whyInvalid names what the API server finds invalid in a StatefulSet, nil where it finds
// nothing.
func whyInvalid(err error) error {
	found := kube.InvalidFields(err)
	if len(found) == 0 {
		return nil
	}
	return fmt.Errorf("the API server finds the members' StatefulSet invalid; correct the specification: %s", strings.Join(found, "; "))
}
