package ensemble

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/internal/testing/prereq"
)

// scenario is something that people or the cluster do to an ensemble, and that ends
// where it began, so that it can be told again and again: with the k-th of the
// operator's writes failing for each k, with the operator dying after each of them, and with
// caches that lag behind. It must come to the same end each time, and the invariants
// watches that no rule is broken on the way.
type scenario struct {
	name     string
	replicas int32
	spec     func(h *harness, e *v1alpha1.ZooKeeperEnsemble)
	// cycle does it, and leaves the ensemble to come to rest as it was.
	cycle func(h *harness, e *v1alpha1.ZooKeeperEnsemble)
	// elections is how often another member leads than before, when nothing fails;
	// any number where it is negative.
	elections int
}

// staleRuns is how often a scenario runs with a cache that lags behind.
const staleRuns = 3

// spacing is how many writes after one that fails the next fails. A scenario is run
// that often, so that each of its writes fails once, and in a short scenario alone.
const spacing = 10

// lifetime is how many writes an operator makes before it dies, where it does. A
// scenario is run that often, so that there is a death after every write.
const lifetime = 4

// seeds is how many seeds a randomized test tries: two by default, and all with ZK_TEST_EXHAUSTIVE=1.
func seeds(all uint64) uint64 {
	if prereq.Exhaustive() {
		return all
	}
	return min(all, 2)
}

// faultMode is one way to disturb a scenario.
type faultMode struct {
	name   string
	faults faults
	stale  *rand.Rand // makes the cache lag behind, unless it is nil
}

// faultModes are all ways to disturb a scenario.
func faultModes() []faultMode {
	var modes []faultMode
	for k := range spacing {
		modes = append(modes, faultMode{name: fmt.Sprintf("failed write %d", k), faults: faults{at: k, every: spacing}})
	}
	for k := range lifetime {
		modes = append(modes, faultMode{name: fmt.Sprintf("crash after write %d", k), faults: faults{at: k, every: lifetime, deadly: true}})
	}
	for seed := range uint64(staleRuns) {
		modes = append(modes, faultMode{name: fmt.Sprintf("stale cache %d", seed), stale: rand.New(rand.NewPCG(seed, 0))})
	}
	return modes
}

// run runs a scenario without faults and then in each of the modes, as subtests that share one ensemble.
func (s scenario) run(t *testing.T, modes []faultMode) {
	t.Helper()
	h := newSteppedHarness(t)
	e := h.ensemble(s.replicas, func(e *v1alpha1.ZooKeeperEnsemble) {
		if s.spec != nil {
			s.spec(h, e)
		}
	})
	h.awaitSettled(e)
	h.subtest(t, "no faults", func() {
		elections := h.invariants.elections
		s.once(h, e, faultMode{})
		if got := h.invariants.elections - elections; s.elections >= 0 && got != s.elections {
			h.Errorf("another member led %d times, and should %d times", got, s.elections)
		}
	})
	for _, mode := range modes {
		h.subtest(t, mode.name, func() { s.once(h, e, mode) })
	}
}

// subtest runs do as a subtest of t, to which the harness reports meanwhile. After a failure
// the state of the ensemble is unknown, so no further subtest runs.
func (h *harness) subtest(t *testing.T, name string, do func()) {
	t.Helper()
	if t.Failed() {
		return
	}
	t.Run(name, func(sub *testing.T) {
		h.TB, h.phase = subtestOf{sub, t}, name
		defer func() { h.TB = t }()
		do()
	})
}

// subtestOf is a subtest with the context of its parent, which the fake servers keep using.
type subtestOf struct {
	*testing.T
	parent *testing.T
}

func (s subtestOf) Context() context.Context { return s.parent.Context() }

// once runs a scenario in one mode.
func (s scenario) once(h *harness, e *v1alpha1.ZooKeeperEnsemble, mode faultMode) {
	h.Helper()
	o := h.operators[0]
	*o.faults = mode.faults
	o.cache.lag(mode.stale)
	s.cycle(h, e)
	h.awaitSettled(e) // a cycle may return before the operator has taken a turn
	h.Logf("%d writes", len(o.faults.done))
	*o.faults = faults{}
	if mode.stale != nil {
		o.cache.lag(nil)
		h.awaitSettled(e)
	}
}

// awaitSettled waits until the ensemble is Ready and nothing is written any more, and
// checks what is there then.
func (h *harness) awaitSettled(e *v1alpha1.ZooKeeperEnsemble) {
	h.Helper()
	enough := 3
	for _, o := range h.operators {
		if o.cache.chance != nil {
			enough = longest + 3
		}
	}
	settled := func() bool {
		if h.reason(e, v1alpha1.ConditionReady, metav1.ConditionTrue) != v1alpha1.ReasonAsSpecified {
			return false
		}
		// Ready comes from the cache, so it counts only if the cache has caught up and had this version.
		version := e.ResourceVersion
		return h.inStep() && h.seen(e.Name, e) && e.ResourceVersion == version
	}
	turns, writes := 0, -1
	h.eventually("the ensemble is Ready and comes to rest", func() bool {
		if now := h.writes(); now != writes || !settled() {
			turns, writes = 0, now
		}
		turns++
		return turns > enough
	})
	h.get(e.Name, e)
	h.invariants.ends(e)
}

// writes counts the writes of all operators.
func (h *harness) writes() int {
	writes := 0
	for _, o := range h.operators {
		writes += len(o.faults.done)
	}
	return writes
}

// inStep reports whether the cache holds what the API server holds.
func (h *harness) inStep() bool {
	h.Helper()
	return len(h.behind()) == 0
}

// behind are the kinds of which the cache does not hold what the API server holds.
func (h *harness) behind() []string {
	h.Helper()
	var behind []string
	for _, list := range lists() {
		h.list(list)
		cached := list.DeepCopyObject().(client.ObjectList)
		if err := watched.List(h.Context(), cached, client.InNamespace(h.namespace)); err != nil {
			h.Fatal(err)
		}
		if !slices.Equal(h.versions(list), h.versions(cached)) {
			behind = append(behind, kindOf(list))
		}
	}
	return behind
}

// versions are the versions of all objects of a list.
func (h *harness) versions(list client.ObjectList) []string {
	h.Helper()
	var versions []string
	if err := eachItem(list, func(o client.Object) { versions = append(versions, o.GetName()+" "+o.GetResourceVersion()) }); err != nil {
		h.Fatal(err)
	}
	slices.Sort(versions)
	return versions
}

// ensemble creates a small ensemble as a user would write it.
func (h *harness) ensemble(replicas int32, change ...func(*v1alpha1.ZooKeeperEnsemble)) *v1alpha1.ZooKeeperEnsemble {
	h.Helper()
	e := &v1alpha1.ZooKeeperEnsemble{
		ObjectMeta: metav1.ObjectMeta{Name: "zk", Namespace: h.namespace},
		Spec:       v1alpha1.ZooKeeperEnsembleSpec{Version: "3.9.7", Replicas: replicas},
	}
	for _, f := range change {
		f(e)
	}
	if err := h.Create(h.Context(), e); err != nil {
		h.Fatal(err)
	}
	return e
}

// change updates the ensemble as a user would.
func (h *harness) change(e *v1alpha1.ZooKeeperEnsemble, f func(*v1alpha1.ZooKeeperEnsemble)) {
	h.Helper()
	before := e.DeepCopy()
	f(e)
	if err := h.Patch(h.Context(), e, client.MergeFrom(before)); err != nil {
		h.Fatal(err)
	}
}

// changeTemplate gives the servers other JVM flags than they have, which is a roll.
func (h *harness) changeTemplate(e *v1alpha1.ZooKeeperEnsemble) {
	h.Helper()
	h.change(e, func(e *v1alpha1.ZooKeeperEnsemble) {
		if len(e.Spec.JVM.Flags) > 0 {
			e.Spec.JVM.Flags = nil
		} else {
			e.Spec.JVM.Flags = []string{"-Xss512k"}
		}
	})
}

// resize changes the number of voters.
func (h *harness) resize(e *v1alpha1.ZooKeeperEnsemble, replicas int32) {
	h.Helper()
	h.change(e, func(e *v1alpha1.ZooKeeperEnsemble) { e.Spec.Replicas = replicas })
}

func (h *harness) untilReady(e *v1alpha1.ZooKeeperEnsemble) {
	h.Helper()
	h.eventually("the ensemble is Ready", func() bool {
		return h.reason(e, v1alpha1.ConditionReady, metav1.ConditionTrue) == v1alpha1.ReasonAsSpecified
	})
}

// untilWaits waits until the ensemble is not Ready for a reason.
func (h *harness) untilWaits(e *v1alpha1.ZooKeeperEnsemble, reason string) {
	h.Helper()
	h.eventually("the reason is "+reason, func() bool {
		return h.reason(e, v1alpha1.ConditionReady, metav1.ConditionFalse) == reason
	})
}

// untilStalls waits until a person is asked to help.
func (h *harness) untilStalls(e *v1alpha1.ZooKeeperEnsemble, reason string) {
	h.Helper()
	h.eventually("the ensemble stalls with the reason "+reason, func() bool {
		return h.reason(e, v1alpha1.ConditionStalled, metav1.ConditionTrue) == reason
	})
}

// eachItem calls do for the objects of a list.
func eachItem(list client.ObjectList, do func(client.Object)) error {
	return meta.EachListItem(list, func(o runtime.Object) error {
		do(o.(client.Object))
		return nil
	})
}
