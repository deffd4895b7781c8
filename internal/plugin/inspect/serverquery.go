package inspect

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/workload"
	"github.com/zkensemble/zookeeper-operator/internal/agentapi"
	"github.com/zkensemble/zookeeper-operator/internal/plugin/kube"
	"github.com/zkensemble/zookeeper-operator/internal/zkclient/fourletter"
)

const maxQueryResultBytes = 32 << 20

// serverQuerier sends diagnostic queries to the members of an ensemble, as the superuser.
type serverQuerier struct {
	cluster  *kube.Cluster
	ensemble *v1alpha1.ZooKeeperEnsemble
	password string
}

func newServerQuerier(ctx context.Context, c *kube.Cluster, name string) (*serverQuerier, error) {
	e, err := c.GetEnsembleWithMembers(ctx, name)
	if err != nil {
		return nil, err
	}
	var secret corev1.Secret
	if err := c.Get(ctx, client.ObjectKey{Namespace: e.Namespace, Name: workload.SuperuserName(e.Name)}, &secret); err != nil {
		return nil, fmt.Errorf("read the superuser password: %w", err)
	}
	return &serverQuerier{c, e, string(secret.Data[workload.SuperuserPasswordKey])}, nil
}

func (q *serverQuerier) pods() []string {
	pods := make([]string, len(q.ensemble.Status.Members))
	for i := range pods {
		pods[i] = q.ensemble.Status.Members[i].Pod
	}
	return pods
}

// podsByMode asks the servers, because the status can be stale. Members that do not serve have the mode "".
func (q *serverQuerier) podsByMode(ctx context.Context) (map[string][]string, error) {
	pods := map[string][]string{}
	var failures error
	for _, r := range kube.QueryMembers(ctx, q.cluster, q.ensemble, v1alpha1.ClientPort, fourletter.Srvr) {
		pods[r.Value.Mode] = append(pods[r.Value.Mode], r.Pod)
		if r.Err != nil {
			failures = errors.Join(failures, fmt.Errorf("%s: %w", r.Pod, r.Err))
		}
	}
	if len(pods["leader"]) == 0 {
		return nil, errors.Join(fmt.Errorf("no leader responds; see kubectl zk why %s", q.ensemble.Name), failures)
	}
	return pods, nil
}

func (q *serverQuerier) query(ctx context.Context, pod string, query agentapi.Query) (result agentapi.QueryResult, err error) {
	ctx, cancel := context.WithTimeout(ctx, query.Timeout()+kube.QueryTimeout)
	defer cancel()
	body, err := json.Marshal(query)
	if err != nil {
		return result, err
	}
	addr, err := q.cluster.Pods.PortForward(ctx, client.ObjectKey{Namespace: q.ensemble.Namespace, Name: pod}, agentapi.BackupPort)
	if err != nil {
		return result, err
	}
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, "http://"+addr+agentapi.QueryPath, bytes.NewReader(body))
	if err != nil {
		return result, err
	}
	request.SetBasicAuth(agentapi.Superuser, q.password)
	update := "to update the agents, run kubectl zk restart " + q.ensemble.Name
	response, err := kube.HTTPClient.Do(request)
	if err != nil {
		return result, fmt.Errorf("no response from its agent, which may be older than this command; %s: %w", update, err)
	}
	defer response.Body.Close()
	text, err := io.ReadAll(io.LimitReader(response.Body, maxQueryResultBytes))
	switch code := response.StatusCode; {
	case code == http.StatusNotFound || code == http.StatusConflict: // an older agent rejects all paths with 409 during a backup
		return result, errors.New("its agent is older than this command; upgrade the operator if needed, and then, " + update)
	case code != http.StatusOK:
		return result, errors.New(agentapi.Plain(string(text)))
	case err != nil || json.Unmarshal(text, &result) != nil:
		return result, errors.New("the response is incomplete: the server exited or is stuck, or the connection was lost")
	case result.Error != "":
		return result, errors.New(agentapi.Plain(result.Error))
	}
	return result, nil
}
