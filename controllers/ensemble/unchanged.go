package ensemble

import (
	"context"
	"reflect"
	"slices"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/plan"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/workload"
)

// comparisons caches the inputs of each ensemble's last reconcile if it found everything up to date.
// Rebuilding the same objects and comparing them with the same versions would take a quarter of the next
// reconcile. The members are still queried and the planner still runs.
type comparisons struct{ memory[comparison] }

// comparison holds the inputs and the decision of a reconcile that wrote nothing.
type comparison struct {
	sources   sources
	objects   []objectVersion
	decision  plan.Decision
	superuser superuserReading
}

// sources holds all inputs from which the objects are built.
type sources struct {
	input    workload.Input // without the ensemble and its StatefulSets
	ensemble string         // resource version of the ensemble
	sets     [2]string      // resource versions of the StatefulSets, by group
	formed   bool
}

// objectVersion identifies the version of an object that a reconcile read.
type objectVersion struct {
	kind          reflect.Type
	name, version string // version is empty if the object did not exist
}

// noteVersion records the version of an object that was looked up by name.
func (seen *observed) noteVersion(name string, o client.Object) {
	seen.versions = append(seen.versions, objectVersion{reflect.TypeOf(o).Elem(), name, o.GetResourceVersion()})
}

// sources returns the snapshot's inputs for building the objects, in comparable form.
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

// noteComparison caches a reconcile that found everything up to date and wrote nothing, or else clears the
// cache.
func (r *observerT) noteComparison(seen *observed, d plan.Decision, done *outcome) {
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

// lastComparison returns the previous reconcile's comparison if it is still valid, or nil.
func (r *observerT) lastComparison(ctx context.Context, seen *observed) *comparison {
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

// decideOnObjects plans the next step. If the decision differs from the cached one, it builds the objects and
// plans again, so that no step is based on the in-memory cache.
func (r *observerT) decideOnObjects(ctx context.Context, seen *observed) (plan.Decision, error) {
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
