package repair

import (
	"context"
	"time"

	"github.com/zkensemble/zookeeper-operator/internal/agentapi"
	"github.com/zkensemble/zookeeper-operator/zkfiles"
)

// Server is what [Guard.Watch] needs of the running server.
type Server struct {
	// AwaitLoaded returns nil when the server has loaded its data.
	AwaitLoaded func(context.Context) error
	// Committed returns the last applied transaction, and false unless the server is in a quorum.
	Committed func(context.Context) (zkfiles.Zxid, bool)
}

// Watch must be called before the server starts. It advances the watermark, and ends a repair when
// the server serves. The returned function must be called as soon as the server has ended.
func (g *Guard) Watch(ctx context.Context, server Server) (ended func(), err error) {
	r := &recorder{folders: g.folders(), mark: g.folders().readWatermark()}
	if r.mark.End != 0 {
		r.mark = watermark{Committed: r.mark.Committed}
		if err := r.writeWatermark(r.mark); err != nil {
			return nil, err
		}
	}
	g.setRunning(true)
	ctx, cancel := context.WithCancel(ctx)
	done := make(chan struct{})
	go func() {
		defer close(done)
		if server.AwaitLoaded(ctx) == nil {
			g.follow(ctx, r, func() (zkfiles.Zxid, bool) { return server.Committed(ctx) })
		}
	}()
	return func() {
		cancel()
		<-done
		g.setRunning(false)
		if err := r.recordEnd(); err != nil {
			g.Logf("record the end of the log: %v", err)
		}
	}, nil
}

// BindNote ties a note to the files as they are now. The server must have ended.
func (g *Guard) BindNote() { g.folders().currentNote() }

func (g *Guard) setRunning(running bool) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.running = running
}

func (g *Guard) follow(ctx context.Context, r *recorder, committed func() (zkfiles.Zxid, bool)) {
	ticker := time.NewTicker(pollInterval)
	defer ticker.Stop()
	var syncChecked, logged time.Time
	for {
		select {
		case <-ctx.Done():
			return
		case <-ticker.C:
		}
		err := r.poll(time.Now(), committed)
		if err == nil && time.Since(syncChecked) >= recordInterval {
			syncChecked, err = time.Now(), g.finishSync(committed)
		}
		if err != nil && time.Since(logged) >= time.Minute {
			logged = time.Now()
			g.Logf("record the server's progress: %v", err)
		}
	}
}

// finishSync ends a repair once the server serves.
func (g *Guard) finishSync(committed func() (zkfiles.Zxid, bool)) error {
	g.mu.Lock()
	syncing := g.phase == agentapi.RepairSyncing
	g.mu.Unlock()
	if !syncing {
		return nil
	}
	if _, serves := committed(); !serves {
		return nil
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	g.set("", "")
	g.Logf("the repair is complete")
	last, found := g.lastRepair()
	if !found {
		return nil
	}
	last.Served = true
	return writeJSON(g.historyPath(), last)
}
