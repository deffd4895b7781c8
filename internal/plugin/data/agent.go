package data

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/workload"
	"github.com/zkensemble/zookeeper-operator/internal/agentapi"
	"github.com/zkensemble/zookeeper-operator/internal/plugin/kube"
)

// errAgentUnreachable means that no agent responded on the backup port.
var errAgentUnreachable = errors.New("no response from its agent")

// errAgentTooOld means that an agent does not know a request.
var errAgentTooOld = errors.New("its agent is older than this command")

func superuserPassword(ctx context.Context, c *kube.Cluster, e *v1alpha1.ZooKeeperEnsemble) (string, error) {
	secret := &corev1.Secret{}
	if err := c.Get(ctx, client.ObjectKey{Namespace: e.Namespace, Name: workload.SuperuserName(e.Name)}, secret); err != nil {
		return "", fmt.Errorf("read the superuser password: %w", err)
	}
	return string(secret.Data[workload.SuperuserPasswordKey]), nil
}

// backupRequest is an [agentRequest] for a backup.
func backupRequest(
	ctx context.Context, c *kube.Cluster, e *v1alpha1.ZooKeeperEnsemble, pod, method string, query url.Values, body io.Reader,
) (*http.Response, error) {
	return agentRequest(ctx, c, e, pod, method, agentapi.BackupPath+"?"+query.Encode(), body)
}

// agentRequest sends a request to a member's backup port as the superuser. Any status but 200 is an error.
func agentRequest(ctx context.Context, c *kube.Cluster, e *v1alpha1.ZooKeeperEnsemble, pod, method, target string, body io.Reader) (*http.Response, error) {
	password, err := superuserPassword(ctx, c, e)
	if err != nil {
		return nil, err
	}
	addr, err := c.Pods.PortForward(ctx, client.ObjectKey{Namespace: e.Namespace, Name: pod}, agentapi.BackupPort)
	if err != nil {
		return nil, fmt.Errorf("%s: %w: %w", pod, errAgentUnreachable, err)
	}
	request, err := http.NewRequestWithContext(ctx, method, "http://"+addr+target, body)
	if err != nil {
		return nil, err
	}
	request.SetBasicAuth(agentapi.Superuser, password)
	response, err := kube.HTTPClient.Do(request)
	if errors.Is(err, errUnreadable) {
		return nil, err // the local file is at fault, not the member
	}
	if err != nil {
		return nil, fmt.Errorf("%s: %w, which may be older than this command; to update the agents, run kubectl zk restart %s: %w", pod, errAgentUnreachable, e.Name, err)
	}
	if response.StatusCode == http.StatusOK {
		return response, nil
	}
	defer response.Body.Close()
	if response.StatusCode == http.StatusNotFound {
		return nil, fmt.Errorf("%s: %w", pod, errAgentTooOld)
	}
	message, err := io.ReadAll(io.LimitReader(response.Body, 4<<10))
	return nil, errors.Join(fmt.Errorf("%s: %s", pod, agentapi.Plain(string(message))), err)
}
