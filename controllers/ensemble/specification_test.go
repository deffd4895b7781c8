package ensemble

import (
	"strings"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	eventsv1 "k8s.io/api/events/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/internal/status"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/plan"
	"github.com/zkensemble/zookeeper-operator/internal/agentapi"
)

func TestPausedMeansThatOnlyTheStatusIsWritten(t *testing.T) {
	t.Parallel()
	h := newHarness(t)
	h.operator()
	e := h.ensemble(3, func(e *v1alpha1.ZooKeeperEnsemble) { e.Spec.Mode = v1alpha1.ModePause })
	h.eventually("the status says Paused", func() bool {
		return h.reason(e, v1alpha1.ConditionReady, metav1.ConditionFalse) == v1alpha1.ReasonPaused
	})
	if h.get("zk", &appsv1.StatefulSet{}) || h.get("zk-formation", &corev1.ConfigMap{}) || h.get("zk-superuser", &corev1.Secret{}) {
		t.Error("a paused ensemble must not be created")
	}
	h.change(e, func(e *v1alpha1.ZooKeeperEnsemble) { e.Spec.Mode = v1alpha1.ModeRun })
	h.untilReady(e)
}

func TestAnObjectThatIsNotOursIsNeverTouched(t *testing.T) {
	t.Parallel()
	for name, foreign := range map[string]client.Object{
		"zk":           &corev1.Service{Spec: corev1.ServiceSpec{Ports: []corev1.ServicePort{{Port: 80}}}},
		"zk-servers":   &corev1.Service{Spec: corev1.ServiceSpec{Ports: []corev1.ServicePort{{Port: 80}}}},
		"zk-members":   &corev1.ConfigMap{Data: map[string]string{"a": "b"}},
		"zk-formation": &corev1.ConfigMap{Data: map[string]string{"state": "open"}},
		"zk-discovery": &corev1.ConfigMap{Data: map[string]string{"a": "b"}},
		"zk-superuser": &corev1.Secret{Data: map[string][]byte{"a": []byte("b")}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			h := newHarness(t)
			foreign.SetName(name)
			foreign.SetNamespace(h.namespace)
			if err := h.Create(t.Context(), foreign); err != nil {
				t.Fatal(err)
			}
			version := foreign.GetResourceVersion()
			h.operator()
			e := h.ensemble(3)
			h.eventually("the status names the object", func() bool {
				return h.reason(e, v1alpha1.ConditionStalled, metav1.ConditionTrue) == v1alpha1.ReasonNameConflict
			})
			if h.get("zk", &appsv1.StatefulSet{}) {
				t.Error("no server must be started without all its objects")
			}
			h.get(name, foreign)
			if foreign.GetResourceVersion() != version {
				t.Errorf("the foreign object was changed: %v", foreign)
			}
			if err := h.Delete(t.Context(), foreign); err != nil {
				t.Fatal(err)
			}
			h.untilReady(e)
		})
	}
}

// A wrong specification is explained and changes nothing.
func TestAWrongSpecificationChangesNothing(t *testing.T) {
	t.Parallel()
	h := newHarness(t)
	h.operator()
	e := h.ensemble(3)
	h.untilReady(e)
	var before, after appsv1.StatefulSet
	h.get("zk", &before)
	h.change(e, func(e *v1alpha1.ZooKeeperEnsemble) {
		e.Spec.Config = map[string]string{"syncLimt": "7", "snapCont": "9"}
	})
	h.eventually("the status explains both mistakes", func() bool {
		return h.reason(e, v1alpha1.ConditionStalled, metav1.ConditionTrue) == v1alpha1.ReasonInvalidSpec
	})
	for _, words := range []string{"syncLimt", "syncLimit", "snapCont"} {
		if !strings.Contains(e.Status.Activity, words) {
			t.Errorf("the status must name %q: %s", words, e.Status.Activity)
		}
	}
	if got := h.reason(e, v1alpha1.ConditionAvailable, metav1.ConditionTrue); got != v1alpha1.ReasonQuorumServes {
		t.Errorf("the running ensemble stays available; got reason %q", got)
	}
	h.get("zk", &after)
	if before.Generation != after.Generation {
		t.Error("the StatefulSet must not change")
	}
	h.change(e, func(e *v1alpha1.ZooKeeperEnsemble) { e.Spec.Config = nil })
	h.untilReady(e)
}

// An ensemble that is created again on kept volumes is never formed anew: none
// of its disks may be given a vote.
func TestKeptVolumesAreNeverFormedAnew(t *testing.T) {
	t.Parallel()
	h := newHarness(t)
	h.claim("data-zk-1", foreignClaim("data-zk-1", "zk", nil).Labels)
	h.servers.hold(true)
	h.operator()
	h.ensemble(3)
	var formation corev1.ConfigMap
	h.eventually("the formation record exists", func() bool { return h.get("zk-formation", &formation) })
	if got := formation.Data[agentapi.FormationStateKey]; got != string(agentapi.FormationClosed) {
		t.Errorf("beside a kept volume the record must be created closed, not %q", got)
	}
}

// Every reason has an alarm clock, so that nothing is waited for in vain, and
// words that a person can read.
func TestEveryReasonHasAnAlarmClockAndWords(t *testing.T) {
	t.Parallel()
	for _, reason := range plan.Reasons() {
		after := requeueAfter(plan.Decision{Reason: reason}, time.Now())
		if after <= 0 || after > 15*time.Second {
			t.Errorf("%s is looked at again after %v; the status may lag by 15 s at most", reason, after)
		}
	}
	for _, reason := range plan.Reasons() {
		if status.Reasons[reason].Message == nil {
			t.Errorf("there are no words for %s", reason)
		}
	}
	if len(status.Reasons) != len(plan.Reasons()) {
		t.Errorf("there are %d rows for %d reasons", len(status.Reasons), len(plan.Reasons()))
	}
}

// What is accepted but unwise is told once, by an event, and stays in the status.
func TestUnwiseSpecificationsAreWarnedOf(t *testing.T) {
	t.Parallel()
	h := newHarness(t)
	h.operator()
	e := h.ensemble(2, func(e *v1alpha1.ZooKeeperEnsemble) { e.Spec.Version = "3.8.8" })
	h.eventually("both warnings are in the status", func() bool { return h.get(e.Name, e) && len(e.Status.Warnings) == 2 })
	for i, words := range []string{"spec.replicas", "ZOOKEEPER-4712"} {
		if !strings.Contains(e.Status.Warnings[i], words) {
			t.Errorf("warning %d must name %q: %s", i, words, e.Status.Warnings[i])
		}
	}
	var events eventsv1.EventList
	h.eventually("one event tells them both", func() bool {
		if err := h.List(t.Context(), &events, client.InNamespace(h.namespace)); err != nil {
			t.Fatal(err)
		}
		told := 0
		for _, event := range events.Items {
			if event.Reason == v1alpha1.ReasonSpecWarning {
				told++
				if want := strings.Join(e.Status.Warnings, "; "); event.Note != want {
					t.Fatalf("the event says %q, want %q", event.Note, want)
				}
			}
		}
		return told == 1
	})
}
