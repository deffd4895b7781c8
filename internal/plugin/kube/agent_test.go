package kube

import (
	"context"
	"errors"
	"slices"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/internal/agentapi"
)

// closedPorts records the ports that it refuses to forward.
type closedPorts struct {
	PodAccess
	tried []int32
}

func (p *closedPorts) PortForward(_ context.Context, _ client.ObjectKey, port int32) (string, error) {
	p.tried = append(p.tried, port)
	return "", errors.New("connection refused")
}

func TestOnlyThePodDecidesWhereTheSuperuserConnects(t *testing.T) {
	for want, env := range map[int32][]corev1.EnvVar{v1alpha1.ClientPort: nil, v1alpha1.TunnelPort: {{Name: agentapi.EnvTunnel}}} {
		member, ports := sourcePod("zk-0"), &closedPorts{}
		member.Spec.Containers = []corev1.Container{{Env: env}}
		c := &Cluster{Client: fake.NewClientBuilder().WithObjects(member).Build(), Pods: ports}
		if _, err := c.DialSuperuser(t.Context(), client.ObjectKeyFromObject(member), "secret"); err == nil || !slices.Equal(ports.tried, []int32{want}) {
			t.Errorf("tried the ports %v, want only %d: %v", ports.tried, want, err)
		}
	}
}
