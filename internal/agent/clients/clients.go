// Package clients reports who is connected to a member. It reads the socket tables of the Pod's network namespace,
// so it needs no four-letter word, and costs the server nothing.
package clients

import (
	"encoding/json"
	"errors"
	"io/fs"
	"net/http"
	"net/netip"
	"slices"
	"sync"

	"github.com/prometheus/procfs"

	"github.com/zkensemble/zookeeper-operator/internal/agentapi"
)

// The ports at which the proxies of service meshes accept inbound connections. The server may see only the proxy.
const istioSidecar, istioAmbient, linkerd = 15006, 15008, 4143

// Handler serves [agentapi.ClientsPath].
type Handler struct {
	PodUID string
	// Proc is the mount point of the proc file system.
	Proc string

	mu sync.Mutex // one copy of the tables at a time bounds the memory
}

// ServeHTTP writes an [agentapi.ClientsReport].
func (h *Handler) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if !h.mu.TryLock() {
		http.Error(w, "another request is in progress", http.StatusTooManyRequests)
		return
	}
	addresses, err := Connected(h.Proc)
	h.mu.Unlock()
	if err != nil {
		http.Error(w, err.Error(), http.StatusInternalServerError)
		return
	}
	requester, _ := netip.ParseAddrPort(r.RemoteAddr) // the zero value matches no client
	addresses = slices.DeleteFunc(addresses, func(a netip.Addr) bool { return a.IsLoopback() || a == requester.Addr().Unmap() })
	_ = json.NewEncoder(w).Encode(agentapi.ClientsReport{ // the requester notices a failed write
		PodUID: h.PodUID, Addresses: addresses[:min(len(addresses), agentapi.MaxClients)], Truncated: len(addresses) > agentapi.MaxClients,
	})
}

// Connected returns the sorted remote addresses of the established connections to a client port.
func Connected(procMount string) (addresses []netip.Addr, _ error) {
	const established = 1 // TCP_ESTABLISHED in the kernel's tcp_states.h
	proc, err := procfs.NewFS(procMount)
	if err != nil {
		return nil, err
	}
	v4, err := proc.NetTCP() //nolint:staticcheck // Its replacement needs netlink, and the tables are read only until the ports are closed.
	if err != nil {
		return nil, err
	}
	v6, err := proc.NetTCP6()                          //nolint:staticcheck // As above.
	if err != nil && !errors.Is(err, fs.ErrNotExist) { // the table is missing without IPv6
		return nil, err
	}
	ports := []uint64{agentapi.ClientPort, agentapi.SecurePort, istioSidecar, istioAmbient, linkerd}
	for _, socket := range slices.Concat(v4, v6) {
		if address, ok := netip.AddrFromSlice(socket.RemAddr); ok && socket.St == established && slices.Contains(ports, socket.LocalPort) {
			addresses = append(addresses, address.Unmap())
		}
	}
	slices.SortFunc(addresses, netip.Addr.Compare)
	return slices.Compact(addresses), nil
}
