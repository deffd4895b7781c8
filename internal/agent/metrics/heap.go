package metrics

import (
	"context"
	"sync"
	"time"
)

// Heap estimates the live data in a JVM's old generation. Its usage alone says little, because
// garbage stays there until the generation is collected. It is safe for concurrent use.
type Heap struct {
	mu          sync.Mutex
	live, limit float64

	cycles  float64 // collections of the old generation
	low     float64 // the lowest usage since the estimate was last raised
	samples int     // since then

	exhaustion exhaustion
}

const (
	heapInterval = 250 * time.Millisecond
	// minSamples keeps one sample, taken at any point between two collections, from counting as the lowest usage.
	minSamples = 3
)

// Follow samples the JVM until the context ends.
func (h *Heap) Follow(ctx context.Context, pid int) {
	ticker := time.NewTicker(heapInterval)
	defer ticker.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-ticker.C:
			h.sample(countersOf(pid))
		}
	}
}

// Estimate returns the live data and the capacity of the old generation, in bytes. With G1 that is the whole
// heap. With Serial and Parallel it is two thirds of it, beyond which every collection is a full one.
func (h *Heap) Estimate() (live, limit int64) {
	h.mu.Lock()
	defer h.mu.Unlock()
	return int64(h.live), int64(h.limit)
}

// Exhausted reports whether the JVM does little else than collect a nearly full heap.
func (h *Heap) Exhausted() bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.exhaustion.exhausted
}

func (h *Heap) sample(c counters) {
	used, ok := c["sun.gc.generation.1.space.0.used"]
	if !ok {
		return
	}
	// Collector 0 is the young one, and 1 the full one. Collector 2 pauses twice in each concurrent cycle of G1.
	cycles := c["sun.gc.collector.1.invocations"] + float64(int64(c["sun.gc.collector.2.invocations"])/2)
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.exhaustion.sample(c); c.inFullCollection() {
		return // the counters are from before the collection
	}
	h.limit = c["sun.gc.generation.1.maxCapacity"]
	h.live, h.low, h.samples = min(h.live, used), min(h.low, used), h.samples+1
	switch {
	case cycles == h.cycles:
		return
	case c["sun.gc.collector.1.lastExitTime"] > c["sun.gc.collector.0.lastEntryTime"]: // nothing was promoted since a full collection
		h.live = used
	case h.samples >= minSamples:
		h.live = h.low
	default:
		return
	}
	h.cycles, h.low, h.samples = cycles, used, 0
}

// Collections returns the time that a JVM has spent in completed garbage collections, and whether one is running.
func Collections(pid int) (total time.Duration, running bool) {
	c := countersOf(pid)
	for _, collector := range []string{"sun.gc.collector.0.", "sun.gc.collector.1."} {
		running = running || c[collector+"lastEntryTime"] > c[collector+"lastExitTime"]
	}
	return time.Duration(c.sum("sun.gc.collector.*.time") / max(c["sun.os.hrt.frequency"], 1) * float64(time.Second)), running
}
