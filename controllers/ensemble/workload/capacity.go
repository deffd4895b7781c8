package workload

import (
	"fmt"
	"slices"
	"strings"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/internal/agentapi"
)

// What a znode takes at least beside its path and its data. A restore that is refused in a disaster
// is worse than one that fails, so nothing is added for growth, requests or the garbage collector.
const (
	inSnapshot = 76  // two lengths, the key of its ACL and its stat
	inHeap     = 200 // 3.7.2 and 3.9.5 take 267 bytes or more for one without data, with compressed pointers
)

// Capacity is what the members of an ensemble have for a tree beside their data.
type Capacity struct {
	// Config is that of the ensemble.
	Config *Config
	// Serves says that clients are served, or may be in a moment. Otherwise there is no service to lose, and only the
	// first member has to take the tree.
	Serves bool
	// Free is what the agents tell, by the names of their Pods. A member that tells nothing lacks nothing.
	Free map[string]*agentapi.Free
}

// Lack says why a state certainly does not fit and what a person can do, or "".
func (c Capacity) Lack(size v1alpha1.RestoreSize) string {
	lacks := []string{c.Config.Limits().Lack(size.TTLNodes, size.LargestRecordBytes), c.lackOfHeap(size), c.lackOfDisk(size)}
	return strings.Join(slices.DeleteFunc(lacks, func(lack string) bool { return lack == "" }), "; and ")
}

// lackOfHeap goes by the specification, since all members of a new life start with it.
func (c Capacity) lackOfHeap(size v1alpha1.RestoreSize) string {
	e, needed := c.Config.ensemble, size.TreeBytes+inHeap*size.Nodes
	const lack = "the tree takes at least %d MiB of heap, and the %s have %d MiB: raise %s, or the memory in %s, to well above that"
	switch voters, observers := heapMiB(e), heapMiB(forObservers(e)); {
	case needed > voters*mebi:
		return fmt.Sprintf(lack, inMiB(needed), "voters", voters, "spec.jvm.heapMiB", "spec.pod.resources")
	case needed > observers*mebi && c.Serves && e.Spec.Observers.Replicas > 0:
		return fmt.Sprintf(lack, inMiB(needed), "observers", observers, "spec.observers.heapMiB", "spec.observers.resources")
	default:
		return ""
	}
}

// lackOfDisk counts one snapshot of the tree for each member, and the files of the backup as well for the
// first. The preallocation of a log takes no blocks.
func (c Capacity) lackOfDisk(size v1alpha1.RestoreSize) string {
	e, snapshot := c.Config.ensemble, size.TreeBytes+inSnapshot*size.Nodes
	if method, _ := c.Config.Properties.Get("snapshot.compression.method"); method != "" {
		snapshot = 0 // nobody knows how small it gets
	}
	first := agentapi.Free{Data: snapshot + size.SnapshotBytes, Log: size.LogBytes}
	if e.Spec.Storage.Log == nil {
		first = agentapi.Free{Data: first.Data + first.Log}
	}
	short := c.shortVolumes(PodName(e.Name, 0), first)
	for _, pod := range c.joiners() {
		short = append(short, c.shortVolumes(pod, agentapi.Free{Data: snapshot})...)
	}
	if len(short) == 0 {
		return ""
	}
	return "the previous data stays on the volumes, and " + Some(short) +
		": raise the size in spec.storage, or delete version-2.before-* of earlier restores there"
}

// joiners are the Pods that have to copy the tree from the first one.
func (c Capacity) joiners() (pods []string) {
	if !c.Serves {
		return nil
	}
	e := c.Config.ensemble
	for ordinal := int32(1); ordinal < e.Spec.Replicas; ordinal++ {
		pods = append(pods, PodName(e.Name, ordinal))
	}
	for ordinal := range e.Spec.Observers.Replicas {
		pods = append(pods, ObserverPodName(e.Name, ordinal))
	}
	return pods
}

func (c Capacity) shortVolumes(pod string, needed agentapi.Free) (short []string) {
	free := c.Free[pod]
	if free == nil {
		return nil
	}
	const lack = "%s needs at least %d MiB on its %s volume and has %d MiB free"
	if free.Data < needed.Data {
		short = append(short, fmt.Sprintf(lack, pod, inMiB(needed.Data), "data", roughly(free.Data/mebi)))
	}
	if free.Log < needed.Log {
		short = append(short, fmt.Sprintf(lack, pod, inMiB(needed.Log), "log", roughly(free.Log/mebi)))
	}
	return short
}

func inMiB(bytes int64) int64 { return (bytes + mebi - 1) / mebi }

// roughly keeps two digits of a number that changes with every write, so that a status seldom does.
func roughly(n int64) int64 {
	if n < 100 {
		return n
	}
	return roughly(n/10) * 10
}

// Some lists the first three of some texts, so that what follows them still fits into a line of the status.
func Some(texts []string) string {
	const most = 3
	if len(texts) <= most {
		return strings.Join(texts, ", ")
	}
	return fmt.Sprintf("%s (and %d more)", strings.Join(texts[:most], ", "), len(texts)-most)
}
