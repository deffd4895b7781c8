package probe

import (
	"context"
	"errors"
	"os"
	"syscall"
	"time"

	"github.com/zkensemble/zookeeper-operator/internal/agentapi"
)

// Progress is the result of the agent's own requests to the server.
type Progress interface {
	Report() agentapi.Progress
	// Ready reports whether the server last responded that it serves, and why it must get no clients nevertheless.
	Ready() (serving bool, err error)
}

// slowTimeout replaces the probes' timeouts for a server that makes progress. It is short because an
// overloaded server also takes the agent's CPU.
const slowTimeout = 500 * time.Millisecond

// progresses reports whether the server completes its work, so that a timeout only means that it is slow.
func (m *Member) progresses() (bool, error) {
	if m.Progress == nil {
		return false, nil
	}
	serving, err := m.Progress.Ready()
	return serving && err == nil, err
}

// unlessSlow runs a check, and ignores its timeout while the server makes progress.
func (m *Member) unlessSlow(check func() error) error {
	if progresses, _ := m.progresses(); !progresses {
		return check()
	}
	result := make(chan error, 1)
	go func() { result <- check() }()
	select {
	case err := <-result:
		if !isTimeout(err) {
			return err
		}
	case <-time.After(slowTimeout):
	}
	return nil
}

func isTimeout(err error) bool {
	return errors.Is(err, context.DeadlineExceeded) || errors.Is(err, os.ErrDeadlineExceeded) || errors.Is(err, syscall.ETIMEDOUT)
}

// State returns the current state. If the volumes of a stalled server do not respond, it has what they last said.
func (m *Member) State() (state agentapi.State) {
	var progress agentapi.Progress
	if m.Progress != nil {
		progress = m.Progress.Report()
	}
	if began := m.lookBegan.Load(); progress.Stall.Reason == "" || began == nil || time.Since(*began) < time.Second {
		state = m.looked.Get()
	} else if last := m.lastLook.Load(); last != nil && last.Phase == agentapi.Running {
		state = *last
	} else {
		state = m.told()
	}
	state.Progress = progress
	return state
}
