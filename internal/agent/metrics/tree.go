package metrics

import (
	"github.com/prometheus/client_golang/prometheus"

	"github.com/zkensemble/zookeeper-operator/internal/agentapi"
)

var (
	childListDesc = serverDesc("largest_child_list_bytes", "Size of the largest list of children in a response. Absent without the launcher.")
	maxBufferDesc = serverDesc("max_buffer_bytes", "The server's jute.maxbuffer. Absent without the launcher.")
	sequenceDesc  = serverDesc("sequence_usage_ratio", "Highest sequence counter of any znode. It overflows at 1. Absent without the launcher.")
	watchHeapDesc = serverDesc("watch_bytes", "Estimate of the heap that watches use. Absent without the launcher.")

	treeDescs = []*prometheus.Desc{childListDesc, maxBufferDesc, sequenceDesc, watchHeapDesc}
)

// collectTree omits the paths, because clients choose them and anyone may scrape a member.
func collectTree(tree *agentapi.TreeUsage, tell func(*prometheus.Desc, float64, ...string)) {
	if tree == nil || tree.Znodes == 0 {
		return
	}
	tell(childListDesc, float64(tree.ChildList.Value))
	tell(maxBufferDesc, float64(tree.MaxBuffer))
	tell(sequenceDesc, float64(tree.Counter.Value)/agentapi.MaxCounter)
	tell(watchHeapDesc, float64(tree.WatchBytes))
}
