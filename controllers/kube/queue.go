package kube

import (
	"maps"
	"math"
	"math/bits"
	"sync"
	"time"

	"k8s.io/client-go/util/workqueue"
	"sigs.k8s.io/controller-runtime/pkg/controller/priorityqueue"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
)

// fairQueue prioritizes the ensembles whose recent reconciles were fastest. Any number of slow ensembles share the remaining
// capacity, and no request waits while a worker is idle. The priority of the triggering event is ignored, because a tenant
// could generate events constantly. An operator restart resets all priorities.
type fairQueue struct {
	priorityqueue.PriorityQueue[reconcile.Request]
	now func() time.Time

	mu      sync.Mutex
	began   map[reconcile.Request]time.Time               // start times of running reconciles
	later   map[reconcile.Request][]priorityqueue.AddOpts // additions deferred until Done
	took    map[reconcile.Request]cost
	waiting map[reconcile.Request]int // queued requests with a reduced priority
}

// cost is the duration and end time of the longest recent reconcile.
type cost struct {
	seconds float64
	at      time.Time
}

// halfLife is the time in which a cost decays by half.
const halfLife = 5 * time.Minute

func (c cost) decayed(now time.Time) float64 {
	return c.seconds * math.Exp2(-now.Sub(c.at).Seconds()/halfLife.Seconds())
}

// NewFairQueue creates a work queue that prioritizes ensembles with fast reconciles.
func NewFairQueue(name string, limiter workqueue.TypedRateLimiter[reconcile.Request]) workqueue.TypedRateLimitingInterface[reconcile.Request] {
	return &fairQueue{
		PriorityQueue: priorityqueue.New(name, func(o *priorityqueue.Opts[reconcile.Request]) { o.RateLimiter = limiter }),
		now:           time.Now,
		began:         map[reconcile.Request]time.Time{},
		later:         map[reconcile.Request][]priorityqueue.AddOpts{},
		took:          map[reconcile.Request]cost{},
		waiting:       map[reconcile.Request]int{},
	}
}

// AddWithOpts adds requests with their ensemble's priority. For a running reconcile it defers that until the cost is known,
// because the underlying queue never lowers a priority.
func (q *fairQueue) AddWithOpts(o priorityqueue.AddOpts, requests ...reconcile.Request) {
	q.mu.Lock()
	defer q.mu.Unlock()
	for _, request := range requests {
		if _, running := q.began[request]; running {
			q.later[request] = append(q.later[request], o)
		} else {
			q.add(o, request, q.priority(request))
		}
	}
}

func (q *fairQueue) add(o priorityqueue.AddOpts, request reconcile.Request, priority int) {
	delete(q.waiting, request)
	if priority < 0 {
		q.waiting[request] = priority
	}
	o.Priority = &priority
	q.PriorityQueue.AddWithOpts(o, request)
}

// priority is 0 for a cost below one second, and drops by one for each doubling.
func (q *fairQueue) priority(request reconcile.Request) int {
	return -bits.Len(uint(q.took[request].decayed(q.now())))
}

// GetWithPriority waits for the next request.
func (q *fairQueue) GetWithPriority() (request reconcile.Request, priority int, shutdown bool) {
	request, priority, shutdown = q.PriorityQueue.GetWithPriority()
	if !shutdown {
		q.mu.Lock()
		defer q.mu.Unlock()
		delete(q.waiting, request)
		q.began[request] = q.now()
	}
	return request, priority, shutdown
}

// Done records the cost of a finished reconcile.
func (q *fairQueue) Done(request reconcile.Request) {
	q.mu.Lock()
	defer q.mu.Unlock()
	now := q.now()
	maps.DeleteFunc(q.took, func(_ reconcile.Request, c cost) bool { return c.decayed(now) < 1 })
	if is := (cost{now.Sub(q.began[request]).Seconds(), now}); is.seconds > q.took[request].decayed(now) {
		q.took[request] = is
	}
	q.age()
	q.PriorityQueue.Done(request)
	for _, o := range q.later[request] {
		q.add(o, request, q.priority(request))
	}
	delete(q.began, request)
	delete(q.later, request)
}

// age raises the priority of waiting requests to prevent starvation. It delays none, because the queue keeps the earlier due time.
func (q *fairQueue) age() {
	for request, was := range q.waiting {
		if now := q.priority(request); now > was {
			q.add(priorityqueue.AddOpts{After: halfLife}, request, now)
		}
	}
}

// Add adds a request.
func (q *fairQueue) Add(request reconcile.Request) {
	q.AddWithOpts(priorityqueue.AddOpts{}, request)
}

// AddAfter adds a request for later.
func (q *fairQueue) AddAfter(request reconcile.Request, after time.Duration) {
	q.AddWithOpts(priorityqueue.AddOpts{After: after}, request)
}

// AddRateLimited requeues a failed request.
func (q *fairQueue) AddRateLimited(request reconcile.Request) {
	q.AddWithOpts(priorityqueue.AddOpts{RateLimited: true}, request)
}
