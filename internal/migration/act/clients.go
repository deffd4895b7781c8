package act

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/zkensemble/zookeeper-operator/internal/migration/plan/traffic"
	"github.com/zkensemble/zookeeper-operator/internal/migration/state"
	"github.com/zkensemble/zookeeper-operator/internal/zookeeper/zkclient/fourletter"
	"github.com/zkensemble/zookeeper-operator/zkconfig"
)

// probeDuration is how long the connections of probes may keep a server from being seen without clients.
const probeDuration = 15 * time.Second

// checkClients fails if deleting the source's Pods would leave clients without a server.
func (x *Executor) checkClients(ctx context.Context, snap *state.Snapshot) error {
	if len(snap.Target.ReadyMembers()) < zkconfig.Majority(int(snap.Target.Ensemble.Spec.Replicas)) { // the status is stale if the operator is down
		return fmt.Errorf("most members are not ready; see %s", snap.Kubectl("zk", "why", snap.Name))
	}
	if len(snap.Aliases) > 0 {
		if err := x.awaitNames(ctx, snap, aliasAddresses(snap)); err != nil || !traffic.LeadsToSource(snap) {
			return err
		}
	}
	if snap.DisconnectClients {
		return nil
	}
	if err := x.awaitIdle(ctx, snap); err != nil {
		return fmt.Errorf("%w. Clients that know only the source's addresses would reach no server. Keep its host names with the operator's "+
			"chart value hostAliases.enabled=true, change the clients to %s, or add --disconnect-clients", err, snap.NewAddress())
	}
	return nil
}

// awaitIdle fails unless the source's servers have no clients. Without replay protection, a server can fail every
// synchronization after the cutover. Its clients then use another server, so it is ignored if one serves.
func (x *Executor) awaitIdle(ctx context.Context, snap *state.Snapshot) error {
	var notServing []error
	for i := range snap.Source.Pods {
		idle := func() error { return x.Cluster.CheckIdle(ctx, snap, &snap.Source.Pods[i]) }
		if err := x.await(ctx, probeDuration, idle); errors.Is(err, fourletter.ErrNotServing) {
			notServing = append(notServing, err)
		} else if err != nil {
			return err
		}
	}
	if len(notServing) > 0 && len(notServing) >= len(snap.UsablePods()) {
		return notServing[0]
	}
	return nil
}
