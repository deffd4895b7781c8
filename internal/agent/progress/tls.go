package progress

import (
	"context"
	"io"
	"time"
)

// rejectedInterval is the time between connections that the server rejects, because it logs each one.
const rejectedInterval = time.Minute

// queryTLSPort checks the threads of the TLS port, which the plaintext port does not share. A rejection is a response too.
func (m *Monitor) queryTLSPort(ctx context.Context) {
	for wait := heartbeat; m.server.DialTLS != nil && sleep(ctx, wait); {
		if serving, _ := m.Ready(); !serving {
			m.track(func(t *tracker) { delete(t.due, tlsConnections) })
			continue
		}
		m.track(func(t *tracker) { t.begin(tlsConnections) })
		query, cancel := context.WithTimeout(ctx, 2*m.server.limit())
		err := m.queryByTLS(query)
		responded := query.Err() == nil
		cancel()
		m.track(func(t *tracker) { t.set(tlsConnections, !responded) })
		if wait = heartbeat; err != nil && responded {
			wait = rejectedInterval
		}
	}
}

// queryByTLS lets the server close the connection, so that it logs no reset.
func (m *Monitor) queryByTLS(ctx context.Context) error {
	conn, err := m.server.DialTLS(ctx)
	if err != nil {
		return err
	}
	context.AfterFunc(ctx, func() { _ = conn.Close() })
	if _, err = io.WriteString(conn, "srvr"); err == nil {
		_, err = io.Copy(io.Discard, conn)
	}
	return err
}
