#!/usr/bin/env bash
# Runs in full the searches and cross products that make test samples. It needs no cluster.
# The planner's search is left to its own shard.
# shellcheck source=hack/lib/lib.sh
source "$(dirname "$0")/lib.sh"
cd "$ROOT"

"$LIB/test-tools.sh"
KUBEBUILDER_ASSETS=$("$LIB/envtest-assets.sh")
export KUBEBUILDER_ASSETS KUBEBUILDER_CONTROLPLANE_START_TIMEOUT=3m
# Packages are found by the call, so that a new search is not left out.
mapfile -t packages < <(grep -rlF --include='*_test.go' 'prereq.Exhaustive()' . | xargs -n1 dirname | sort -u | grep -vxF ./controllers/ensemble/plan)
((${#packages[@]})) || die "no test calls prereq.Exhaustive"
log "running the full searches of ${packages[*]}"
ZK_TEST_EXHAUSTIVE=1 ZK_TEST_STRICT=1 go test -timeout 60m -shuffle=on "${packages[@]}"
