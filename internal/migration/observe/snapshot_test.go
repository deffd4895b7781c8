package observe

import (
	"context"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/api/meta"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/zkensemble/zookeeper-operator/internal/migration/state"
)

type withoutCRD struct{ API }

func (withoutCRD) List(context.Context, client.ObjectList, ...client.ListOption) error {
	return &meta.NoKindMatchError{}
}

func TestTheInstallationCheckSelectsTheSameCluster(t *testing.T) {
	t.Parallel()
	c := &Cluster{API: withoutCRD{}}
	_, err := c.Snapshot(t.Context(), state.Request{Namespace: "shop", ClusterFlags: []string{"--context=prod"}})
	if want := "kubectl zk check install -n shop --context=prod"; err == nil || !strings.Contains(err.Error(), want) {
		t.Errorf("got %v, want %q", err, want)
	}
}
