package launcher

import (
	"errors"
	"fmt"
	"os/exec"
	"strings"
	"testing"

	"github.com/zkensemble/zookeeper-operator/internal/testing/zkserver"
)

func TestRealHeapMatchesTheEstimateOfTheData(t *testing.T) {
	zkserver.SkipUnlessEnabled(t)
	classPath := compileTests(t)
	for _, c := range []struct {
		release, flags string
		tolerance      int // in percent
	}{
		{zkserver.Newest, "-XX:+UseG1GC", 8},
		{zkserver.Releases[0], "-XX:+UseSerialGC -XX:MarkSweepDeadRatio=0", 8},
		{zkserver.Newest, "-XX:+UseG1GC -XX:-UseCompressedOops -XX:-CompactStrings", 12}, // a very large heap, and the strings of Java 8
	} {
		t.Run(c.flags, func(t *testing.T) {
			args := append(strings.Fields(c.flags), "-Xmx256m", "-XX:TieredStopAtLevel=1", "-Dzookeeper.extendedTypesEnabled=true",
				"-cp", classPath+":"+zkserver.Jars(t, c.release)+"/*", "dev.zkensemble.launcher.DataEstimate")
			output, err := exec.CommandContext(t.Context(), "java", args...).Output()
			t.Logf("estimates in percent of the live heap:\n%s", output)
			if exit, failed := errors.AsType[*exec.ExitError](err); failed {
				t.Fatalf("%s", exit.Stderr)
			}
			for line := range strings.SplitSeq(strings.TrimSpace(string(output)), "\n") {
				var shape, subtree string
				var percent int
				if _, err := fmt.Sscan(line, &shape, &percent, &subtree); err != nil || max(percent-100, 100-percent) > c.tolerance || subtree != "/leak" {
					t.Errorf("got %q, want /leak and an estimate within %d%%", line, c.tolerance)
				}
			}
		})
	}
}
