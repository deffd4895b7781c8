package loopback

import (
	"context"
	"fmt"
	"time"

	"github.com/zkensemble/zookeeper-operator/e2e/fourletter"
	"github.com/zkensemble/zookeeper-operator/internal/testing/poll"
)

// States are the servers' responses to mntr, by ID.
type States = fourletter.States[int64]

// pollInterval is short compared with what is measured, and cheap for the servers.
const pollInterval = 50 * time.Millisecond

// Await polls all servers until want accepts their states.
func (e *Ensemble) Await(ctx context.Context, limit time.Duration, want func(States) bool) (all States, err error) {
	addrs := map[int64]string{}
	for _, s := range e.Servers {
		addrs[s.ID] = s.ClientAddr()
	}
	err = poll.Until(ctx, pollInterval, limit, func(ctx context.Context) error {
		if all = fourletter.AskAll(ctx, addrs); !want(all) {
			return fmt.Errorf("the servers report %+v", all)
		}
		return nil
	})
	return all, err
}
