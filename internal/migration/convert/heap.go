package convert

import (
	"fmt"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
)

// PravegaHeapMiB is the heap of Pravega's servers without -Xmx.
const PravegaHeapMiB = 1000

const (
	defaultMemoryMiB = 1024
	heapPercent      = 60
	// With less than this beside the heap, the operator warns that the server can be OOMKilled.
	leastHeadroomMiB, leastHeadroomPercent = 100, 15
	raisedHeadroomMiB                      = 256
)

// Heap is the maximum heap of a source's servers.
type Heap struct {
	MiB int32
	// Default is true if nobody chose the size, and it is not known to be in use.
	Default bool
}

// MemoryMiB returns the memory from which the operator derives a voter's heap, and whether the spec limits it.
func MemoryMiB(s *v1alpha1.ZooKeeperEnsembleSpec) (mib int64, limited bool) {
	if limit := s.Pod.Resources.Limits.Memory(); !limit.IsZero() {
		return limit.Value() >> 20, true
	}
	if request := s.Pod.Resources.Requests.Memory(); !request.IsZero() {
		return request.Value() >> 20, false
	}
	return defaultMemoryMiB, false
}

// HeapMiB returns the heap that the voters get.
func HeapMiB(s *v1alpha1.ZooKeeperEnsembleSpec) int32 {
	if s.JVM.HeapMiB > 0 {
		return s.JVM.HeapMiB
	}
	memory, _ := MemoryMiB(s)
	return int32(memory * heapPercent / 100)
}

// Fits reports whether the memory of a spec leaves enough beside the heap.
func (h Heap) Fits(s *v1alpha1.ZooKeeperEnsembleSpec) bool {
	memory, _ := MemoryMiB(s)
	return memory-int64(h.MiB) >= max(leastHeadroomMiB, memory*leastHeadroomPercent/100)
}

// ApplyTo sizes the heap of a spec that has the source's resources, and returns a note or "". convert, migrate and
// the Pravega adapter all use it.
//
// Members keep the heap, and get more memory if it does not fit. Only a default heap yields to a memory limit.
func (h Heap) ApplyTo(s *v1alpha1.ZooKeeperEnsembleSpec) string {
	_, limited := MemoryMiB(s)
	switch {
	case h.Default && HeapMiB(s) >= h.MiB:
		return ""
	case h.Fits(s):
		s.JVM.HeapMiB = h.MiB
		return ""
	case h.Default && limited:
		return fmt.Sprintf("The source's default heap of %d MiB does not fit the memory limit of %s, so members get %d MiB. For a larger heap, raise the limit.",
			h.MiB, s.Pod.Resources.Limits.Memory(), HeapMiB(s))
	}
	list, field := &s.Pod.Resources.Requests, "requests"
	if limited {
		list, field = &s.Pod.Resources.Limits, "limits"
	} else if *list == nil {
		*list = corev1.ResourceList{}
	}
	s.JVM.HeapMiB = h.MiB
	(*list)[corev1.ResourceMemory] = *resource.NewQuantity((int64(h.MiB)+max(int64(h.MiB)/2, raisedHeadroomMiB))<<20, resource.BinarySI)
	return fmt.Sprintf("spec.pod.resources.%s.memory is raised to %s, so that the heap of %d MiB fits.", field, list.Memory(), h.MiB)
}

// setHeap sets the heap size, and notes an earlier JVM flag that this overrides.
func (t *translation) setHeap(origin string, heap Heap) {
	if t.isFlag(t.heapOrigin) && t.heap.MiB != heap.MiB {
		t.omit(t.heapOrigin, origin+" overrides it.")
	}
	t.heap, t.heapOrigin = heap, origin
}

func (t *translation) translateHeap() {
	var note string
	if t.heapOrigin != "" && t.set(t.heapOrigin, func(s *spec) { note = t.heap.ApplyTo(s) }) && note != "" {
		t.note(t.heapOrigin, note)
	}
}
