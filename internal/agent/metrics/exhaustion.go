package metrics

const (
	// fullHeap is the share of the heap that stays in use while it is exhausted. A server that refuses to grow its data is below it.
	fullHeap = 0.93
	// The heap is exhausted once full collections take exhaustedFrom of the time, and until they take less than exhaustedUntil.
	exhaustedFrom, exhaustedUntil = 0.6, 0.3
	// averagedSamples makes that take about 10 s at least.
	averagedSamples = 40
	// minCollections excludes one long collection, during which the counters show the heap as it was before.
	minCollections = 3
)

// exhaustion detects a JVM that spends most of its time in full collections which free almost nothing.
// G1 and Serial throw no OutOfMemoryError for that.
type exhaustion struct {
	share     float64 // the moving average of the samples that fell into a full collection
	first     float64 // the number of full collections before these
	exhausted bool
}

func (e *exhaustion) sample(c counters) {
	collections := c["sun.gc.collector.1.invocations"]
	capacity := c.sum("sun.gc.generation.[01].space.0.capacity") // without the survivor spaces, which cannot all be filled
	if c.sum("sun.gc.generation.[01].space.*.used") < fullHeap*capacity {
		*e = exhaustion{first: collections}
		return
	}
	e.share -= e.share / averagedSamples
	if c.inFullCollection() {
		e.share += 1.0 / averagedSamples
	}
	begins := e.share >= exhaustedFrom && collections-e.first >= minCollections
	e.exhausted = begins || (e.exhausted && e.share >= exhaustedUntil)
}

func (c counters) inFullCollection() bool {
	return c["sun.gc.collector.1.lastEntryTime"] > c["sun.gc.collector.1.lastExitTime"]
}
