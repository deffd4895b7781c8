package inspect

import (
	"fmt"
	"strings"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/internal/plugin/cli"
)

// writeComparison says when the operator last found the members' trees equal.
func writeComparison(s cli.Streams, w *strings.Builder, e *v1alpha1.ZooKeeperEnsemble) {
	if equal := e.Status.Comparison.LastEqualTime; !equal.IsZero() {
		fmt.Fprintf(w, "\nThe members' data was last found equal %s ago.\n", s.Age(equal))
	}
}
