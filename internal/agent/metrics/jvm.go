package metrics

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"os"
	"path"
	"path/filepath"
	"strconv"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/zkensemble/zookeeper-operator/internal/agentapi"
)

func jvmDesc(name, help string, labels ...string) *prometheus.Desc {
	return prometheus.NewDesc("zookeeper_jvm_"+name, help, labels, nil)
}

var (
	heapUsedDesc = jvmDesc("heap_used_bytes", "Used heap, including garbage. Long-lived znodes are in the old generation.", "generation")
	heapMaxDesc  = jvmDesc("heap_max_bytes", "Maximum size of a generation. With G1, each can use the whole heap.", "generation")
	garbageDesc  = jvmDesc("gc_duration_seconds", "Time spent in garbage collection.")
	pauseDesc    = jvmDesc("pause_duration_seconds", "Time in stop-the-world pauses, for garbage collection or other reasons.")
	threadsDesc  = jvmDesc("threads", "Threads of the server.")

	jvmDescs = []*prometheus.Desc{heapUsedDesc, heapMaxDesc, garbageDesc, pauseDesc, threadsDesc}
)

// collectJVM exports the counters that HotSpot keeps in a file for jstat. Reading them costs the server nothing, and
// works while it hangs. A JVM without that file has no metrics.
func (c collector) collectJVM(ch chan<- prometheus.Metric) {
	if c.PID == nil {
		return
	}
	counters := countersOf(c.PID())
	ticks := counters["sun.os.hrt.frequency"]
	if ticks <= 0 {
		return // it is still starting, or keeps no file
	}
	for i, name := range []string{"young", "old"} {
		generation := fmt.Sprint("sun.gc.generation.", i)
		if most, ok := counters[generation+".maxCapacity"]; ok {
			ch <- prometheus.MustNewConstMetric(heapMaxDesc, prometheus.GaugeValue, most, name)
			ch <- prometheus.MustNewConstMetric(heapUsedDesc, prometheus.GaugeValue, counters.sum(generation+".space.*.used"), name)
		}
	}
	ch <- prometheus.MustNewConstSummary(garbageDesc, uint64(counters.sum("sun.gc.collector.*.invocations")), counters.sum("sun.gc.collector.*.time")/ticks, nil)
	ch <- prometheus.MustNewConstSummary(pauseDesc, uint64(counters["sun.rt.safepoints"]), counters["sun.rt.safepointTime"]/ticks, nil)
	ch <- prometheus.MustNewConstMetric(threadsDesc, prometheus.GaugeValue, counters["java.threads.live"])
}

// countersOf returns the counters of a process, or nil.
func countersOf(pid int) counters {
	files, _ := filepath.Glob(filepath.Join(agentapi.TempDir, "hsperfdata_*", strconv.Itoa(pid))) // the pattern is well formed
	if len(files) == 0 {
		return nil
	}
	content, _ := os.ReadFile(files[0]) // empty if the server has just ended
	return readCounters(content)
}

// counters are a JVM's performance counters, by name.
type counters map[string]float64

// sum adds up those whose names match a pattern.
func (c counters) sum(pattern string) (sum float64) {
	for name, value := range c {
		if matches, _ := path.Match(pattern, name); matches { // the patterns are well formed
			sum += value
		}
	}
	return sum
}

// The file has a header and a chain of entries, in native byte order.
type (
	countersHead struct {
		Magic          [4]byte
		_, Major       byte
		_              [18]byte
		First, Entries uint32
	}
	counterHead struct {
		Length, Name, Elements uint32 // Name and Value count from the start of the entry
		Type                   byte
		_                      [3]byte
		Value                  uint32
	}
)

// readCounters returns the counters up to the first incomplete entry, because the JVM writes concurrently.
func readCounters(content []byte) counters {
	var head countersHead
	if _, err := binary.Decode(content, binary.NativeEndian, &head); err != nil || string(head.Magic[:]) != "\xca\xfe\xc0\xc0" || head.Major != 2 {
		return nil
	}
	all, rest := counters{}, from(content, head.First)
	for range head.Entries {
		var entry counterHead
		size, err := binary.Decode(rest, binary.NativeEndian, &entry)
		if err != nil || int(entry.Length) < size || int(entry.Length) > len(rest) {
			break
		}
		var value int64
		name, _, _ := bytes.Cut(from(rest[:entry.Length], entry.Name), []byte{0})
		if _, err := binary.Decode(from(rest[:entry.Length], entry.Value), binary.NativeEndian, &value); err == nil && entry.Type == 'J' && entry.Elements == 0 {
			all[string(name)] = float64(value)
		}
		rest = rest[entry.Length:]
	}
	return all
}

// from returns the content after an offset, or nothing if the offset is out of range.
func from(content []byte, offset uint32) []byte { return content[min(int(offset), len(content)):] }
