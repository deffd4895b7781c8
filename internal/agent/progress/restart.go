package progress

import (
	"crypto/hmac"
	"encoding/json"
	"net/http"
	"os"
	"path/filepath"
	"time"

	"github.com/zkensemble/zookeeper-operator/internal/agentapi"
)

// RestartHandler handles [agentapi.RestartPath]. digest returns the superuser's digest.
func (m *Monitor) RestartHandler(digest func() string) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		switch nonce, key := m.Report().Stall.Nonce, digest(); {
		case nonce == "":
			http.Error(w, "the server needs no restart now", http.StatusConflict)
		case key == "" || !hmac.Equal([]byte(r.PathValue("signature")), []byte(agentapi.RestartSignature(key, nonce))):
			http.Error(w, "the signature does not match this stall and the superuser digest", http.StatusForbidden)
		default:
			m.restart.Store(&nonce)
			w.WriteHeader(http.StatusNoContent)
		}
	}
}

const (
	firstDelay = 30 * time.Second
	maxDelay   = 30 * time.Minute
	// recoveredAfter is the time of progress that shows that a restart has helped.
	recoveredAfter = time.Minute
)

// backoff delays repeated restarts in one Pod. If its file is lost, the kubelet's back-off remains.
type backoff struct {
	Delay time.Duration `json:"delay"`
	Until time.Time     `json:"until"`

	path        string
	lastProblem time.Time
}

func loadBackoff(stateDir string) backoff {
	b := backoff{path: filepath.Join(stateDir, "restart-backoff"), lastProblem: time.Now()}
	if content, err := os.ReadFile(b.path); err == nil {
		_ = json.Unmarshal(content, &b)
	}
	return b
}

func (b *backoff) observe(healthy bool, now time.Time) {
	if !healthy {
		b.lastProblem = now
	} else if b.Delay > 0 && now.Sub(b.lastProblem) >= recoveredAfter {
		b.Delay, b.Until = 0, time.Time{}
		_ = os.Remove(b.path)
	}
}

func (b *backoff) record(now time.Time) {
	b.Delay = min(max(2*b.Delay, firstDelay), maxDelay)
	b.Until = now.Add(b.Delay)
	if content, err := json.Marshal(b); err == nil {
		_ = os.WriteFile(b.path, content, 0o600)
	}
}
