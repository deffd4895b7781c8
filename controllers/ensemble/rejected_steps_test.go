package ensemble

import (
	"context"
	"strconv"
	"strings"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/internal/act"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/internal/state"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/plan"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/workload"
	"github.com/zkensemble/zookeeper-operator/internal/agentapi"
)

// refuses has the API server refuse the budget permanently, which is missing.
func (h *harness) refuses() {
	h.Helper()
	h.forbid("apply", "PodDisruptionBudget", "")
	if budget := (&policyv1.PodDisruptionBudget{}); h.get("zk", budget) {
		h.drop("zk", budget)
	}
}

// A stepUnderRefusal brings an ensemble to where a step is the next one, with the
// budget refused, and returns it with what tells that the step was taken.
type stepUnderRefusal struct {
	// waits says that the step rests on what is refused, so that it is not taken.
	waits bool
	next  func(h *harness) (e *v1alpha1.ZooKeeperEnsemble, taken func() bool)
}

// stepsUnderRefusal are all steps. Sizes come with their StatefulSet, which waits for
// what its Pods need and for no budget.
var stepsUnderRefusal = map[plan.Action]stepUnderRefusal{
	plan.OpenFormation: {next: func(h *harness) (*v1alpha1.ZooKeeperEnsemble, func() bool) {
		h.refuses()
		return h.ensemble(3), func() bool { return h.get(workload.FormationName("zk"), &corev1.ConfigMap{}) }
	}},
	plan.CloseFormation: {next: func(h *harness) (*v1alpha1.ZooKeeperEnsemble, func() bool) {
		h.refuses()
		return h.ensemble(3), func() bool {
			var record corev1.ConfigMap
			return h.get(workload.FormationName("zk"), &record) && record.Data[agentapi.FormationStateKey] == string(agentapi.FormationClosed)
		}
	}},
	plan.BeginLife: {waits: true, next: func(h *harness) (*v1alpha1.ZooKeeperEnsemble, func() bool) {
		e := h.settled(3)
		value := h.loseMajority(e)
		h.refuses()
		h.recoverFrom(e, value)
		return e, func() bool {
			begun := state.IncarnationOf(h.servers.formationRecord(h.Context())) > 0
			if begun {
				h.untilLifeWaits(0)
				h.fill()
			}
			return begun
		}
	}},
	plan.RecordMembers: {next: func(h *harness) (*v1alpha1.ZooKeeperEnsemble, func() bool) {
		h.refuses()
		return h.ensemble(3), func() bool { return h.recorded() == h.servers.Membership().String() }
	}},
	plan.ReplacePod: {next: func(h *harness) (*v1alpha1.ZooKeeperEnsemble, func() bool) {
		e := h.settled(3)
		broken := h.breaksDown(e)
		h.refuses()
		h.changeTemplate(e)
		return e, func() bool { return h.replaced(broken) }
	}},
	plan.RestartMember: {waits: true, next: func(h *harness) (*v1alpha1.ZooKeeperEnsemble, func() bool) {
		e := h.settled(3)
		before := h.pods()
		h.refuses()
		h.changeTemplate(e)
		return e, func() bool {
			for name, pod := range h.pods() {
				if before[name].UID != pod.UID || pod.DeletionTimestamp != nil {
					return true
				}
			}
			return false
		}
	}},
	plan.HandOver: {waits: true, next: func(h *harness) (*v1alpha1.ZooKeeperEnsemble, func() bool) {
		e := h.settled(3, func(e *v1alpha1.ZooKeeperEnsemble) {
			e.Spec.Update.LeaderHandover, e.Spec.Update.Canary = v1alpha1.LeaderHandoverQuorumPort, 2
		})
		h.changeTemplate(e)
		h.untilWaits(e, v1alpha1.ReasonApprovalNeeded) // only the leader is left
		h.refuses()
		before := h.servers.Reconfigs()
		h.change(e, func(e *v1alpha1.ZooKeeperEnsemble) {
			metav1.SetMetaDataAnnotation(&e.ObjectMeta, v1alpha1.AnnotationApprove, e.Status.UpdateRevision)
		})
		return e, func() bool { return h.servers.Reconfigs() > before }
	}},
	plan.UnlistClientPorts: {waits: true, next: func(h *harness) (*v1alpha1.ZooKeeperEnsemble, func() bool) {
		h.certify(time.Now().Add(80 * 24 * time.Hour))
		e := h.settled(1, offersTLS, listsClientPorts)
		h.refuses()
		h.change(e, func(e *v1alpha1.ZooKeeperEnsemble) {
			e.Spec.TLS.Client.Mode, e.Spec.ServerLines = v1alpha1.ClientTLSRequired, ""
		})
		return e, func() bool { return h.servers.Reconfigs() > 0 }
	}},
	plan.RewriteServerLines: {waits: true, next: func(h *harness) (*v1alpha1.ZooKeeperEnsemble, func() bool) {
		e := h.settled(1)
		h.refuses()
		h.change(e, listsClientPorts)
		return e, func() bool { return h.servers.Reconfigs() > 0 }
	}},
	plan.RemoveMembers: {waits: true, next: func(h *harness) (*v1alpha1.ZooKeeperEnsemble, func() bool) {
		e := h.settled(3)
		h.refuses()
		h.resize(e, 1)
		return e, func() bool { return len(h.servers.Membership().Voters()) == 1 }
	}},
	plan.AddMembers: {waits: true, next: func(h *harness) (*v1alpha1.ZooKeeperEnsemble, func() bool) {
		e := h.settled(1)
		h.servers.detain(true)
		h.resize(e, 3)
		h.untilWaits(e, v1alpha1.ReasonJoinersNotReady)
		h.eventually("those that join run", func() bool { return h.servers.runs(2) && h.servers.runs(3) })
		h.refuses()
		h.servers.hold(false)
		return e, func() bool { return len(h.servers.Membership().Voters()) == 3 }
	}},
	plan.MarkDeparted: {next: func(h *harness) (*v1alpha1.ZooKeeperEnsemble, func() bool) {
		e := h.settled(3)
		h.resize(e, 1)
		h.eventually("two voters have left", func() bool { return len(h.servers.Membership().Voters()) == 1 })
		h.refuses()
		return e, h.departed
	}},
	plan.Shrink: {next: func(h *harness) (*v1alpha1.ZooKeeperEnsemble, func() bool) {
		e := h.settled(3)
		h.resize(e, 1)
		h.eventually("the volumes say that their members have left", h.departed)
		h.refuses()
		return e, func() bool { return h.asksFor(1) }
	}},
	plan.DeleteVolumes: {waits: true, next: func(h *harness) (*v1alpha1.ZooKeeperEnsemble, func() bool) {
		e := h.settled(3, func(e *v1alpha1.ZooKeeperEnsemble) { e.Spec.Storage.Retention = v1alpha1.RetentionDelete })
		h.resize(e, 1)
		h.eventually("the Pods are to go", func() bool { return h.asksFor(1) })
		h.refuses()
		return e, func() bool {
			claim := &corev1.PersistentVolumeClaim{}
			return !h.get("data-zk-2", claim) || claim.DeletionTimestamp != nil
		}
	}},
	plan.ExpandVolumes: {next: func(h *harness) (*v1alpha1.ZooKeeperEnsemble, func() bool) {
		class := h.class(true)
		e := h.settled(3, func(e *v1alpha1.ZooKeeperEnsemble) {
			e.Spec.Storage.Data = v1alpha1.Volume{Size: resource.MustParse("1Gi"), StorageClassName: &class}
		})
		h.refuses()
		h.change(e, func(e *v1alpha1.ZooKeeperEnsemble) { e.Spec.Storage.Data.Size = resource.MustParse("2Gi") })
		return e, func() bool { return h.asked() > 0 }
	}},
	plan.Grow: {next: func(h *harness) (*v1alpha1.ZooKeeperEnsemble, func() bool) {
		e := h.settled(1)
		h.refuses()
		h.resize(e, 3)
		return e, func() bool { return h.asksFor(3) }
	}},
}

// settled is an ensemble at rest.
func (h *harness) settled(replicas int32, change ...func(*v1alpha1.ZooKeeperEnsemble)) *v1alpha1.ZooKeeperEnsemble {
	h.Helper()
	e := h.ensemble(replicas, change...)
	h.awaitSettled(e)
	return e
}

// departed reports whether the volumes of the second and third member say that their
// members have left.
func (h *harness) departed() bool {
	h.Helper()
	for _, ordinal := range []int{1, 2} {
		claim := &corev1.PersistentVolumeClaim{}
		if !h.get("data-zk-"+strconv.Itoa(ordinal), claim) || claim.Labels[v1alpha1.LabelDeparted] == "" {
			return false
		}
	}
	return true
}

// asksFor reports whether the StatefulSet asks for so many voters.
func (h *harness) asksFor(replicas int32) bool {
	h.Helper()
	set := &appsv1.StatefulSet{}
	return h.get("zk", set) && *set.Spec.Replicas == replicas
}

// While an ordinary object is permanently refused, each step that makes the ensemble safer
// is taken, and none that takes or changes a member that serves: every one of the steps
// that write anything.
func TestEveryStepUnderALastingRefusal(t *testing.T) {
	t.Parallel()
	for kind := plan.Wait; kind <= plan.RewriteServerLines; kind++ {
		step, known := stepsUnderRefusal[kind]
		switch kind {
		case plan.Wait, plan.Done, plan.Prove:
			continue // nothing that a person would miss is written
		}
		if !known {
			t.Errorf("what becomes of %s while an object is refused is not said", kind)
			continue
		}
		t.Run(kind.String(), func(t *testing.T) {
			t.Parallel()
			h := newSteppedHarness(t)
			e, taken := step.next(h)
			if step.waits {
				h.untilRefused(e, "PodDisruptionBudget")
				h.still(func() {
					if taken() {
						t.Errorf("%s rests on what is refused, and was taken", kind)
					}
				})
				h.permit()
			}
			h.eventually(kind.String()+" is taken", taken)
			h.permit()
			h.servers.refuse(false)
			h.awaitSettled(e)
		})
	}
}

// A restore takes members that serve, which a recovery does not. Only the budget is due before it: a settled
// ensemble makes none of the other writes.
func TestNoMemberIsStoppedForARestoreUnderALastingRefusal(t *testing.T) {
	t.Parallel()
	for kind, refuse := range map[string]func(*harness){
		"PodDisruptionBudget":   (*harness).refuses,
		"Service":               func(h *harness) { h.forbid("apply", "Service", "zk") },
		"NetworkPolicy":         func(h *harness) { h.forbid("apply", "NetworkPolicy", "") },
		"StatefulSet":           func(h *harness) { h.forbid("apply", "StatefulSet", "") },
		"PersistentVolumeClaim": func(h *harness) { h.forbid("patch", "PersistentVolumeClaim", "data-zk-1") },
	} {
		t.Run(kind, func(t *testing.T) {
			t.Parallel()
			h := newSteppedHarness(t)
			e := h.settled(3)
			pods := h.pods()
			refuse(h)
			h.askRestore(v1alpha1.Confirmation(e, 0), nil)
			h.untilRefused(e, kind)
			h.still(func() {
				if h.untouched(pods); state.IncarnationOf(h.servers.formationRecord(t.Context())) > 0 || !h.asksFor(3) {
					t.Fatal("a life has begun that no voter could join")
				}
			})
			if h.get("zk", e); strings.Count(e.Status.Activity, errPolicy.Error()) > 1 || !strings.Contains(strings.Join(e.Status.Warnings, "\n"), "waits: the API server rejects a required write") {
				t.Errorf("the status does not say once why the restore waits: %+v", e.Status)
			}
			h.permit()
			h.untilLifeWaits(0)
			h.fill()
			h.awaitSettled(e)
		})
	}
}

// failsDry is a client whose dry runs fail.
type failsDry struct {
	client.Client
	with func(context.Context) error
}

func (c failsDry) Patch(ctx context.Context, o client.Object, patch client.Patch, options ...client.PatchOption) error {
	if len((&client.PatchOptions{}).ApplyOptions(options).DryRun) == 0 {
		return c.Client.Patch(ctx, o, patch, options...)
	}
	return c.with(ctx)
}

func TestARestoreTellsOfADryRunThatNoConditionDoes(t *testing.T) {
	t.Parallel()
	h := newSteppedHarness(t)
	e := h.settled(3)
	r := h.operators[0].r
	sound := r.Client.Client
	r.Client.Client = failsDry{sound, func(context.Context) error { return apierrors.NewTooManyRequests("the queue is full", 1) }}
	h.askRestore(v1alpha1.Confirmation(e, 0), nil)
	h.eventually("the status has the answer", func() bool {
		return h.get("zk", e) && strings.Contains(strings.Join(e.Status.Warnings, "\n"), "the queue is full")
	})
	if state.IncarnationOf(h.servers.formationRecord(t.Context())) > 0 {
		t.Fatal("a life has begun whose writes were not tried")
	}
	r.Client.Client = sound
	h.untilLifeWaits(0)
}

// A webhook that ran on the lost nodes lets each write pass when its time is over.
func TestASlowWebhookHoldsBackNoRecovery(t *testing.T) {
	t.Parallel()
	h := newSteppedHarness(t)
	e := h.settled(3)
	h.invariants.refuses = true
	r := h.operators[0].r
	r.Client.Client = failsDry{r.Client.Client, func(ctx context.Context) error { <-ctx.Done(); return ctx.Err() }}
	restore := h.askRestore(v1alpha1.Confirmation(e, 0), nil)
	h.eventually("a restore waits while clients are served", func() bool { return h.get("zk", e) && says(e, act.ErrAPITimeout.Error()) })
	h.drop(restore.Name, &v1alpha1.ZooKeeperRestore{})
	h.recoverFrom(e, h.loseMajority(e))
	h.untilLifeWaits(0)
}

func TestALifeThatIsRefusedHoldsBackNoRepair(t *testing.T) {
	t.Parallel()
	h := newSteppedHarness(t)
	e := h.settled(3)
	h.refuses()
	h.askRestore(v1alpha1.Confirmation(e, 0), nil)
	h.untilRefused(e, "PodDisruptionBudget")
	h.drop(workload.MembersName("zk"), &corev1.ConfigMap{})
	h.eventually("the members are recorded again", func() bool { return h.recorded() == h.servers.Membership().String() })
}
