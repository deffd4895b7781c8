package kube

import (
	"strconv"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/util/workqueue"
	"sigs.k8s.io/controller-runtime/pkg/controller/priorityqueue"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
)

// worker processes a queue sequentially with a fake clock.
type worker struct {
	*testing.T
	queue *fairQueue
	now   time.Time
	costs map[reconcile.Request]time.Duration // duration of a reconcile
	quiet reconcile.Request                   // is not requeued
}

func newWorker(t *testing.T) *worker {
	t.Helper()
	limiter := workqueue.NewTypedItemExponentialFailureRateLimiter[reconcile.Request](time.Nanosecond, time.Nanosecond)
	w := &worker{T: t, now: time.Now(), costs: map[reconcile.Request]time.Duration{}}
	queue, ok := NewFairQueue(t.Name(), limiter).(*fairQueue)
	if !ok {
		t.Fatal("NewFairQueue did not return a *fairQueue")
	}
	w.queue, queue.now = queue, func() time.Time { return w.now }
	t.Cleanup(queue.ShutDown)
	return w
}

// add queues an ensemble whose reconciles have the given duration.
func (w *worker) add(name string, duration time.Duration) reconcile.Request {
	request := reconcile.Request{NamespacedName: types.NamespacedName{Namespace: name, Name: "zk"}}
	w.costs[request] = duration
	w.queue.Add(request)
	return request
}

// next reconciles the next ensemble, which an event requeues meanwhile.
func (w *worker) next() reconcile.Request {
	request, _, _ := w.queue.GetWithPriority()
	w.now = w.now.Add(w.costs[request])
	if request != w.quiet {
		w.queue.Add(request)
		w.queue.AddWithOpts(priorityqueue.AddOpts{Priority: new(100)}, request)
	}
	w.queue.Done(request)
	return request
}

func TestSlowEnsemblesDoNotDelayFastOnes(t *testing.T) {
	t.Parallel()
	w := newWorker(t)
	const slowCount = 50
	for i := range slowCount {
		w.add("slow-"+strconv.Itoa(i), 10*time.Second)
	}
	for range slowCount {
		w.next()
	}
	w.quiet = w.add("healthy", 50*time.Millisecond)
	for round := range 10 {
		if got := w.next(); got != w.quiet {
			t.Fatalf("in round %d a healthy ensemble waits for %s", round, got)
		}
		for range 5 {
			w.next()
		}
		w.queue.Add(w.quiet)
	}
}

func TestSlowEnsembleIsNotStarved(t *testing.T) {
	t.Parallel()
	w := newWorker(t)
	slow := w.add("slow", 4*time.Second)
	w.next()
	for i := range 20 {
		w.add("quick-"+strconv.Itoa(i), 900*time.Millisecond)
	}
	for range 3 {
		began := w.now
		for w.next() != slow {
			if waited := w.now.Sub(began); waited > 3*halfLife {
				t.Fatalf("the slow ensemble is still queued after %v", waited)
			}
		}
		if waited := w.now.Sub(began); waited < halfLife {
			t.Errorf("the slow ensemble overtook faster ones after only %v", waited)
		}
	}
}

func TestReconcileCostDecays(t *testing.T) {
	t.Parallel()
	w := newWorker(t)
	slow := w.add("slow", 10*time.Second)
	w.next()
	if got := w.queue.priority(slow); got != -4 {
		t.Errorf("priority after a 10 s reconcile = %d, want -4", got)
	}
	w.costs[slow] = 0
	w.next()
	if got := w.queue.priority(slow); got != -4 {
		t.Errorf("priority after a further short reconcile = %d, want -4", got)
	}
	w.now = w.now.Add(5 * halfLife)
	w.next()
	if got := w.queue.priority(slow); got != 0 || len(w.queue.took) > 1 {
		t.Errorf("priority after decay = %d, want 0; costs: %v", got, w.queue.took)
	}
}
