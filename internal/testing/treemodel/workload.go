// Package treemodel runs a seeded workload against ZooKeeper, keeps a model of the acknowledged
// writes, and compares a server's tree with that model.
//
// The model is computed from the requests alone. Every request is conditional, so it can be
// repeated after a connection loss until it has taken effect exactly once.
package treemodel

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"sync"
	"sync/atomic"
	"time"
)

// Workload is a set of running clients and the model of their writes.
type Workload struct {
	options      Options
	model        model
	clients      []*client
	acknowledged atomic.Int64
	repeated     atomic.Int64

	cancel  context.CancelFunc
	stopped <-chan struct{}
	running sync.WaitGroup

	pauseMutex sync.Mutex
	pauses     int
}

// Start waits for the servers, fills the tree and starts the clients. They write until the context
// ends or Stop is called.
func Start(ctx context.Context, options Options) (*Workload, error) {
	options, err := options.withDefaults()
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithCancel(ctx)
	w := &Workload{options: options, model: model{znodes: map[string]*znode{}}, cancel: cancel, stopped: ctx.Done()}
	for id := range options.Clients {
		if err := w.addClient(ctx, id); err != nil {
			w.Stop()
			return nil, fmt.Errorf("start client %d of the workload: %w", id, err)
		}
	}
	for _, c := range w.clients {
		w.running.Go(func() { c.run(ctx) })
	}
	return w, nil
}

func (w *Workload) addClient(ctx context.Context, id int) error {
	// Connect may close the session when its context ends, so ctx cancels only the call itself.
	session, endSession := context.WithCancel(context.WithoutCancel(ctx))
	detach := context.AfterFunc(ctx, endSession)
	conn, done, err := w.options.Connect(session, w.options.Servers...)
	detach()
	if err != nil {
		endSession()
		return err
	}
	c := &client{
		workload: w, conn: conn, id: id, root: fmt.Sprintf("%s/%d", w.options.Root, id),
		random: rand.New(rand.NewPCG(w.options.Seed, uint64(id))), //nolint:gosec // The sequence must be repeatable.
		busy:   make(chan struct{}, 1), exited: make(chan struct{}), sessionEnded: map[int64]time.Time{},
	}
	w.running.Go(func() {
		<-ctx.Done()
		// The library's CreateTTL and CreateContainer have a data race if their response arrives after Close.
		select {
		case <-c.exited:
		case <-time.After(5 * time.Second): // only Close ends a request that gets no response
		}
		done()
		endSession()
	})
	w.clients = append(w.clients, c)
	for _, r := range c.fill() {
		if err := c.commit(ctx, r); err != nil {
			return err
		}
	}
	return nil
}

// Acknowledged returns the number of write requests that have taken effect.
func (w *Workload) Acknowledged() int64 { return w.acknowledged.Load() }

// Repeated returns the number of requests whose first attempt had an unknown outcome.
func (w *Workload) Repeated() int64 { return w.repeated.Load() }

// Pause returns when no request is in progress, which can need a quorum. The sessions stay open.
// Calls may be nested: the clients continue after the last Resume.
func (w *Workload) Pause(ctx context.Context) error {
	w.pauseMutex.Lock()
	defer w.pauseMutex.Unlock()
	if w.pauses > 0 {
		w.pauses++
		return nil
	}
	for i, c := range w.clients {
		select {
		case c.busy <- struct{}{}:
		case <-ctx.Done():
			release(w.clients[:i])
			return fmt.Errorf("a request of client %d has no response: %w", i, ctx.Err())
		case <-w.stopped:
		}
		if w.isStopped() {
			return errors.New("the workload was stopped without Pause, so the outcome of its last requests is unknown")
		}
	}
	w.pauses++
	return nil
}

// Resume ends one successful Pause.
func (w *Workload) Resume() {
	w.pauseMutex.Lock()
	defer w.pauseMutex.Unlock()
	if w.pauses--; w.pauses == 0 {
		release(w.clients)
	}
}

func release(clients []*client) {
	for _, c := range clients {
		<-c.busy
	}
}

// Stop closes the sessions. To use Check afterwards, call Pause first.
func (w *Workload) Stop() {
	w.cancel()
	w.running.Wait()
}

func (w *Workload) isStopped() bool {
	select {
	case <-w.stopped:
		return true
	default:
		return false
	}
}
