// Package prereq decides what happens to a test whose prerequisite is missing.
// A plain go test skips the test and prints the command that provides the
// prerequisite. make test provides all of them, so there the test fails.
package prereq

import (
	"os"
	"testing"
)

// Missing ends a test that lacks what. It skips the test and names the command
// that provides what, or fails the test if ZK_TEST_STRICT is 1.
func Missing(tb testing.TB, what, command string) {
	tb.Helper()
	if os.Getenv("ZK_TEST_STRICT") == "1" {
		tb.Fatalf("this test needs %s, and ZK_TEST_STRICT=1 forbids skipping it. Run: %s", what, command)
	}
	tb.Skipf("this test needs %s. Run: %s", what, command)
}

// Envtest ends a test that needs kube-apiserver and etcd, under -short or if
// KUBEBUILDER_ASSETS is not set.
func Envtest(tb testing.TB) {
	tb.Helper()
	if testing.Short() {
		tb.Skip("-short skips tests that need an API server")
	}
	if os.Getenv("KUBEBUILDER_ASSETS") == "" {
		Missing(tb, "kube-apiserver and etcd", "export KUBEBUILDER_ASSETS=$(hack/lib/envtest-assets.sh)")
	}
}

// Exhaustive reports whether ZK_TEST_EXHAUSTIVE is 1. A deep search or a cross
// product then runs in full instead of as a deterministic sample.
func Exhaustive() bool {
	return os.Getenv("ZK_TEST_EXHAUSTIVE") == "1"
}
