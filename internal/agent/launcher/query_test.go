package launcher

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"

	"github.com/zkensemble/zookeeper-operator/internal/testing/require"
	"github.com/zkensemble/zookeeper-operator/internal/testing/zkserver"
)

func TestQueryHandlerErrors(t *testing.T) {
	const valid = `{"kind":"clients"}`
	expect := func(ctx context.Context, handler http.Handler, body, want string) {
		response := httptest.NewRecorder()
		handler.ServeHTTP(response, httptest.NewRequestWithContext(ctx, http.MethodPost, "/", strings.NewReader(body)))
		if response.Code == http.StatusOK || !strings.Contains(response.Body.String(), want) {
			t.Errorf("%s: %d %s, want %q", body, response.Code, response.Body, want)
		}
	}
	l := Install(t.TempDir())
	handler := l.QueryHandler()
	expect(t.Context(), Disabled("the reason").QueryHandler(), valid, "the reason")
	expect(t.Context(), handler, `{"kind":"other"}`, "unknown query")
	expect(t.Context(), handler, `{"kind":"writes","interval":-1}`, "out of range")
	expect(t.Context(), handler, valid, "has not started")

	stuck, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	zkserver.WriteFiles(t, l.dir, map[string]string{queriesReport: fmt.Sprint(stuck.Addr().(*net.TCPAddr).Port, " token")})
	ctx, cancel := context.WithCancel(t.Context())
	var callers sync.WaitGroup
	for range maxQueries {
		callers.Go(func() { expect(ctx, handler, valid, "does not respond") })
		conn, err := stuck.Accept()
		require.NoError(t, err)
		defer conn.Close()
		require.NoError(t, require.Err(conn.Read(make([]byte, 1))))
	}
	expect(t.Context(), handler, valid, "other queries are in progress")
	cancel()
	callers.Wait()
	require.NoError(t, stuck.Close())
	expect(t.Context(), handler, valid, "connect to the server")
}
