package charts

import (
	"os"
	"testing"

	"github.com/zkensemble/zookeeper-operator/internal/testing/apiserver"
	"github.com/zkensemble/zookeeper-operator/internal/testing/prereq"
)

// server is a real API server: it knows best what it accepts.
var server apiserver.Shared

func TestMain(m *testing.M) {
	os.Exit(server.Run(m))
}

// helm returns the path of the helm command.
func helm(t *testing.T) string {
	t.Helper()
	return prereq.Tool(t, "helm")
}
