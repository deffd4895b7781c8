// Package apiserver gives the tests of a package one real API server. The server
// starts when the first test asks for it.
package apiserver

import (
	"fmt"
	"os"
	"sync"
	"testing"

	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/envtest"

	"github.com/zkensemble/zookeeper-operator/internal/testing/prereq"
)

// Shared is the API server of a package. TestMain must call [Shared.Run].
type Shared struct {
	// Environment describes the server. Do not change it after the first test began.
	Environment envtest.Environment

	once   sync.Once
	config *rest.Config
	client client.Client
	err    error
}

// Run runs the tests, stops the server if it was started, and returns the exit code.
func (s *Shared) Run(m *testing.M) int {
	code := m.Run()
	if s.config != nil {
		if err := s.Environment.Stop(); err != nil {
			fmt.Fprintln(os.Stderr, "stop the API server:", err)
		}
	}
	return code
}

// Config returns the configuration of an administrator, without a rate limit. It ends
// the test as [prereq.Envtest] does.
func (s *Shared) Config(tb testing.TB) *rest.Config {
	tb.Helper()
	prereq.Envtest(tb)
	s.once.Do(func() {
		if s.config, s.err = s.Environment.Start(); s.err == nil {
			s.config.QPS = -1
			s.client, s.err = client.New(s.config, client.Options{Scheme: s.Environment.Scheme})
		}
	})
	if s.err != nil {
		tb.Fatalf("start the API server: %v", s.err)
	}
	return s.config
}

// Client returns a client with the configuration of [Shared.Config].
func (s *Shared) Client(tb testing.TB) client.Client {
	tb.Helper()
	s.Config(tb)
	return s.client
}
