package ensemble

import (
	"context"
	"reflect"
	"slices"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/plan"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/workload"
)

// comparisons remembers the last pass over each ensemble, where that found all as specified. To build
// the same objects and compare them with the same versions again would be a quarter of the next pass.
// Members are asked and the planner decides all the same.
type comparisons struct{ memory[comparison] }

// comparison is what a pass without a write rested on.
type comparison struct {
	sources   sources
	objects   []objectVersion
	decision  plan.Decision
	superuser superuserReading
}

// sources are all that the objects are built from.
type sources struct {
	input    workload.Input // without the resource and its StatefulSets
	ensemble string         // the resource version
	sets     [2]string      // by group, the resource versions
	formed   bool
}

// objectVersion is an object as a pass has read it.
type objectVersion struct {
	kind          reflect.Type
	name, version string // the version is empty where there was none
}

// noteVersion notes an object that was looked for by a name.
func (seen *observed) noteVersion(name string, o client.Object) {
	seen.versions = append(seen.versions, objectVersion{reflect.TypeOf(o).Elem(), name, o.GetResourceVersion()})
}

func (seen *observed) sources() sources {
	s := sources{input: seen.input, ensemble: seen.ensemble.ResourceVersion, formed: seen.formed()}
	s.input.Ensemble, s.input.Live, s.input.LiveObservers = nil, nil, nil
	for g, set := range seen.sets() {
		if set.live != nil {
			s.sets[g] = set.live.ResourceVersion
		}
	}
	return s
}

// noteComparison remembers a pass that has found all as specified, and had nothing to write.
func (r *Reconciler) noteComparison(seen *observed, d plan.Decision, done *outcome) {
	if d.Action != plan.Done || done.applied || done.changed() || len(done.warnings) > 0 || seen.superuser == nil {
		r.comparisons.forget(seen.ensemble.UID)
		return
	}
	objects := seen.versions
	if seen.unchanged != nil {
		objects = seen.unchanged.objects
	}
	superuser := superuserReading{seen.superuser.ResourceVersion, seen.superuser.Data, seen.recalls}
	r.comparisons.note(seen.ensemble.UID, comparison{seen.sources(), objects, d, superuser})
}

// lastComparison returns that of the last pass where it still holds, and else nil.
func (r *Reconciler) lastComparison(ctx context.Context, seen *observed) *comparison {
	last, known := r.comparisons.recall(seen.ensemble.UID)
	changed := func(was objectVersion) bool {
		is, _ := reflect.TypeAssert[client.Object](reflect.New(was.kind))
		err := r.Get(ctx, client.ObjectKey{Namespace: seen.ensemble.Namespace, Name: was.name}, is, client.UnsafeDisableDeepCopy)
		return client.IgnoreNotFound(err) != nil || is.GetResourceVersion() != was.version
	}
	if !known || last.sources != seen.sources() || len(seen.lostConfigs) > 0 || slices.ContainsFunc(last.objects, changed) {
		return nil
	}
	return &last
}

// decideOnObjects decides. Where the decision is not that of the last comparison, the objects are built
// after all and it is made again, so that no step rests on a memory.
func (r *Reconciler) decideOnObjects(ctx context.Context, seen *observed) (plan.Decision, error) {
	d := r.decide(ctx, seen)
	if seen.unchanged == nil || d == seen.unchanged.decision {
		return d, nil
	}
	seen.unchanged = nil
	if err := r.buildWanted(ctx, seen); err != nil {
		return d, err
	}
	return r.decide(ctx, seen), nil
}
