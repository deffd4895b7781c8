#!/usr/bin/env bash
# Runs the promises on the cluster, with the operator of this tree installed.
#
#   hack/e2e.sh [LABEL-FILTER]
# shellcheck source=hack/lib/lib.sh
source "$(dirname "$0")/lib/lib.sh"
# shellcheck source=hack/lib/engine.sh
source "$LIB/engine.sh"
cd "$ROOT"

"$HACK/cluster.sh" up
# These take minutes and the specs two hours, so they come first.
if [[ -z ${1:-} ]]; then
  "$LIB/real-servers.sh"
  log "going through all that the planner may see, deeper than in the unit tests"
  PLAN_DEPTH=whole go test -timeout 60m ./controllers/ensemble/plan
  log "holding the stand-in of the tests for the controller of StatefulSets against the real one"
  KUBEBUILDER_ASSETS=$("$LIB/envtest-assets.sh")
  KUBE_CONTROLLER_MANAGER=$("$LIB/binaries.sh" kube-controller-manager)
  export KUBEBUILDER_ASSETS KUBE_CONTROLLER_MANAGER
  go test -timeout 10m -run '^TestTheControllerOfStatefulSets$' ./controllers/ensemble
fi
"$LIB/operator.sh"
use_engine
ginkgo=$("$LIB/tool.sh" ginkgo)
if [[ ${1:-} != gate ]]; then
  # Before the specs that use them, whose time is bounded.
  "$LIB/tool.sh" promtool >/dev/null
  "$LIB/tool.sh" prometheus >/dev/null
  "$LIB/tool.sh" versitygw >/dev/null
  "$LIB/policies.sh" prepare
fi
if [[ ${1:-upgrade} =~ upgrade ]]; then
  for release in $(releases); do
    IMAGE_REF=$release "$HACK/image.sh" compile
  done
fi
PATH=$(dirname "$("$LIB/binaries.sh" kubectl)"):$PATH
export PATH
export E2E_ARTIFACTS=${E2E_ARTIFACTS:-$ROOT/artifacts}
mkdir -p "$E2E_ARTIFACTS"
# On two processors a third spec at the side makes elections last for seconds.
procs=${E2E_PROCS:-$(($(nproc) > 2 ? 3 : 2))}
log "running the specs${1:+ with the labels $1}; artifacts in $E2E_ARTIFACTS"
"$ginkgo" --tags=e2e --procs="$procs" --label-filter="${1:-}" --timeout="${E2E_TIMEOUT:-3h}" \
  --junit-report=e2e.xml --output-dir="$E2E_ARTIFACTS" ./e2e
