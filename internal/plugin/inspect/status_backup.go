package inspect

import (
	"fmt"
	"strings"
	"time"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/internal/plugin/cli"
)

// writeBackupStatus writes status.backup. Lines are not wrapped, so that commands can be copied.
func writeBackupStatus(s cli.Streams, w *strings.Builder, e *v1alpha1.ZooKeeperEnsemble) {
	status := &e.Status.Backup
	if start := status.RecoveryWindowStart; start != nil {
		end := "the last archived transaction"
		if status.RecoveryWindowEnd != nil {
			end = status.RecoveryWindowEnd.UTC().Format(time.RFC3339)
		}
		fmt.Fprintf(w, "\nUnbroken recovery window: %s to %s\n", start.UTC().Format(time.RFC3339), end)
	}
	target := cli.Target{Ensemble: e.Name, Namespace: e.Namespace, Flags: s.Target.Flags}
	for _, earlier := range status.EarlierArchives {
		fmt.Fprintf(w, "\n! %s\n", target.Qualify(earlier.Message))
	}
	if len(status.EarlierArchives) > 0 {
		keep := target.Kubectl("annotate", "zke", e.Name, v1alpha1.AnnotationIgnoreEarlierBackups+"=true", "--overwrite")
		fmt.Fprintln(w, "  To keep the current data, run:", keep)
	}
}
