package ensemble

import (
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/workload"
)

// awaitRequestLimit waits until the ensemble is Ready. Every member must accept requests of the
// size by then, and at no time may one accept what another cannot read.
func (h *harness) awaitRequestLimit(e *v1alpha1.ZooKeeperEnsemble, size int64) {
	h.Helper()
	var all []workload.BufferLimits
	h.eventually("it is Ready", func() bool {
		ready := h.reason(e, v1alpha1.ConditionReady, metav1.ConditionTrue) != ""
		all = nil
		for _, pod := range h.pods() {
			config := &corev1.ConfigMap{}
			h.get(workload.ConfigMapOfPod(pod), config)
			all = append(all, workload.BufferLimitsOf(&pod.Spec, config))
		}
		for _, writer := range all {
			for _, reader := range all {
				if writer.Request >= reader.Record {
					h.Fatalf("members with these limits run together: %+v", all)
				}
			}
		}
		return ready
	})
	for _, limits := range all {
		if limits.Request != size {
			h.Fatalf("it is Ready with the limits %+v", all)
		}
	}
	h.awaitSettled(e)
}

func TestAProfileRaisesTheRequestLimitOfAnExistingEnsembleSafely(t *testing.T) {
	t.Parallel()
	h := newSteppedHarness(t)
	e := h.withoutDefaults(3)
	h.change(e, func(e *v1alpha1.ZooKeeperEnsemble) { e.Spec.Profile = v1alpha1.ProfilePulsar })
	h.awaitRequestLimit(e, 10<<20)
	h.change(e, func(e *v1alpha1.ZooKeeperEnsemble) { e.Spec.Profile = "" })
	h.awaitRequestLimit(e, 1<<20-1)
}

func TestALargeRequestLimitIsRaisedAndLoweredSafely(t *testing.T) {
	t.Parallel()
	h := newSteppedHarness(t)
	e := h.settled(3)
	configure := func(config v1alpha1.Properties) {
		h.change(e, func(e *v1alpha1.ZooKeeperEnsemble) { e.Spec.Config = config })
	}
	refused := func(fix string) {
		t.Helper()
		before := h.pods()
		h.untilStalls(e, v1alpha1.ReasonInvalidSpec)
		if h.expectReplaced(before); !strings.Contains(h.dump(), fix) {
			t.Errorf("the status does not say %q\n%s", fix, h.dump())
		}
	}
	configure(v1alpha1.Properties{"jute.maxbuffer": "52428800"})
	h.awaitRequestLimit(e, 50<<20)

	configure(nil)
	refused("set jute.maxbuffer.extrasize to 52428800 or more")
	configure(v1alpha1.Properties{"jute.maxbuffer.extrasize": "52428800"})
	h.awaitRequestLimit(e, 1<<20-1)

	configure(nil)
	refused("zkensemble.dev/record-limit=17825791")
	h.change(e, func(e *v1alpha1.ZooKeeperEnsemble) {
		metav1.SetMetaDataAnnotation(&e.ObjectMeta, v1alpha1.AnnotationRecordLimit, "17825791")
	})
	h.awaitRequestLimit(e, 1<<20-1)
}
