package session

import "time"

// retryPause keeps reconnection attempts from starving the servers of CPU.
const retryPause = 10 * time.Millisecond

// single is a host provider for one server.
type single struct {
	addr   string
	closed <-chan struct{}
}

// Init sets the server.
func (s *single) Init(addrs []string) error {
	s.addr = addrs[0]
	return nil
}

// Len is the number of servers.
func (s *single) Len() int { return 1 }

// Next sets retryStart only after the session is closed. While disconnected, the library checks for closing only at that point.
func (s *single) Next() (server string, retryStart bool) {
	select {
	case <-s.closed:
		return s.addr, true
	case <-time.After(retryPause):
		return s.addr, false
	}
}

// Connected does nothing.
func (s *single) Connected() {}

// roundRobin is a host provider that cycles through unresolved names.
type roundRobin struct {
	servers       []string
	current, last int
}

// Init sets the servers.
func (r *roundRobin) Init(servers []string) error {
	r.servers, r.current, r.last = servers, -1, -1
	return nil
}

// Len is the number of servers.
func (r *roundRobin) Len() int { return len(r.servers) }

// Next sets retryStart, which makes the library pause, once every server has been tried since the last success.
func (r *roundRobin) Next() (server string, retryStart bool) {
	r.current = (r.current + 1) % len(r.servers)
	retryStart = r.current == r.last
	if r.last < 0 {
		r.last = 0
	}
	return r.servers[r.current], retryStart
}

// Connected records a successful connection.
func (r *roundRobin) Connected() { r.last = r.current }
