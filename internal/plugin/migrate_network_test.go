package plugin

import (
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
)

// expectSourceRuns checks that a refused migration has left the source as it was, and no trial Service.
func (m *migrationCluster) expectSourceRuns() {
	m.Helper()
	if set := new(appsv1.StatefulSet); !m.find("old", set) || *set.Spec.Replicas != 3 || m.find(trialService, &corev1.Service{}) {
		m.Errorf("the source was changed, or the trial Service remains: %+v", set)
	}
}

// The spec migrate-live blocks real traffic.
func TestMigrate_RefusesACutoverOverBlockedPorts(t *testing.T) {
	for name, c := range map[string]struct{ pod, port, result string }{
		"to the members' election port": {"old-1", ":3888", "refused"},
		"to the members' quorum port":   {"old-2", ":2888", "timeout"},
		"to the source":                 {"zk-0", ":3888", "timeout"},
	} {
		t.Run(name, func(t *testing.T) {
			m := newMigrationCluster(t)
			m.dial = func(pod, target string) string {
				if pod == c.pod && strings.HasSuffix(target, c.port) {
					return c.result
				}
				return ""
			}
			m.migrate(runFlags+"--yes", exitFindings, c.pod+" cannot connect to ")
			m.expectSourceRuns()
			m.migrate(runFlags+"--yes --skip-network-check", exitOK, "is complete")
		})
	}
}

func TestMigrate_TriesAnAliasFirst(t *testing.T) {
	for _, path := range []string{"", "--offline"} {
		t.Run("path"+path, func(t *testing.T) {
			m := newMigrationCluster(t)
			m.ignoresSlices = true
			m.migrate(runFlags+"--yes "+path, exitFindings, "does not read EndpointSlices")
			m.expectSourceRuns()
			m.ignoresSlices = false
			m.migrate(runFlags+"--yes "+path, exitOK, "is complete")
		})
	}
}
