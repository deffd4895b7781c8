package zkclienttest

import (
	"encoding/json"
	"net/http"
	"net/netip"

	"github.com/zkensemble/zookeeper-operator/internal/agentapi"
)

// SetClients sets the addresses that the agent of a running member reports as connected, until it is started again.
func (e *Ensemble) SetClients(id int64, addresses ...netip.Addr) {
	e.mu.Lock()
	defer e.mu.Unlock()
	m := e.running(id)
	m.clients, m.hidesClients = addresses, false
}

// HideClients makes the agent of a running member fail to report its clients, until [Ensemble.SetClients].
func (e *Ensemble) HideClients(id int64) {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.running(id).hidesClients = true
}

func (m *fakeMember) serveClients(w http.ResponseWriter) {
	m.ensemble.mu.Lock()
	addresses, hidden, state := m.clients, m.hidesClients, m.state
	m.ensemble.mu.Unlock()
	if hidden || state == nil {
		http.Error(w, "no socket table", http.StatusInternalServerError)
		return
	}
	_ = json.NewEncoder(w).Encode(agentapi.ClientsReport{PodUID: state.PodUID, Addresses: addresses})
}
