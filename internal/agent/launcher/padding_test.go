package launcher

import (
	"os/exec"
	"strings"
	"testing"

	"github.com/zkensemble/zookeeper-operator/internal/testing/zkserver"
)

func TestPreallocationDoesNotCorruptALargeRecord(t *testing.T) {
	classPath := compileTests(t)
	for _, release := range zkserver.AllReleases {
		plain := "plain: zxid 3"
		if strings.HasPrefix(release, "3.9.") {
			plain = "plain: CRC check failed"
		}
		output, err := exec.CommandContext(t.Context(), "java", "-XX:TieredStopAtLevel=1",
			"-cp", classPath+":"+zkserver.Jars(t, release)+"/*", "dev.zkensemble.launcher.LogPadding", t.TempDir()).CombinedOutput()
		for _, want := range []string{plain, "protected: zxid 3"} {
			if !strings.Contains(string(output), want) {
				t.Errorf("%s: want %s: %v\n%s", release, want, err, output)
			}
		}
	}
}
