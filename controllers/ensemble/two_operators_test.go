package ensemble

import (
	"fmt"
	"math/rand/v2"
	"strconv"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/internal/agentapi"
)

// An old operator that does not know yet that it was replaced, a new one, caches
// that lag behind in both, and people who drain nodes: never are two voters away
// that somebody took away through the API server.
func TestTwoOperatorsAndADrain(t *testing.T) {
	t.Parallel()
	const ways = 6
	for seed := range seeds(ways) {
		t.Run(strconv.Itoa(int(seed)), func(t *testing.T) {
			t.Parallel()
			chance := rand.New(rand.NewPCG(seed, 1))
			h := newSteppedHarness(t)
			budget := seed%2 == 0 // without one, an operator has to see for itself that nobody is away
			e := h.ensemble(3, func(e *v1alpha1.ZooKeeperEnsemble) {
				if !budget {
					e.Spec.Disruption.Budget = v1alpha1.BudgetNone
				}
			})
			h.awaitSettled(e)
			h.startOperator()
			h.invariants.lenient = true
			for _, o := range h.operators {
				o.cache.lag(rand.New(rand.NewPCG(seed, chance.Uint64())))
			}
			h.phase = fmt.Sprintf("roll %d", seed)
			h.changeTemplate(e)
			drained := 0
			h.eventually("the roll and the drains are over", func() bool {
				if budget && drained < 3 && chance.IntN(8) == 0 {
					switch err := h.drain("zk-" + strconv.Itoa(chance.IntN(3))); {
					case err == nil:
						drained++
					case !apierrors.IsTooManyRequests(err) && !apierrors.IsNotFound(err) && !apierrors.IsConflict(err):
						t.Fatal(err)
					}
				}
				if absent := h.servers.absent(); len(absent) > 1 {
					t.Fatalf("the voters %v are away at once\n%s", absent, h.dump())
				}
				return (drained == 3 || !budget) && h.reason(e, v1alpha1.ConditionReady, metav1.ConditionTrue) == v1alpha1.ReasonAsSpecified
			})
			h.phase = fmt.Sprintf("scale %d", seed)
			for _, replicas := range []int32{1, 3} {
				h.resize(e, replicas)
				h.untilReady(e)
			}
			h.operators = h.operators[:1]
			h.operators[0].cache.lag(nil)
			h.awaitSettled(e)
		})
	}
}

// A size that was decided for an earlier spec arrives after the members are back
// that it would take away.
func TestASizeThatArrivesLateIsRefused(t *testing.T) {
	t.Parallel()
	h := newSteppedHarness(t)
	e := h.ensemble(3)
	h.awaitSettled(e)
	first, late := h.operators[0], false
	first.faults.late = func(what string) {
		if late || what != "apply zk with 1 replicas" {
			return
		}
		late = true
		h.operators = nil
		h.startOperator()
		h.resize(e, 3)
		h.awaitSettled(e)
		h.operators = append(h.operators, first)
	}
	h.resize(e, 1)
	h.eventually("the late size has arrived", func() bool { return late && len(h.operators) == 2 })
	h.awaitSettled(e)
}

// An operator whose cache has yet to see anything takes nothing for missing.
func TestAnEmptyCacheIsNoProof(t *testing.T) {
	t.Parallel()
	h := newSteppedHarness(t)
	blind := h.operators[0]
	blind.cache.freeze(h, parts()...)
	h.operators = nil
	h.startOperator()
	e := h.ensemble(1)
	h.awaitSettled(e)
	h.resize(e, 3)
	h.awaitSettled(e)
	var before, after appsv1.StatefulSet
	h.get("zk", &before)
	seeing := h.operators
	h.operators = []*operator{blind}
	for range 20 {
		h.turn()
	}
	if h.get("zk", &after); after.Generation != before.Generation || after.UID != before.UID {
		t.Errorf("the StatefulSet was changed by who could not see it: %v", blind.faults.done)
	}
	h.operators = seeing
	h.remove(e)
	*e = *h.ensemble(1) // whose volumes are kept, which only a live list shows
	h.operators = []*operator{blind}
	var formation corev1.ConfigMap
	h.eventually("there is a formation record", func() bool { return h.seen("zk-formation", &formation) })
	if got := formation.Data[agentapi.FormationStateKey]; got != string(agentapi.FormationClosed) {
		t.Errorf("the formation record is %q beside kept volumes", got)
	}
	h.operators = seeing
	h.awaitSettled(e)
}

// What the cache does not show yet may be somebody else's.
func TestAForeignObjectIsSeenPastTheCache(t *testing.T) {
	t.Parallel()
	h := newSteppedHarness(t)
	h.operators[0].cache.freeze(h, parts()...)
	foreign := &corev1.Service{
		ObjectMeta: metav1.ObjectMeta{Name: "zk-servers", Namespace: h.namespace},
		Spec:       corev1.ServiceSpec{Ports: []corev1.ServicePort{{Port: 80}}},
	}
	if err := h.Create(t.Context(), foreign); err != nil {
		t.Fatal(err)
	}
	version := foreign.ResourceVersion
	e := h.ensemble(1)
	h.untilStalls(e, v1alpha1.ReasonNameConflict)
	if h.get("zk-servers", foreign); foreign.ResourceVersion != version {
		t.Errorf("the foreign object was changed: %v", foreign)
	}
	h.drop("zk-servers", foreign)
	h.operators[0].cache.lag(nil)
	h.awaitSettled(e)
}
