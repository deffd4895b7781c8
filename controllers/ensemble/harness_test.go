package ensemble

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/go-logr/logr"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/rest"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/config"
	"sigs.k8s.io/controller-runtime/pkg/metrics/server"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/controllers/kube"
	"github.com/zkensemble/zookeeper-operator/internal/zkclient"
)

// harness is a namespace with a stand-in for a cluster and servers on sockets. In
// a stepped harness every turn of the stand-in and of the operators is the test's; else
// they run by themselves.
type harness struct {
	testing.TB
	client.Client // uncached, as an administrator
	namespace     string
	servers       *servers
	kubelet       *kubelet
	agentImage    string       // of the operators that are started from now on
	clusterDomain string       // likewise
	account       *rest.Config // likewise
	logger        logr.Logger  // of the operators of a stepped harness

	phase      string // what is being told, for a failed test
	turns      int    // for how long the test has waited, in turns
	invariants *invariants
	operators  []*operator // of a stepped harness
	lockstep   bool        // the cache catches up in each turn, after the kubelet's pass
}

// newHarness is a harness in which everything runs by itself.
func newHarness(tb testing.TB) *harness {
	tb.Helper()
	h := newIdleHarness(tb)
	h.kubelet.run(tb)
	return h
}

func newIdleHarness(tb testing.TB) *harness {
	tb.Helper()
	needAPIServer(tb)
	c, err := client.New(apiServer, client.Options{Scheme: testScheme, Mapper: adminMapper})
	if err != nil {
		tb.Fatal(err)
	}
	namespace := &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{GenerateName: "test-"}}
	if err := c.Create(tb.Context(), namespace); err != nil {
		tb.Fatal(err)
	}
	responses.enable(tb, namespace.Name)
	h := &harness{
		TB: tb, Client: c, namespace: namespace.Name, servers: newServers(tb, c, namespace.Name),
		agentImage: "agent:1", clusterDomain: "cluster.local", account: asOperator, logger: logr.Discard(),
	}
	h.kubelet = newKubelet(tb, h.namespace, h.servers)
	h.invariants = &invariants{w: h}
	h.createForeignClaims()
	return h
}

// operator runs an operator in this harness and returns a function that stops it.
// The client through which it writes may be wrapped.
func (h *harness) operator(wrap ...func(client.Client) client.Client) (stop func()) {
	h.Helper()
	mgr, err := ctrl.NewManager(h.account, ctrl.Options{
		Scheme:     testScheme,
		Metrics:    server.Options{BindAddress: "0"},
		Cache:      cache.Options{ByObject: CacheOptions().ByObject, DefaultTransform: trimObject, DefaultNamespaces: map[string]cache.Config{h.namespace: {}}},
		Controller: config.Controller{SkipNameValidation: new(true)},
		Client: client.Options{
			FieldOwner: v1alpha1.FieldOwner,
			Cache:      &client.CacheOptions{DisableFor: []client.Object{&corev1.Secret{}}},
		},
	})
	if err != nil {
		h.Fatal(err)
	}
	c := mgr.GetClient()
	for _, f := range wrap {
		c = f(c)
	}
	r := &Reconciler{
		Client: kube.Client{Client: c, Live: mgr.GetAPIReader()}, Members: &zkclient.Client{},
		Recorder: mgr.GetEventRecorder(v1alpha1.FieldOwner),
		Settings: h.settings(),
	}
	if err := r.SetupWithManager(mgr); err != nil {
		h.Fatal(err)
	}
	ctx, cancel := context.WithCancel(h.Context())
	done := make(chan struct{})
	go func() {
		defer close(done)
		if err := mgr.Start(ctx); err != nil {
			h.Errorf("operator: %v", err)
		}
	}()
	stop = func() { cancel(); <-done }
	h.Cleanup(stop)
	return stop
}

func (h *harness) settings() Settings {
	return Settings{AgentImage: h.agentImage, ClusterDomain: h.clusterDomain, Namespace: "operators", Release: "first", Kubernetes: kubernetes}
}

// scenarioDeadline is the patience of a scenario; each waits for conditions and not
// for time.
const scenarioDeadline = 60 * time.Second

// fairTurns is how many turns a scenario gets although its deadline has passed. Nothing happens
// in a stepped harness but in a turn, and a busy machine makes a turn last for seconds.
const fairTurns = 300

// outOfPatience reports whether a wait has had both its time and its turns. Turns that are slow
// for good end it too, long before the timeout of the package would.
func outOfPatience(waited time.Duration, turns int) bool {
	return waited > scenarioDeadline && turns >= fairTurns || waited > 10*scenarioDeadline
}

// idle is the time between two turns of a stepped harness, in which the cache learns of the
// one before.
const idle = 5 * time.Millisecond

// quickTurns is after how many turns a wait pauses for longer, so that a wait for a timer costs little CPU.
const quickTurns = 25

// eventually lets everything go on until the condition holds.
func (h *harness) eventually(what string, holds func() bool) {
	h.Helper()
	start := time.Now()
	for h.turns = 0; !holds(); h.turns++ {
		if waited := time.Since(start); outOfPatience(waited, h.turns) {
			h.Fatalf("waited %v in vain until %s\n%s", waited.Round(time.Second), what, h.dump())
		}
		h.turn()
		<-time.After(idle * time.Duration(min(1+h.turns/quickTurns, 10)))
	}
}

// get reads an object of the namespace of the test and says whether it exists.
func (h *harness) get(name string, into client.Object) bool {
	h.Helper()
	err := h.Get(h.Context(), client.ObjectKey{Namespace: h.namespace, Name: name}, into)
	if client.IgnoreNotFound(err) != nil {
		h.Fatal(err)
	}
	return err == nil
}

// list reads all objects of a kind in the namespace of the test.
func (h *harness) list(into client.ObjectList) {
	h.Helper()
	if err := h.List(h.Context(), into, client.InNamespace(h.namespace)); err != nil {
		h.Fatal(err)
	}
}

// seen reads an object as the cache knows it, which is enough to wait for it.
func (h *harness) seen(name string, into client.Object) bool {
	h.Helper()
	err := watched.Get(h.Context(), client.ObjectKey{Namespace: h.namespace, Name: name}, into)
	if client.IgnoreNotFound(err) != nil {
		h.Fatal(err)
	}
	return err == nil
}

// reason returns the reason of a condition when it has the given status and is
// about the specification that the test knows, or "".
func (h *harness) reason(e *v1alpha1.ZooKeeperEnsemble, condition string, status metav1.ConditionStatus) string {
	h.Helper()
	generation := e.Generation
	if !h.seen(e.Name, e) || e.Generation < generation || e.Status.ObservedGeneration != e.Generation {
		e.Generation = max(e.Generation, generation) // a cache that lags behind is no news
		return ""
	}
	c := meta.FindStatusCondition(e.Status.Conditions, condition)
	if c == nil || c.Status != status {
		return ""
	}
	return c.Reason
}

// pods are those that exist.
func (h *harness) pods() map[string]*corev1.Pod {
	h.Helper()
	var list corev1.PodList
	h.list(&list)
	pods := map[string]*corev1.Pod{}
	for i := range list.Items {
		pods[list.Items[i].Name] = &list.Items[i]
	}
	return pods
}

// dump tells what the API server and the servers hold, for a failed test.
func (h *harness) dump() string {
	var b strings.Builder
	fmt.Fprintf(&b, "in the chapter %q, after %d turns; the cache is behind with %v\n", h.phase, h.turns, h.behind())
	var list v1alpha1.ZooKeeperEnsembleList
	_ = h.List(h.Context(), &list, client.InNamespace(h.namespace))
	for _, e := range list.Items {
		fmt.Fprintf(&b, "%s: generation %d, observed %d: %s\n", e.Name, e.Generation, e.Status.ObservedGeneration, e.Status.Activity)
		for _, c := range e.Status.Conditions {
			fmt.Fprintf(&b, "  %s=%s %s: %s\n", c.Type, c.Status, c.Reason, c.Message)
		}
		for _, m := range e.Status.Members {
			fmt.Fprintf(&b, "  %+v\n", m)
		}
	}
	var pods corev1.PodList
	_ = h.List(h.Context(), &pods, client.InNamespace(h.namespace))
	for _, p := range pods.Items {
		fmt.Fprintf(&b, "pod %s %s %s %s going %v %v\n", p.Name, p.UID, p.Status.Phase, p.Status.PodIP, p.DeletionTimestamp,
			p.Labels[appsv1.ControllerRevisionHashLabelKey])
	}
	var sets appsv1.StatefulSetList
	_ = h.List(h.Context(), &sets, client.InNamespace(h.namespace))
	for _, s := range sets.Items {
		fmt.Fprintf(&b, "statefulset %s %s: %d replicas, generation %d, seen %d, revision %s\n", s.Name, s.UID, *s.Spec.Replicas,
			s.Generation, s.Status.ObservedGeneration, s.Status.UpdateRevision)
	}
	var claims corev1.PersistentVolumeClaimList
	_ = h.List(h.Context(), &claims, client.InNamespace(h.namespace))
	for _, c := range claims.Items {
		fmt.Fprintf(&b, "claim %s %s departed %q going %v\n", c.Name, c.Status.Phase, c.Labels[v1alpha1.LabelDeparted], c.DeletionTimestamp)
	}
	fmt.Fprintf(&b, "servers, led by %d:\n%s\n", h.servers.Leader(), h.servers.Membership().String())
	for _, o := range h.operators {
		fmt.Fprintf(&b, "operator: %d writes: %s; last error: %v\n", len(o.faults.done), strings.Join(o.faults.done, ", "), o.last)
	}
	return b.String()
}

// untouched checks that the same Pods exist as before, and that none of them began to terminate.
func (h *harness) untouched(before map[string]*corev1.Pod) {
	h.Helper()
	for _, change := range podChanges(before, h.pods()) {
		h.Errorf("the Pods must stay as they are, but %s", change)
	}
}

// podChanges describes each Pod that was created, replaced or deleted between two listings.
func podChanges(before, after map[string]*corev1.Pod) []string {
	var changes []string
	for name, was := range before {
		switch is := after[name]; {
		case is == nil:
			changes = append(changes, name+" is missing")
		case is.UID != was.UID:
			changes = append(changes, name+" was replaced")
		case is.DeletionTimestamp != nil && was.DeletionTimestamp == nil:
			changes = append(changes, name+" is terminating")
		}
	}
	for name := range after {
		if before[name] == nil {
			changes = append(changes, name+" is new")
		}
	}
	slices.Sort(changes)
	return changes
}

func TestPodChanges(t *testing.T) {
	t.Parallel()
	running := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{UID: "1"}}
	terminating := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{UID: "1", DeletionTimestamp: new(metav1.Now())}}
	other := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{UID: "2"}}
	got := podChanges(
		map[string]*corev1.Pod{"a": running, "b": terminating, "c": running, "d": running, "e": running},
		map[string]*corev1.Pod{"a": running, "b": terminating, "d": other, "e": terminating, "f": running},
	)
	if want := []string{"c is missing", "d was replaced", "e is terminating", "f is new"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
