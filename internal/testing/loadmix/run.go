package loadmix

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"
)

const (
	// WaitLimit is the longest that a bystander may wait for a response.
	WaitLimit = 20 * time.Second
	// mixLimit is several times what a mix takes on a busy machine.
	mixLimit    = 4 * time.Minute
	pollPeriod  = 100 * time.Millisecond
	setupWindow = 200
	childName   = 20

	watchedRoot   = "/watched"
	valueRoot     = watchedRoot + "/values"
	listedRoot    = "/listed"
	fillRoot      = "/fill"
	bystanderPath = "/bystander"
)

var (
	// ErrSlow marks a failure that a busy machine can cause too.
	ErrSlow = errors.New("the server is too slow")
	// ErrWrongTree marks a member that contradicts the acknowledged writes.
	ErrWrongTree = errors.New("the tree differs from the acknowledged writes")
)

// Ensemble is running servers without data.
type Ensemble struct {
	// Addrs are the client addresses of at least two members, with the leader's first.
	Addrs []string
	// TLS is nil for plaintext.
	TLS *tls.Config
	// Heap is the size of each server's heap in bytes.
	Heap int
}

// Result is what a mix has measured, even if it failed.
type Result struct {
	// Err is the first failure.
	Err error
	// FillPercent is that of the mix, or less if the ensemble refused a part.
	FillPercent int
	// Refused is the number of writes that a full ensemble or session has refused.
	Refused int
	// LongestWait is that of a bystander, which sends small reads and writes to each member during the load.
	LongestWait time.Duration
	// Took includes the creation of the tree and the checks.
	Took time.Duration
}

// run is the state of a running mix.
type run struct {
	Ensemble
	mix         Mix
	model       *model
	fail        context.CancelCauseFunc
	began       time.Time // the load
	setupEvents int       // before the watches were set
	filled      int       // percent

	mutex       sync.Mutex
	longestWait time.Duration
}

// Run creates the mix's tree, runs its clients, and checks each member's tree. If the context ends, its cause is the failure.
func (m Mix) Run(ctx context.Context, e Ensemble) Result {
	start := time.Now()
	ctx, cancel := context.WithTimeoutCause(ctx, mixLimit, fmt.Errorf("%w: the mix did not end in %v", ErrSlow, mixLimit))
	defer cancel()
	ctx, fail := context.WithCancelCause(ctx)
	defer fail(nil)
	r := &run{Ensemble: e, mix: m, model: &model{heap: e.Heap, znodes: map[string]counters{}}, fail: fail, filled: m.FillPercent}
	err := r.run(ctx)
	r.model.mutex.Lock()
	defer r.model.mutex.Unlock()
	return Result{cmp.Or(context.Cause(ctx), err), r.filled, r.model.refused, r.longestWait, time.Since(start)}
}

func (r *run) run(ctx context.Context) error {
	groups, err := r.prepare(ctx)
	if err != nil {
		return fmt.Errorf("before the load: %w", err)
	}
	var loads, bystanders sync.WaitGroup
	var loaded atomic.Bool
	r.began = time.Now()
	for member := range r.Addrs {
		r.start(&bystanders, func() error { return r.bystand(ctx, member, &loaded) })
	}
	for _, c := range groups {
		r.start(&loads, func() error { return c.load(ctx) })
	}
	loads.Wait()
	for _, c := range groups {
		r.start(&loads, c.check)
	}
	loads.Wait()
	loaded.Store(true)
	bystanders.Wait()
	for member := range r.Addrs {
		s, err := r.open(ctx, member)
		if err == nil {
			err = r.model.compare(s)
		}
		if err != nil {
			return fmt.Errorf("%s after the load: %w", r.Addrs[member], err)
		}
	}
	return nil
}

// start runs a task whose error ends the mix.
func (r *run) start(tasks *sync.WaitGroup, task func() error) {
	tasks.Go(func() {
		if err := task(); err != nil {
			r.fail(err)
		}
	})
}

func (r *run) open(ctx context.Context, member int) (*session, error) {
	return dial(ctx, r.Addrs[member], r.TLS, sessionTimeout, setupWindow)
}

func valuePath(n int) string { return fmt.Sprint(valueRoot, "/", n) }

// prepare creates the tree, and connects the clients.
func (r *run) prepare(ctx context.Context) (groups []*clients, err error) {
	roots := append(make([]string, 0, 5+len(r.mix.groups)), watchedRoot, valueRoot, listedRoot, fillRoot, bystanderPath)
	for i, g := range r.mix.groups {
		groups = append(groups, &clients{run: r, group: g, root: fmt.Sprint(watchedRoot, "/", i)})
		roots = append(roots, groups[i].root)
	}
	err = cmp.Or(
		r.createAll(ctx, len(roots), 1, func(n int) change { return create(roots[n], 0, 0) }),
		r.createAll(ctx, r.mix.values, 1, func(n int) change { return create(valuePath(n), r.mix.valueBytes, 0) }),
		r.createAll(ctx, r.mix.children, 500, func(n int) change { return create(fmt.Sprintf("%s/%0*d", listedRoot, childName, n), 0, 0) }),
	)
	if err == nil {
		err = r.fill(ctx)
	}
	_, r.setupEvents = r.model.snapshot()
	for _, c := range groups {
		if err == nil {
			err = c.connect(ctx)
		}
	}
	return groups, err
}

// createAll sends count changes through a session of its own, with perRequest in each request.
func (r *run) createAll(ctx context.Context, count, perRequest int, each func(n int) change) error {
	s, err := dial(ctx, r.Addrs[0], r.TLS, sessionTimeout, 8) // plain ZooKeeper does not limit large requests
	if err != nil {
		return err
	}
	defer s.end(errEnded)
	for n := 0; n < count && err == nil; n += perRequest {
		err = r.model.write(s, batch(n, min(perRequest, count-n), each), 0, nil)
	}
	return cmp.Or(err, s.sync())
}

// fill grows the tree as a leaking application does, until it has its size or the ensemble refuses.
func (r *run) fill(ctx context.Context) error {
	each := func(n int) change { return create(fmt.Sprint(fillRoot, "/", n), r.mix.fillBytes, 0) }
	s, err := dial(ctx, r.Addrs[0], r.TLS, sessionTimeout, 8)
	if err != nil {
		return err
	}
	defer s.end(errEnded)
	var refused atomic.Bool
	cost := each(0).heap
	for n := 0; n*cost < r.Heap/100*r.mix.FillPercent && !refused.Load() && err == nil; n++ {
		err = r.model.write(s, each(n), 0, func(acknowledged bool) { refused.CompareAndSwap(false, !acknowledged) })
	}
	if err = cmp.Or(err, s.sync()); refused.Load() {
		znodes, _ := r.model.snapshot()
		r.filled = znodes[fillRoot].Children * cost / (r.Heap / 100)
	}
	return err
}

// bystand sends small requests to a member. It loses its connection if the member exits or leaves the quorum.
func (r *run) bystand(ctx context.Context, member int, done *atomic.Bool) error {
	var s *session
	err := r.timed(func() (err error) { s, err = r.open(ctx, member); return err })
	for err == nil && !done.Load() {
		s.wait(pollPeriod)
		err = r.timed(func() error {
			if err := r.model.write(s, rewrite(bystanderPath, 0), 0, nil); err != nil {
				return err
			}
			return s.call(read(opGetData, bystanderPath, false), succeeds)
		})
	}
	if err != nil {
		return fmt.Errorf("a bystander on %s: %w", r.Addrs[member], err)
	}
	return nil
}

func (r *run) timed(call func() error) error {
	start := time.Now()
	limit := time.AfterFunc(WaitLimit, func() { r.fail(fmt.Errorf("%w: a bystander waited for %v", ErrSlow, WaitLimit)) })
	defer limit.Stop()
	err := call()
	r.mutex.Lock()
	defer r.mutex.Unlock()
	r.longestWait = max(r.longestWait, time.Since(start))
	return err
}
