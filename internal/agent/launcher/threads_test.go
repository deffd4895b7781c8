package launcher

import (
	"fmt"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/zkensemble/zookeeper-operator/internal/testing/zkserver"
)

func TestServerRejoinsWithEveryWriteAfterASlowThread(t *testing.T) {
	classPath := compileTests(t)
	for i, release := range zkserver.AllReleases {
		t.Run(release, func(t *testing.T) {
			args := []string{
				"-XX:TieredStopAtLevel=1", "-cp", classPath + ":" + zkserver.Jars(t, release) + "/*", "-Dzkensemble.launcher.reports=" + t.TempDir(),
				fmt.Sprint("-Dzkensemble.launcher.omitElectionSnapshot=", i < len(zkserver.Releases)), "dev.zkensemble.launcher.SlowThreads",
			}
			for _, m := range zkserver.NewEnsemble(t, release, 4, "tickTime=200\ninitLimit=150\nsyncLimit=150\nmaxSessionTimeout=600000\npreAllocSize=64\n") {
				config := "dataDir=" + m.Dir + "\n" + m.Config + strings.Replace(m.ServerList, "participant", "observer", 1)
				zkserver.WriteFiles(t, m.Dir, map[string]string{"myid": strconv.Itoa(m.ID), "zoo.cfg": config})
				args = append(args, filepath.Join(m.Dir, "zoo.cfg"))
			}
			output, err := exec.CommandContext(t.Context(), "java", args...).CombinedOutput()
			for _, fault := range []string{"commit-FOLLOWING", "commit-OBSERVING", "commit-LEADING", "exit-FOLLOWING", "exit-OBSERVING", "log-FOLLOWING"} {
				if want := fault + ": version 2, 2 logged"; !strings.Contains(string(output), want) {
					t.Fatalf("want %s: %v\n%s", want, err, output)
				}
			}
		})
	}
}
