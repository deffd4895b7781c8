package main

import (
	"context"
	"sync"
	"time"

	"github.com/zkensemble/zookeeper-operator/e2e/bench/load"
	"github.com/zkensemble/zookeeper-operator/e2e/fourletter"
)

// watchPace is how often every member is asked whether it leads.
const watchPace = 100 * time.Millisecond

// watcher records the leader of each epoch.
type watcher struct {
	mu      sync.Mutex
	leaders map[uint64]string
}

// watch polls each member separately until the context ends, so that an unresponsive one does not delay the others.
func (w *watcher) watch(ctx context.Context, addrs map[string]string) {
	var group sync.WaitGroup
	for name, addr := range addrs {
		group.Go(func() {
			for load.Pause(ctx, watchPace) == nil {
				answer, err := fourletter.Ask(ctx, fourletter.Timeout, addr, "srvr")
				if err == nil {
					w.note(name, answer)
				}
			}
		})
	}
	group.Wait()
}

func (w *watcher) note(name, answer string) {
	role, epoch, err := fourletter.ParseServer(answer)
	if err != nil || role != fourletter.Leading {
		return // it does not serve, or follows
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.leaders == nil {
		w.leaders = map[uint64]string{}
	}
	w.leaders[epoch] = name
}

// changes returns the number of observed leader changes, and of the epochs that they used.
// There are more epochs if an elected server never served.
func (w *watcher) changes() (seen, epochs int) {
	w.mu.Lock()
	defer w.mu.Unlock()
	var first, last uint64
	for epoch := range w.leaders {
		if first == 0 || epoch < first {
			first = epoch
		}
		last = max(last, epoch)
	}
	return max(len(w.leaders), 1) - 1, int(last - first)
}
