package ensemble

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/internal/state"
	"github.com/zkensemble/zookeeper-operator/internal/agentapi"
	"github.com/zkensemble/zookeeper-operator/internal/zkclient/zkclienttest"
)

// editRecord changes a record by hand, and returns once the cache knows of it: the invariants
// would take the old record for the present one, and blame the operator for the change.
func (h *harness) editRecord(name string, data map[string]string) {
	h.Helper()
	var record corev1.ConfigMap
	h.get(name, &record)
	before := record.DeepCopy()
	record.Data = data
	if err := h.Patch(h.Context(), &record, client.MergeFrom(before)); err != nil {
		h.Fatal(err)
	}
	h.caughtUp()
}

// edited is an ensemble at rest of which one record has just been changed by hand, and
// the Pods that it has.
func edited(t *testing.T, record string, data map[string]string) (*harness, *v1alpha1.ZooKeeperEnsemble, map[string]*corev1.Pod) {
	t.Helper()
	h := newSteppedHarness(t)
	e := h.ensemble(3)
	h.awaitSettled(e)
	before := h.pods()
	h.editRecord(record, data)
	return h, e, before
}

// mended holds that an ensemble comes to rest with the Pods that it had, and that it
// was told that a record could not be read.
func (h *harness) mended(e *v1alpha1.ZooKeeperEnsemble, before map[string]*corev1.Pod) {
	h.Helper()
	h.awaitSettled(e)
	h.untouched(before)
	if !slices.Contains(h.invariants.eventReasons, v1alpha1.ReasonRecordUnreadable) {
		h.Errorf("the repair must be told: %v", h.invariants.eventReasons)
	}
}

// unreadableMembers are members records from which nobody can be told.
var unreadableMembers = map[string]map[string]string{
	"garbage":   {agentapi.MembershipKey: "garbage"},
	"no voters": {agentapi.MembershipKey: "version=1"},
	"observers only": {
		agentapi.MembershipKey: "server.101=zk-observers-0.zk-servers.default.svc.cluster.local:2888:3888:observer;0.0.0.0:2181\nversion=1",
	},
	"an impossible version": {
		agentapi.MembershipKey: "server.1=zk-0.zk-servers.default.svc.cluster.local:2888:3888:participant;0.0.0.0:2181\nversion=7fffffffffffffff",
	},
	"no key":  {"else": "x"},
	"nothing": nil,
}

// A members record that cannot be read is written anew from what the servers
// committed, and nobody is touched meanwhile.
func TestAnUnreadableMembersRecordIsMended(t *testing.T) {
	t.Parallel()
	for name, data := range unreadableMembers {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			h, e, before := edited(t, "zk-members", data)
			h.eventually("the record holds what the servers committed", func() bool { return h.recorded() == h.servers.Membership().String() })
			h.mended(e, before)
		})
	}
}

// Where no server can be asked who the members are, a person is told what to do,
// and nothing is done: the ensemble is not taken for one that never served.
func TestAnUnreadableMembersRecordStallsWhereNobodyCanBeAsked(t *testing.T) {
	t.Parallel()
	for name, data := range unreadableMembers {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			h, e, before := edited(t, "zk-members", data)
			for _, id := range []int64{1, 2, 3} {
				h.servers.become(id, zkclienttest.Electing)
			}
			h.untilStalls(e, v1alpha1.ReasonRecordUnreadable)
			if !says(e, "ConfigMap zk-members", agentapi.MembershipKey, "delete") {
				t.Errorf("the status must name the record, its key and what to do: %s", e.Status.Activity)
			}
			if got := h.reason(e, v1alpha1.ConditionAvailable, metav1.ConditionFalse); got != v1alpha1.ReasonRecordUnreadable {
				t.Errorf("no member leads, so nobody is served; got reason %q", got)
			}
			h.changeTemplate(e)
			h.resize(e, 5)
			for range 10 {
				h.turn()
			}
			h.untouched(before)
			if got := len(h.pods()); got != 3 {
				t.Errorf("nobody is started while nobody knows who the members are: %d Pods", got)
			}
			for _, id := range []int64{1, 2, 3} {
				h.servers.become(id, zkclienttest.Up)
			}
			h.awaitSettled(e)
		})
	}
}

// A formation record that cannot be read permits nothing, and is closed.
func TestAnUnreadableFormationRecordIsClosed(t *testing.T) {
	t.Parallel()
	for name, data := range map[string]map[string]string{
		"garbage":              {agentapi.FormationStateKey: "closed", agentapi.FormationServersKey: "garbage"},
		"garbage that is open": {agentapi.FormationStateKey: "open", agentapi.FormationServersKey: "garbage"},
		"open for nobody":      {agentapi.FormationStateKey: "open"},
		"another state":        {agentapi.FormationStateKey: "ajar"},
		"nothing":              nil,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			h, e, before := edited(t, "zk-formation", data)
			h.invariants.closed = false // it is the test that opens it
			h.eventually("the record is closed and can be read", func() bool {
				var record corev1.ConfigMap
				return h.get("zk-formation", &record) && record.Data[agentapi.FormationStateKey] == string(agentapi.FormationClosed) &&
					record.Data[agentapi.FormationServersKey] != "garbage"
			})
			h.mended(e, before)
		})
	}
}

// A formation record that somebody opens again is closed although nobody serves: the
// members record shows that there was a quorum before.
func TestARecordThatIsOpenedAgainIsClosed(t *testing.T) {
	t.Parallel()
	h := newSteppedHarness(t)
	e := h.ensemble(3)
	h.awaitSettled(e)
	h.changeTemplate(e) // so that no Pod is left that was granted its disk
	h.awaitSettled(e)
	for _, id := range []int64{1, 2, 3} {
		h.servers.become(id, zkclienttest.Electing)
	}
	h.untilWaits(e, v1alpha1.ReasonQuorumLost)
	h.invariants.closed = false // it is the test that opens it
	h.editRecord("zk-formation", map[string]string{
		agentapi.FormationStateKey: string(agentapi.FormationOpen), agentapi.FormationServersKey: h.servers.Membership().Lines(),
	})
	h.eventually("the record is closed", func() bool {
		var record corev1.ConfigMap
		return h.get("zk-formation", &record) && record.Data[agentapi.FormationStateKey] == string(agentapi.FormationClosed)
	})
	for _, id := range []int64{1, 2, 3} {
		h.servers.become(id, zkclienttest.Up)
	}
	h.awaitSettled(e)
}

// deniedReader is a client of which some reads fail.
type deniedReader struct {
	client.Client
	eyes *readRecorder
}

// readRecorder note what is read, and fail to read one thing.
type readRecorder struct {
	read   map[string]bool
	closed string
}

var errRead = errors.New("this may not be read")

func (b *readRecorder) look(o any) error {
	what := strings.TrimSuffix(reflect.TypeOf(o).Elem().Name(), "List")
	b.read[what] = true
	if b.closed == what {
		return fmt.Errorf("%s: %w", what, errRead)
	}
	return nil
}

func (b deniedReader) Get(ctx context.Context, key client.ObjectKey, o client.Object, opts ...client.GetOption) error {
	if err := b.eyes.look(o); err != nil {
		return err
	}
	return b.Client.Get(ctx, key, o, opts...)
}

func (b deniedReader) List(ctx context.Context, list client.ObjectList, opts ...client.ListOption) error {
	if err := b.eyes.look(list); err != nil {
		return err
	}
	return b.Client.List(ctx, list, opts...)
}

// Whatever the operator may not read any more, the status says so within a pass,
// keeps the rest of what was true, and goes back to normal afterwards.
func TestAnObservationThatFailsIsReported(t *testing.T) {
	t.Parallel()
	h := newSteppedHarness(t)
	e := h.ensemble(3)
	h.awaitSettled(e)
	all := &readRecorder{read: map[string]bool{}}
	o := h.operators[0]
	o.r.Client.Client, o.r.Live = deniedReader{o.r.Client.Client, all}, deniedReader{h.Client, all}
	h.untilSuperuserIsDue(e)
	h.turn()
	delete(all.read, v1alpha1.Kind) // read by the queue, and before a step
	for _, want := range []string{"StatefulSet", "ConfigMap", "Secret", "PersistentVolumeClaim", "Pod", "PodDisruptionBudget", "Service", "NetworkPolicy"} {
		if !all.read[want] {
			t.Errorf("a pass does not read any %s: the test does not see what it should", want)
		}
	}
	for _, what := range slices.Sorted(maps.Keys(all.read)) {
		h.untilSuperuserIsDue(e)
		members := slices.Clone(e.Status.Members)
		all.closed = what
		o.pass()
		h.get(e.Name, e)
		for _, kind := range []string{v1alpha1.ConditionAvailable, v1alpha1.ConditionReady, v1alpha1.ConditionFaultTolerant} {
			c := meta.FindStatusCondition(e.Status.Conditions, kind)
			if c.Status != metav1.ConditionUnknown || c.Reason != v1alpha1.ReasonObserveFailed || !strings.Contains(c.Message, errRead.Error()) {
				t.Errorf("without reading any %s the condition %s must be unknown and say why: %+v", what, kind, c)
			}
		}
		if cause := state.Cause(o.last); cause == nil || !strings.HasSuffix(o.last.Error(), ": "+cause.Error()) || says(e, o.last.Error()) {
			t.Errorf("reading a %s failed with %v; the error must name the operation, and the status only the cause: %+v", what, o.last, e.Status)
		}
		if !errors.Is(o.last, errRead) {
			t.Errorf("the error must be returned, to be tried again after ten seconds at the latest: %v", o.last)
		}
		if !slices.Equal(members, e.Status.Members) || e.Status.Leader == "" || !says(e, errRead.Error()) {
			t.Errorf("the rest of what was true must stay: %+v", e.Status)
		}
		writes := h.writes()
		h.change(e, func(e *v1alpha1.ZooKeeperEnsemble) { e.Spec.Update.SettleSeconds++ })
		h.eventually("the status is about the newest specification", func() bool {
			return h.reason(e, v1alpha1.ConditionReady, metav1.ConditionUnknown) == v1alpha1.ReasonObserveFailed
		})
		for range 5 {
			h.turn()
		}
		if now := h.writes(); now != writes+1 {
			t.Errorf("a failure that lasts is written %d times", now-writes)
		}
		all.closed = ""
		h.awaitSettled(e)
	}
}

// Where the members record is lost and none of the founders serves, those who do are asked
// who the members are.
func TestWhoLeadsSaysWhoTheMembersAre(t *testing.T) {
	t.Parallel()
	h := newSteppedHarness(t)
	e := h.settled(1)
	h.resize(e, 3)
	h.awaitSettled(e)
	h.servers.become(1, zkclienttest.Electing)
	h.drop("zk-members", &corev1.ConfigMap{})
	h.eventually("the record holds what the servers committed", func() bool { return h.recorded() == h.servers.Membership().String() })
	h.servers.become(1, zkclienttest.Up)
	h.awaitSettled(e)
}
