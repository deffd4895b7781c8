package ensemble

import (
	"slices"
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/workload"
	"github.com/zkensemble/zookeeper-operator/internal/agentapi"
)

// What was restored names the operator of the cluster that it was saved in. Another
// one takes it where it is told to take over, an open record included, and else waits
// for the command that the status has. No Pod is restarted by either.
func TestWhatWasRestoredIsHandedOver(t *testing.T) {
	t.Parallel()
	for name, without := range map[string]func([]client.Object) []client.Object{
		"everything": func([]client.Object) []client.Object { return nil },
		"all but the StatefulSet": func(all []client.Object) []client.Object {
			return []client.Object{saved[*appsv1.StatefulSet](t, all, "zk")}
		},
		"all but the record": func(all []client.Object) []client.Object {
			return []client.Object{saved[*corev1.ConfigMap](t, all, "zk-formation")}
		},
		"an open record": func(all []client.Object) []client.Object {
			saved[*corev1.ConfigMap](t, all, "zk-formation").Data[agentapi.FormationStateKey] = string(agentapi.FormationOpen)
			return nil
		},
	} {
		for _, told := range []bool{true, false} {
			t.Run(name+map[bool]string{true: ", told to take over", false: ", by the command"}[told], func(t *testing.T) {
				t.Parallel()
				h := newSteppedHarness(t)
				e := h.ensemble(3)
				h.awaitSettled(e)
				objects := h.save(owned()...)
				left := without(objects)
				objects = slices.DeleteFunc(objects, func(o client.Object) bool { return slices.Contains(left, o) })
				h.invariants.closed = false // it is the test that opens the record
				b := h.movedTo(e, objects, func(s *Settings) { s.TakeOver = told })
				before := h.pods()
				*e = *h.ensemble(3)
				if !told {
					h.missed(e, b)
					if name == "an open record" && h.invariants.restoredOpen() {
						t.Error("a record that was restored open is closed by whoever sees it")
					}
					if !onlyStatus(slices.DeleteFunc(slices.Clone(b.faults.done), func(what string) bool { return what == closing && name == "an open record" })) {
						t.Errorf("the operator that stands back wrote %v", b.faults.done)
					}
					h.obey(e)
				}
				h.awaitSettled(e)
				if len(before) > 0 { // else there was no StatefulSet that could have made any
					h.untouched(before)
				}
				if h.keeper() != secondOperator {
					t.Errorf("%s keeps the ensemble", h.keeper())
				}
				for _, o := range h.saved(objects) {
					if !metav1.IsControlledBy(o, e) {
						t.Errorf("%T %s is not adopted", o, o.GetName())
					}
				}
			})
		}
	}
}

// closing is the write that closes a formation record.
const closing = "patch ConfigMap zk-formation"

// A formation record that was restored open, and names an operator that may never come,
// is closed in the first pass of another one, but for a paused ensemble. One that has its
// owner is that of a formation that another operator has begun.
func TestAnOpenRecordIsClosedByWhoeverSeesIt(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		mode   v1alpha1.Mode
		closes bool
	}{
		"restored": {v1alpha1.ModeRun, true}, "restored and stopped": {v1alpha1.ModeStop, true}, "restored and paused": {v1alpha1.ModePause, false},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			h := newSteppedHarness(t)
			e := h.ensemble(3)
			h.awaitSettled(e)
			record := saved[*corev1.ConfigMap](t, h.save(&corev1.ConfigMapList{}), workload.FormationName("zk"))
			record.Data[agentapi.FormationStateKey] = string(agentapi.FormationOpen)
			h.invariants.closed = false // it is the test that opens the record
			b := h.movedTo(e, []client.Object{record}, func(*Settings) {})
			*e = *h.ensemble(3, func(e *v1alpha1.ZooKeeperEnsemble) { e.Spec.Mode = c.mode })
			h.caughtUp()
			b.pass()
			if closed := slices.Contains(b.faults.done, closing); closed != c.closes || h.invariants.restoredOpen() == c.closes {
				t.Errorf("closed: %t, want %t; written: %v", closed, c.closes, b.faults.done)
			}
			h.still(func() {
				if rest := slices.DeleteFunc(slices.Clone(b.faults.done), func(what string) bool { return what == closing }); !onlyStatus(rest) {
					t.Errorf("the operator that stands back wrote %v", rest)
				}
			})
		})
	}
	t.Run("of a formation that another operator has begun", func(t *testing.T) {
		t.Parallel()
		h := newSteppedHarness(t)
		e := h.ensemble(3)
		h.eventually("the formation has begun", func() bool { return h.keeper() != "" })
		a := h.operators
		h.operators = nil
		b := h.startOperator(second)
		h.still(func() {
			if !onlyStatus(b.faults.done) {
				t.Errorf("the operator that stands back wrote %v", b.faults.done)
			}
		})
		h.operators = a
		h.awaitSettled(e)
	})
}

// movedTo deletes an ensemble and restores objects of it where another operator works.
func (h *harness) movedTo(e *v1alpha1.ZooKeeperEnsemble, objects []client.Object, special func(*Settings)) *operator {
	h.Helper()
	h.remove(e)
	h.operators = nil
	b := h.startOperator(second, special)
	h.restore(objects...)
	if slices.ContainsFunc(objects, func(o client.Object) bool { _, is := o.(*appsv1.StatefulSet); return is }) {
		h.eventually("the Pods of the restored StatefulSet run", func() bool { return len(h.pods()) == 3 })
	}
	h.caughtUp()
	return b
}

// obey does what the command in the status says.
func (h *harness) obey(e *v1alpha1.ZooKeeperEnsemble) {
	h.Helper()
	_, command, _ := strings.Cut(e.Status.Activity, "kubectl annotate -n "+h.namespace+" ")
	words := strings.Fields(command)
	if len(words) != 4 || words[3] != "--overwrite" {
		h.Fatalf("the status has no command: %s", e.Status.Activity)
	}
	named := map[string]client.Object{"statefulset": &appsv1.StatefulSet{}, "configmap": &corev1.ConfigMap{}}[words[0]]
	key, name, _ := strings.Cut(words[2], "=")
	if named == nil || !h.get(words[1], named) {
		h.Fatalf("there is no %s %s", words[0], words[1])
	}
	named.SetAnnotations(merged(named.GetAnnotations(), map[string]string{key: name}))
	if err := h.Update(h.Context(), named); err != nil {
		h.Fatal(err)
	}
}

// What was restored and names nobody is claimed before it is adopted, and before
// anything else is written, so that one of two operators gets it.
func TestWhatWasRestoredIsClaimedBeforeItIsAdopted(t *testing.T) {
	t.Parallel()
	h := newSteppedHarness(t)
	e := h.ensemble(3)
	h.awaitSettled(e)
	objects := h.save(owned()...)
	for _, o := range objects {
		o.SetAnnotations(nil)
	}
	h.movedTo(e, objects, func(*Settings) {})
	h.startOperator()
	claims := []string{"patch StatefulSet zk", "patch ConfigMap zk-formation"}
	for _, o := range h.operators {
		o.faults.late = func(what string) {
			for _, named := range h.saved([]client.Object{saved[*appsv1.StatefulSet](t, objects, "zk"), saved[*corev1.ConfigMap](t, objects, "zk-formation")}) {
				if named.GetAnnotations()[v1alpha1.AnnotationOperator] != "" {
					continue
				}
				if owned := len(named.GetOwnerReferences()) > 0; owned || !slices.Contains(claims, what) && !strings.HasPrefix(what, "patch status ") {
					t.Errorf("%s names nobody, has an owner: %t, and %q is written", named.GetName(), owned, what)
				}
			}
		}
	}
	*e = *h.ensemble(3)
	h.awaitSettled(e)
	back := h.operators[1]
	if h.keeper() == back.r.Settings.Operator() {
		back = h.operators[0]
	}
	if writes := slices.DeleteFunc(slices.Clone(back.faults.done), func(s string) bool { return slices.Contains(claims, s) }); !onlyStatus(writes) {
		t.Errorf("the operator that stands back wrote %v", back.faults.done)
	}
}

// A StatefulSet that names nobody, or that a backup brought back from before a move,
// does not overrule the record.
func TestTheRecordOutlivesAStatefulSetThatKnowsLess(t *testing.T) {
	t.Parallel()
	for name, knows := range map[string]string{"nobody": "", "who kept it before": firstOperator} {
		for _, restored := range []bool{false, true} {
			if !restored && knows != "" {
				continue // what has an owner and names somebody is a hand-over
			}
			t.Run(name+map[bool]string{true: ", restored", false: ""}[restored], func(t *testing.T) {
				t.Parallel()
				h := newSteppedHarness(t)
				e := h.ensemble(3)
				h.awaitSettled(e)
				a, b := h.operators[0], h.startOperator(second)
				h.handOver(secondOperator)
				h.awaitSettled(e)
				a.faults.done = nil
				set := saved[*appsv1.StatefulSet](t, h.save(&appsv1.StatefulSetList{}), "zk")
				set.Annotations[v1alpha1.AnnotationOperator] = knows
				if restored {
					h.operators = nil
					h.drop("zk", &appsv1.StatefulSet{})
					h.restore(set)
					h.operators = []*operator{a, b}
				} else {
					h.editSet("zk", func(set *appsv1.StatefulSet) { delete(set.Annotations, v1alpha1.AnnotationOperator) })
				}
				h.awaitSettled(e)
				now := &appsv1.StatefulSet{}
				if h.get("zk", now); now.Annotations[v1alpha1.AnnotationOperator] != secondOperator || !metav1.IsControlledBy(now, e) {
					t.Errorf("the StatefulSet names %q, its owners are %v", now.Annotations[v1alpha1.AnnotationOperator], now.OwnerReferences)
				}
				if !onlyStatus(a.faults.done) {
					t.Errorf("the operator that stands back wrote %v", a.faults.done)
				}
			})
		}
	}
}

// A StatefulSet that could never be the ensemble's is somebody else's, whatever it names.
func TestWhatCannotBeAdoptedNamesNobody(t *testing.T) {
	t.Parallel()
	h := newSteppedHarness(t)
	e := h.ensemble(1)
	h.awaitSettled(e)
	set := saved[*appsv1.StatefulSet](t, h.save(owned()...), "zk")
	set.Spec.Replicas = new(int32(0))
	set.Spec.ServiceName = "other"
	set.Annotations[v1alpha1.AnnotationOperator] = secondOperator
	h.remove(e)
	h.restore(set)
	*e = *h.ensemble(1)
	h.untilStalls(e, v1alpha1.ReasonNameConflict)
	h.still(func() { h.unadopted(set) })
	record := &corev1.ConfigMap{}
	if h.get(workload.FormationName("zk"), record); record.Annotations[v1alpha1.AnnotationOperator] == secondOperator {
		t.Error("the record names whom somebody else's StatefulSet names")
	}
}
