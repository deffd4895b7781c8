#!/usr/bin/env bash
# Runs the tests that need no cluster. It provides their prerequisites first, so a test
# that lacks one fails instead of skipping.
#
#   [ZK_TEST_EXHAUSTIVE=1] hack/unit.sh [GO-TEST-FLAG...]
#
# ZK_TEST_EXHAUSTIVE=1 runs searches and cross products in full instead of as samples.
# shellcheck source=hack/lib/lib.sh
source "$(dirname "$0")/lib/lib.sh"
cd "$ROOT"
need_packages "${JAVA_PACKAGES[@]}"

# The race detector runs on the packages that start goroutines. They are listed by name,
# so that a package that moves fails the run instead of being left out.
RACE_PACKAGES=(
  ./controllers/kube
  ./internal/agent ./internal/agent/keys ./internal/agent/metrics ./internal/agent/probe ./internal/agent/resolve ./internal/agent/supervise
  ./internal/agent/consistency ./internal/agent/diagnose ./internal/agent/progress ./internal/agent/repair ./internal/agent/space
  ./internal/archive/archiver ./internal/treecompare
  ./internal/zkclient ./internal/zkclient/fourletter ./internal/zkclient/tunnel ./internal/zkclient/zkclienttest
)
# The tests of controllers/ensemble that run with the race detector.
RACE_ENSEMBLE='^(TestAnEnsembleIsFormed|TestWhatWasDeletedIsRepaired|TestASettledEnsembleIsSilent|TestANewOperatorRestartsNobody|TestAnEnsembleBeginsWithABackup|TestTrees_AFailedComparisonIsReported)$'

# A sample of hack/lib/real-servers.sh: restore and point-in-time recovery.
newest=${ZOOKEEPER_VERSIONS[-1]}
REAL_PACKAGES=(./internal/agent ./zkfiles)
REAL_TESTS="^TestRealServersBeginWithBackups$/^$newest$|^TestRealCuts$/^$newest$"

# run_selected PATTERN GO-TEST-ARGUMENT... fails if PATTERN selects no test in some package.
run_selected() {
  go test -run "$@" | awk '{ print; fflush() } /no tests to run/ { none = 1 } END { exit none }' ||
    die "a test failed, or a package has no test that matches $1"
}

"$LIB/test-tools.sh"
KUBEBUILDER_ASSETS=$("$LIB/envtest-assets.sh")
export KUBEBUILDER_ASSETS ZK_TEST_STRICT=1
# Several packages start an API server at once, which is slow on two cores.
export KUBEBUILDER_CONTROLPLANE_START_TIMEOUT=3m

log "running the tests in random order${ZK_TEST_EXHAUSTIVE:+, with ZK_TEST_EXHAUSTIVE=$ZK_TEST_EXHAUSTIVE}"
# Many tests wait for a server, so one more package than there are cores keeps them busy.
go test -timeout 60m -shuffle=on -p "$(($(getconf _NPROCESSORS_ONLN) + 1))" "$@" ./...

log "running a sample of the tests with real servers"
ZK_REAL_STARTS=1 run_selected "$REAL_TESTS" -count 1 "${REAL_PACKAGES[@]}"

if [[ $(go env CGO_ENABLED) == 1 ]] && command -v gcc >/dev/null; then
  log "running the race detector"
  # Most of these tests wait for timeouts, so more packages than cores can run at once.
  go test -race -shuffle=on -p 4 "${RACE_PACKAGES[@]}"
  run_selected "$RACE_ENSEMBLE" -race -shuffle=on -timeout 30m ./controllers/ensemble
else
  log "skipping the race detector: it needs gcc and CGO_ENABLED=1"
fi
