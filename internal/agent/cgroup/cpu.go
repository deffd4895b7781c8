package cgroup

import (
	"io/fs"
	"path"
)

// CPU counts the scheduling periods of a cgroup, and those in which it reached its limit.
type CPU struct{ Periods, Throttled int64 }

// ReadCPU is zero without a CPU limit. root is the root directory.
func ReadCPU(root fs.FS) CPU {
	v1, v2 := ownPaths(read(root, "proc/self/cgroup"))
	for _, dir := range []string{path.Join("cpu", v1), "cpu", v2, ""} {
		if stat := read(root, path.Join("sys/fs/cgroup", dir, "cpu.stat")); stat != "" {
			return CPU{Periods: field(stat, "nr_periods"), Throttled: field(stat, "nr_throttled")}
		}
	}
	return CPU{}
}
