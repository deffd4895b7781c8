package agent

import (
	"context"
	"time"

	"github.com/zkensemble/zookeeper-operator/internal/agent/probe"
	"github.com/zkensemble/zookeeper-operator/internal/agentapi"
)

// logLoading logs how long the server took to load its data, or that it took too long.
func logLoading(ctx context.Context, probed *probe.Member) {
	started := time.Now()
	overdue := time.AfterFunc(agentapi.LoadAllowance, func() {
		logf("the server has not loaded its data within %v: the liveness probe fails from now on", agentapi.LoadAllowance)
	})
	defer overdue.Stop()
	if probed.AwaitAnswer(ctx) == nil {
		logf("the server has loaded its data after %v", time.Since(started).Round(time.Second))
	}
}
