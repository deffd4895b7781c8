package launcher

import (
	"fmt"

	"github.com/zkensemble/zookeeper-operator/zkfiles"
)

// OmitElectionSnapshot lets a new leader serve without writing a snapshot first. See docs/design/elections.md.
func (l *Launcher) OmitElectionSnapshot(omit bool) *Launcher {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.omitSnapshot = omit
	return l
}

// ElectedAt returns the server's last zxid before it became the leader of an epoch, or 0 if it has reported none.
func (l *Launcher) ElectedAt(epoch uint32) zkfiles.Zxid {
	l.mu.Lock()
	defer l.mu.Unlock()
	text, _ := l.report(electedReport)
	var led uint32
	var last zkfiles.Zxid
	if _, err := fmt.Sscanf(text, "%d %d", &led, &last); err != nil || led != epoch {
		return 0
	}
	return last
}
