package operator

import (
	"fmt"
	"os"
	"runtime/debug"
	"strconv"
)

// limitMemory has garbage collected well before the container's limit ends the process. The chart tells that
// limit in MEMORY_LIMIT. Go gets two thirds of it: it counts neither the program's own pages nor the kernel's,
// and goes beyond its limit in a burst. A GOMEMLIMIT has the last word.
func limitMemory() error {
	text := os.Getenv("MEMORY_LIMIT")
	if text == "" || os.Getenv("GOMEMLIMIT") != "" {
		return nil
	}
	limit, err := strconv.ParseInt(text, 10, 64)
	if err != nil || limit <= 0 {
		return fmt.Errorf("MEMORY_LIMIT is %q: it must be the container's limit in bytes", text)
	}
	debug.SetMemoryLimit(limit / 3 * 2)
	return nil
}
