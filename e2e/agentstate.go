package e2e

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"time"

	"k8s.io/client-go/tools/portforward"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
)

// agentStateTimeout bounds one request, for example to a Pod on a node that is off.
const agentStateTimeout = 15 * time.Second

// agentState returns the /state of a member's agent. It uses port forwarding, because
// an enforced NetworkPolicy blocks the API server's Pod proxy.
func (c *Cluster) agentState(ctx context.Context, namespace, pod string) ([]byte, error) {
	ctx, cancel := context.WithTimeout(ctx, agentStateTimeout)
	defer cancel()
	port, err := c.forwardPort(ctx, namespace, pod, v1alpha1.AgentPort)
	if err != nil {
		return nil, fmt.Errorf("forward the agent port of %s: %w", pod, err)
	}
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, fmt.Sprintf("http://127.0.0.1:%d/state", port), nil)
	if err != nil {
		return nil, err
	}
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return nil, fmt.Errorf("get the state of %s: %w", pod, err)
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		return nil, fmt.Errorf("get the state of %s: %s", pod, response.Status)
	}
	return io.ReadAll(response.Body)
}

// forwardPort returns a loopback port that leads to a Pod's port until ctx ends.
func (c *Cluster) forwardPort(ctx context.Context, namespace, pod string, port int32) (uint16, error) {
	url := c.Kube.CoreV1().RESTClient().Post().Resource("pods").Namespace(namespace).Name(pod).SubResource("portforward").URL()
	dialer, err := portforward.NewSPDYOverWebsocketDialerForStreaming(url, c.Config)
	if err != nil {
		return 0, err
	}
	ready, ended := make(chan struct{}), make(chan error, 1)
	forwarder, err := portforward.NewOnAddressesForStreamingWithContext(ctx, dialer,
		[]string{"127.0.0.1"}, []string{fmt.Sprintf(":%d", port)}, ready, nil, nil)
	if err != nil {
		return 0, err
	}
	go func() { ended <- forwarder.ForwardPorts() }()
	select {
	case <-ready:
	case err := <-ended:
		return 0, err
	case <-ctx.Done():
		return 0, context.Cause(ctx)
	}
	ports, err := forwarder.GetPorts()
	if err != nil {
		return 0, err
	}
	return ports[0].Local, nil
}
