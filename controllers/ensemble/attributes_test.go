package ensemble

import (
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/utils/ptr"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/internal/observe"
)

func TestClaimsGetTheirAttributesOneAtATime(t *testing.T) {
	t.Parallel()
	h := newSteppedHarness(t)
	class := func(name string) func(*v1alpha1.ZooKeeperEnsemble) {
		return func(e *v1alpha1.ZooKeeperEnsemble) { e.Spec.Storage.Data.VolumeAttributesClassName = name }
	}
	e := h.ensemble(3, class("misspelled"))
	expect := func(awaited string, want ...string) {
		t.Helper()
		h.awaitSettled(e)
		got := make([]string, len(want))
		for _, pvc := range h.claims() {
			c, _ := observe.ParsePVC(e, &pvc)
			got[c.Ordinal] = ptr.Deref(pvc.Spec.VolumeAttributesClassName, "")
		}
		warnings := strings.Join(e.Status.Warnings, "\n")
		if !slices.Equal(got, want) || !strings.Contains(warnings, awaited) || awaited == "" && warnings != "" {
			t.Fatalf("the claims ask for %q, want %q; the status warns of %q, want %q", got, want, warnings, awaited)
		}
	}
	finish := func(name string) { // as the driver does
		pvc := &corev1.PersistentVolumeClaim{}
		h.get(name, pvc)
		pvc.Status.CurrentVolumeAttributesClassName = pvc.Spec.VolumeAttributesClassName
		if err := h.Status().Update(t.Context(), pvc); err != nil {
			t.Fatal(err)
		}
		h.caughtUp()
	}
	expect("data-zk-0", "misspelled", "", "")
	pods := h.pods()
	h.change(e, class("fast"))
	expect("data-zk-0", "fast", "", "")
	finish("data-zk-0")
	expect("data-zk-1", "fast", "fast", "")
	finish("data-zk-1")
	expect("data-zk-2", "fast", "fast", "fast")
	finish("data-zk-2")
	expect("", "fast", "fast", "fast")
	h.change(e, class(""))
	expect("", "fast", "fast", "fast")
	h.untouched(pods)
}
