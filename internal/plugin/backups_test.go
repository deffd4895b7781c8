package plugin

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/internal/archive/contract"
)

// onePod forwards every Pod to the same address.
type onePod struct {
	podAccess
	addr string
}

func (p onePod) portForward(context.Context, client.ObjectKey, int32) (string, error) {
	return p.addr, nil
}

func TestBackups(t *testing.T) {
	d := newFixture(t)
	e := d.createEnsemble("zk")
	expectError := func(message string) {
		t.Helper()
		if got := d.run("", "backups zk"); got.code != exitFailed || !strings.Contains(got.err, message) {
			t.Errorf("exit status %d: %s, want %s", got.code, got.err, message)
		}
	}
	expectError("has no spec.backup")
	e.Spec.Backup = &v1alpha1.Backup{Store: v1alpha1.Store{Claim: &v1alpha1.ClaimStore{Name: "nfs"}}}
	d.must(d.Update(t.Context(), e))
	expectError("no archiver of default/zk runs")

	pod := &corev1.Pod{
		ObjectMeta: metav1.ObjectMeta{
			Namespace: "default", Name: "zk-archiver-x", Labels: map[string]string{v1alpha1.LabelArchiveOf: "zk", v1alpha1.LabelComponent: v1alpha1.ComponentArchiver},
		},
		Spec: corev1.PodSpec{Containers: []corev1.Container{{Name: "run", Image: "operator"}}},
	}
	d.must(d.Create(t.Context(), pod))
	pod.Status.Phase = corev1.PodRunning
	d.must(d.Status().Update(t.Context(), pod))
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		fmt.Fprint(w, `{"listed": true, "problem": {"message": "the bucket is full"}, "bases": [
			{"name": "now", "bytes": 2048, "zxid": "0x200000001", "time": "2026-12-22T12:00:00Z", "untilZxid": "0x200000009", "untilTime": "2026-12-22T13:00:00Z"},
			{"name": "zk-1", "bytes": 1024, "zxid": "0x100000001", "time": "2026-12-22T06:00:00Z", "untilZxid": "0x100000005", "untilTime": "2026-12-22T07:00:00Z"}]}`)
	}))
	defer server.Close()
	d.pods = onePod{addr: server.Listener.Addr().String()}
	const want = `BASE  SIZE     FROM                               UNTIL
zk-1  1.0 KiB  2026-12-22T06:00:00Z  0x100000001  2026-12-22T07:00:00Z  0x100000005
now   2.0 KiB  2026-12-22T12:00:00Z  0x200000001  2026-12-22T13:00:00Z  0x200000009
`
	if got := d.run("", "backups zk"); got.out != want || got.code != exitFindings || got.err != "! the bucket is full\n" {
		t.Errorf("exit status %d: %s\n%s", got.code, got.err, got.out)
	}
}

func TestWriteBackups_Recipients(t *testing.T) {
	t.Parallel()
	var out strings.Builder
	err := streams{out: &out}.writeBackups(&contract.State{Listed: true, Bases: []contract.Base{
		{Name: "zk-2", Zxid: "0x3", UntilZxid: "0x4", Recipients: "1c2d3e4f"}, {Name: "zk-1", Zxid: "0x1", UntilZxid: "0x2"},
	}})
	const want = `BASE  SIZE     FROM                       UNTIL                      RECIPIENTS
zk-1  0.0 KiB  0001-01-01T00:00:00Z  0x1  0001-01-01T00:00:00Z  0x2  none
zk-2  0.0 KiB  0001-01-01T00:00:00Z  0x3  0001-01-01T00:00:00Z  0x4  1c2d3e4f
`
	if err != nil || out.String() != want {
		t.Errorf("%v:\n%s", err, &out)
	}
}
