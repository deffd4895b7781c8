package kubetest

import (
	"sync"
	"testing"

	"k8s.io/client-go/rest"

	"github.com/zkensemble/zookeeper-operator/internal/testing/apiserver"
	"github.com/zkensemble/zookeeper-operator/internal/testing/prereq"
)

// Account is the operator's service account on the API server of a package. Its roles are
// created when the first test asks for it.
type Account struct {
	once   sync.Once
	config *rest.Config
	err    error
}

// Config returns a configuration that acts as the account. It ends the test if Helm or the
// API server is not available.
func (a *Account) Config(tb testing.TB, server *apiserver.Shared) *rest.Config {
	tb.Helper()
	prereq.Tool(tb, "helm")
	admin := server.Config(tb)
	a.once.Do(func() { a.config, a.err = Operator(tb.Context(), admin, "operator") })
	if a.err != nil {
		tb.Fatalf("create the operator's account: %v", a.err)
	}
	return a.config
}
