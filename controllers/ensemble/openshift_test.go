package ensemble

import (
	"errors"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/workload"
	"github.com/zkensemble/zookeeper-operator/controllers/kube"
)

// discovering answers every discovery with one error, or with success.
type discovering struct {
	client.Client
	err error
}

func (d discovering) RESTMapper() meta.RESTMapper { return answeringMapper{err: d.err} }

type answeringMapper struct {
	meta.RESTMapper
	err error
}

func (m answeringMapper) RESTMapping(schema.GroupKind, ...string) (*meta.RESTMapping, error) {
	return &meta.RESTMapping{}, m.err
}

func TestOnlyANewEnsembleOnOpenShiftGetsPlatformIDs(t *testing.T) {
	t.Parallel()
	errDown := errors.New("the server is currently unable to handle the request")
	for name, c := range map[string]struct {
		discovery error
		change    func(*observed)
		want      bool
		wantErr   error
	}{
		"on OpenShift":        {nil, func(*observed) {}, true, nil},
		"elsewhere":           {&meta.NoKindMatchError{}, func(*observed) {}, false, nil},
		"discovery fails":     {errDown, func(*observed) {}, false, errDown},
		"an existing one":     {nil, func(s *observed) { s.statefulSet = &appsv1.StatefulSet{} }, false, nil},
		"one that has formed": {nil, func(s *observed) { s.formation = &corev1.ConfigMap{} }, false, nil},
		"without constraints": {nil, func(s *observed) { s.ensemble.Namespace = "default" }, false, nil},
		"with its own user": {nil, func(s *observed) {
			s.ensemble.Spec.Pod.SecurityContext = &corev1.PodSecurityContext{RunAsUser: new(int64(1000))}
		}, false, nil},
	} {
		seen := &observed{ensemble: &v1alpha1.ZooKeeperEnsemble{}}
		seen.ensemble.Namespace = "shop"
		c.change(seen)
		r := &observerT{observeMemory: &observeMemory{}, Client: &kube.Client{Client: discovering{err: c.discovery}}}
		if err := r.observeOpenShift(t.Context(), seen); !errors.Is(err, c.wantErr) {
			t.Errorf("%s: got the error %v, want %v", name, err, c.wantErr)
		}
		seen.statefulSet, seen.formation = nil, nil
		if got := seen.defaults(workload.Input{}).Has(workload.DefaultPlatformIDs); got != c.want {
			t.Errorf("%s: platform IDs are %t", name, got)
		}
	}
}
