package probe

// GateReadiness adds a check to the readiness probe. The checks run only while the server serves, in
// the order in which they were added, until one fails.
func (m *Member) GateReadiness(pass func() error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.gates = append(m.gates, pass)
}

func (m *Member) passGate() error {
	m.mu.Lock()
	gates := m.gates
	m.mu.Unlock()
	for _, pass := range gates {
		if err := pass(); err != nil {
			return err
		}
	}
	return nil
}
