package kube

import (
	"context"
	"fmt"
	"io"
	"net/http"

	"github.com/go-logr/logr"
	corev1 "k8s.io/api/core/v1"
	typedcorev1 "k8s.io/client-go/kubernetes/typed/core/v1"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/portforward"
	"k8s.io/client-go/transport/spdy"
	"k8s.io/streaming/pkg/httpstream"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// PodAccess reaches Pods through the API server, with the user's permissions.
type PodAccess interface {
	// PortForward forwards a local port to a Pod until ctx is cancelled, and returns the local address.
	PortForward(ctx context.Context, pod client.ObjectKey, port int32) (addr string, err error)
	// Logs opens the log of a container.
	Logs(ctx context.Context, pod client.ObjectKey, options *corev1.PodLogOptions) (io.ReadCloser, error)
}

type apiServer struct {
	config *rest.Config
	core   typedcorev1.CoreV1Interface
}

func newAPIServer(config *rest.Config) (apiServer, error) {
	config = rest.CopyConfig(config)
	config.Timeout = 0 // a followed log has no deadline
	core, err := typedcorev1.NewForConfig(config)
	return apiServer{config, core}, err
}

// Logs implements [PodAccess].
func (s apiServer) Logs(ctx context.Context, pod client.ObjectKey, options *corev1.PodLogOptions) (io.ReadCloser, error) {
	log, err := s.core.Pods(pod.Namespace).GetLogs(pod.Name, options).Stream(ctx)
	if err != nil {
		return nil, fmt.Errorf("open the log: %w", err)
	}
	return log, nil
}

// PortForward implements [PodAccess].
func (s apiServer) PortForward(ctx context.Context, pod client.ObjectKey, port int32) (string, error) {
	addr, err := s.forward(ctx, pod, port)
	if err != nil {
		return "", fmt.Errorf("forward port %d: %w", port, err)
	}
	return addr, nil
}

// forward starts to forward a local port, and returns its address once it is ready.
func (s apiServer) forward(ctx context.Context, pod client.ObjectKey, port int32) (string, error) {
	dialer, err := s.dialer(pod)
	if err != nil {
		return "", err
	}
	// The library logs connection errors, which the user of the connection already reports.
	ctx = logr.NewContext(ctx, logr.Discard())
	ready, ended := make(chan struct{}), make(chan error, 1)
	forwarder, err := portforward.NewOnAddressesForStreamingWithContext(ctx, dialer, []string{"127.0.0.1"}, []string{fmt.Sprintf(":%d", port)}, ready, nil, nil)
	if err != nil {
		return "", err
	}
	go func() { ended <- forwarder.ForwardPorts() }()
	select {
	case <-ready:
	case err := <-ended:
		return "", err
	case <-ctx.Done():
		return "", context.Cause(ctx)
	}
	ports, err := forwarder.GetPorts()
	if err != nil {
		return "", err
	}
	return fmt.Sprintf("127.0.0.1:%d", ports[0].Local), nil
}

// dialer uses WebSocket like kubectl, and falls back to SPDY if the API server or a proxy does not support
// it.
func (s apiServer) dialer(pod client.ObjectKey) (httpstream.Dialer, error) {
	url := s.core.RESTClient().Post().Resource("pods").Namespace(pod.Namespace).Name(pod.Name).SubResource("portforward").URL()
	webSocket, err := portforward.NewSPDYOverWebsocketDialerForStreaming(url, s.config)
	if err != nil {
		return nil, err
	}
	transport, upgrader, err := spdy.RoundTripperFor(s.config)
	if err != nil {
		return nil, err
	}
	fallback := spdy.NewDialerForStreaming(upgrader, &http.Client{Transport: transport}, http.MethodPost, url)
	return portforward.NewFallbackDialerForStreaming(webSocket, fallback, func(err error) bool {
		return httpstream.IsUpgradeFailure(err) || httpstream.IsHTTPSProxyError(err)
	}), nil
}
