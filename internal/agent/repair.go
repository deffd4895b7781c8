package agent

import (
	"context"
	"errors"
	"net/http"
	"time"

	"github.com/zkensemble/zookeeper-operator/internal/agent/prepare"
	"github.com/zkensemble/zookeeper-operator/internal/agent/probe"
	"github.com/zkensemble/zookeeper-operator/internal/agent/repair"
	"github.com/zkensemble/zookeeper-operator/internal/agentapi"
	"github.com/zkensemble/zookeeper-operator/internal/zookeeper/zkclient/fourletter"
	"github.com/zkensemble/zookeeper-operator/zkfiles"
)

// committedTimeout bounds the query for the server's last zxid.
const committedTimeout = 2 * time.Second

// withCommands adds the operator's signed commands to a handler.
func (a *Agent) withCommands(others http.Handler) http.Handler {
	mux := http.NewServeMux()
	mux.Handle("/", others)
	mux.Handle("POST "+agentapi.RepairPath, &a.repairs)
	mux.HandleFunc("POST "+agentapi.SkipShutdownDelayPath+"{signature}", a.skipShutdownDelay)
	mux.Handle("POST "+agentapi.RestartPath+"{signature}", a.progress.RestartHandler(a.superuserDigest))
	mux.Handle("POST "+agentapi.ChecksumsPath+"{signature}", a.launcher.ChecksumsHandler(a.superuserDigest))
	return mux
}

// prepareChecked prepares the volumes and checks the files on them.
func (a *Agent) prepareChecked(ctx context.Context) (prepare.Result, error) {
	for {
		result, err := a.prepareOnce(ctx)
		if err != nil {
			a.repairs.Suspend()
			return result, err
		}
		if err := a.repairs.Admit(result.ID); !errors.Is(err, repair.ErrMoved) {
			return result, err
		}
	}
}

// watchProgress records what the server commits; see [repair.Guard.Watch].
func (a *Agent) watchProgress(ctx context.Context, probed *probe.Member) (ended func(), err error) {
	return a.repairs.Watch(ctx, repair.Server{AwaitLoaded: probed.AwaitAnswer, Committed: a.committedZxid})
}

// committedZxid returns the last transaction that the server applied, and false unless it is in a
// quorum. A server that has just loaded its log, or is read-only, has applied uncommitted ones too.
func (a *Agent) committedZxid(ctx context.Context) (zkfiles.Zxid, bool) {
	ctx, cancel := context.WithTimeout(ctx, committedTimeout)
	defer cancel()
	status, err := fourletter.Srvr(ctx, a.clientAddr)
	return zkfiles.Zxid(status.Zxid), err == nil && status.Serving()
}
