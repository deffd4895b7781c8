package plugin

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/internal/migration/state"
)

// The source ran again after an interrupted copy, and the status does not show whether that copy has arrived.
func TestMigrate_DoesNotTakeAnEarlierCopyForTheCurrentOne(t *testing.T) {
	for _, arrived := range []bool{false, true} {
		t.Run(fmt.Sprint("arrived ", arrived), func(t *testing.T) {
			m := newMigrationCluster(t)
			m.killAt("scaled statefulset/old to 0", runFlags+"--yes --offline")
			m.patch("zk", &v1alpha1.ZooKeeperEnsemble{}, `{"metadata":{"annotations":{"`+state.AnnotationCopied+`":"earlier/1"}}}`)
			if !arrived {
				m.migrate(runFlags+"--yes", exitOK, "is complete")
				return
			}
			agent := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
				http.Error(w, "this member has data", http.StatusConflict)
			}))
			defer agent.Close()
			m.pods.backups[0] = agent.Listener.Addr().String()
			m.migrate(runFlags+"--yes", exitFailed, "this member has data")
			m.reconcile()
			m.migrate(runFlags+"--yes", exitFindings, "started or changed after the copy")
		})
	}
}
