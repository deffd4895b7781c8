package backup

import (
	"slices"
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
)

// Whichever write the API server refuses for good, BackedUp tells it in the server's words, and the
// write is made once it is allowed. Without spec.backup there is no such condition, and the pass fails.
func TestARefusedWriteIsToldAndMadeUpFor(t *testing.T) {
	t.Parallel()
	tested := func(h *harness) {
		h.start("zk-1")
		h.finish("")
		h.settle()
	}
	stored := func(h *harness) {
		h.start()
		h.store("zk-1")
	}
	replaced := func(h *harness) {
		tested(h)
		h.state.Bases = nil
		h.store("zk-2")
	}
	for _, c := range []struct {
		name, write string
		cause       func(*harness)
		reason      string
	}{
		{"the first archiver", "PATCH deployments", func(*harness) {}, v1alpha1.ReasonArchiverDown},
		{"its policy", "PATCH networkpolicies", func(*harness) {}, v1alpha1.ReasonArchiverDown},
		{"another archiver", "PATCH deployments", func(h *harness) {
			tested(h)
			h.change(func(s *v1alpha1.ZooKeeperEnsembleSpec) { s.Backup.Store.S3.Bucket = "other" })
		}, v1alpha1.ReasonArchiverDown},
		{"a backup", "POST zookeeperbackups", stored, v1alpha1.ReasonUnverified},
		{"its status", "PATCH zookeeperbackups", stored, v1alpha1.ReasonUnverified},
		{"its end", "DELETE zookeeperbackups", replaced, v1alpha1.ReasonUnverified},
		{"a test", "POST jobs", stored, v1alpha1.ReasonUnverified},
		{"the next test", "DELETE jobs", replaced, v1alpha1.ReasonUnverified},
		{"the archiver's end", "DELETE deployments", func(h *harness) {
			tested(h)
			h.change(func(s *v1alpha1.ZooKeeperEnsembleSpec) { s.Backup = nil })
		}, ""},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			h := newHarness(t)
			c.cause(h)
			h.refused = c.write
			var err error
			for range 3 { // the status of a backup is written in the second, and the grace ends in the third
				_, err = h.r.Reconcile(t.Context(), reconcile.Request{NamespacedName: client.ObjectKey{Namespace: h.namespace, Name: "zk"}})
				h.now = h.now.Add(grace)
			}
			if c.reason != "" {
				h.is(h.ensemble().Status.Conditions, v1alpha1.ConditionBackedUp, metav1.ConditionFalse, c.reason, policy)
			} else if err == nil || !strings.Contains(err.Error(), policy) {
				t.Errorf("the pass ends with %v", err)
			}
			h.refused = ""
			if writes := h.settle(); !slices.ContainsFunc(writes, func(w string) bool { return strings.HasPrefix(w, c.write) }) {
				t.Errorf("%s is not made up for: %v", c.write, writes)
			}
		})
	}
}
