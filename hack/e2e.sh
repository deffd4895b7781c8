#!/usr/bin/env bash
# Runs the end-to-end tests. e2e/shards.txt defines the shards.
#
#   hack/e2e.sh                            all shards in turn
#   SHARD=NAME hack/e2e.sh                 one shard
#   [SHARD=NAME] hack/e2e.sh LABEL-FILTER  the specs that match a Ginkgo label filter
#   hack/e2e.sh --list                     print the names of the shards
#   [SHARD=NAME] hack/e2e.sh --dry-run [LABEL-FILTER]
#                                          print the selected specs or the command, and run nothing
#
# ZK_TEST_SEED chooses a sample of the long searches, and ZK_TEST_EXHAUSTIVE=1 runs them in full.
# shellcheck source=hack/lib/lib.sh
source "$(dirname "$0")/lib/lib.sh"
need_linux
# shellcheck source=hack/lib/engine.sh
source "$LIB/engine.sh"
cd "$ROOT"

mapfile -t shards < <(awk '/^[^#]/ { print $1 }' e2e/shards.txt)

# run_all goes on after a shard fails, and ends with a summary.
run_all() {
  local name
  for name in "${shards[@]}"; do
    phase "$name" env SHARD="$name" "$HACK/e2e.sh" "${dry_run[@]}"
  done
  summarize_phases || die "these shards failed: ${FAILED_PHASES[*]}. To repeat one, run: $(sample_settings) make e2e SHARD=${FAILED_PHASES[0]}"
}

# list_specs [LABEL-FILTER] prints the selected specs that also match the filter, and fails if there is none.
list_specs() {
  local filter=${1:-$labels}
  [[ -z ${1:-} || -z $labels ]] || filter="($labels) && ($1)"
  "$suite" -test.run='^TestPromises$' -ginkgo.{dry-run,fail-on-empty,v,no-color,silence-skips} \
    -ginkgo.label-filter="$filter" "${files[@]/#--/-ginkgo.}" 2>&1
}

selects() { list_specs "$1" >/dev/null; }

# prepare builds what the selected specs need, because that can take longer than their timeouts.
prepare() {
  if selects metrics; then
    "$LIB/tool.sh" promtool >/dev/null
    "$LIB/tool.sh" prometheus >/dev/null
  fi
  if selects s3; then
    "$LIB/tool.sh" versitygw >/dev/null
  fi
  if selects cert-manager; then
    "$LIB/tool.sh" cert-manager >/dev/null
  fi
  if selects flux; then
    "$LIB/tool.sh" flux-apply >/dev/null
  fi
  if selects network-policy; then
    "$LIB/policies.sh" prepare
  fi
  if selects from-release; then
    IMAGE_REF=$(baseline) "$HACK/image.sh" compile
  fi
}

# list_failures REPORT prints one line for each failure. Ginkgo's summary omits the messages, and CI may keep only the end of a log.
list_failures() {
  jq -r '.[].SpecReports[]? | select(.Failure and .State != "skipped") |
    "[\(.LeafNodeType)] \(.LeafNodeText): \((., .AdditionalFailures[]?).Failure.Message[:600] | gsub("\\s+"; " "))"' "$1"
}

# choose_policies enforces NetworkPolicies if only specs of the gate run. Other specs switch enforcement
# themselves or need it off, and a run that was killed may have left it on.
choose_policies() {
  if selects '!gate'; then
    "$LIB/policies.sh" off
    return
  fi
  log "enforcing NetworkPolicies"
  trap 'rm -f "$suite"; "$LIB/policies.sh" off' EXIT
  "$LIB/policies.sh" on
  export E2E_POLICIES_ENFORCED=1
}

run_specs() {
  local output ginkgo procs skipped report=e2e${shard:+-$shard}
  suite=e2e/e2e.test # Ginkgo runs a suite in the folder of its binary.
  trap 'rm -f "$suite"' EXIT
  log "building the specs"
  go test -c -tags e2e -o "$suite" ./e2e
  output=$(list_specs) || die "LABELS='$labels' is invalid or selects no spec${shard:+ of shard $shard}. See e2e/README.md for the labels. Ginkgo reported:
$output"
  if ((${#dry_run[@]})); then
    echo "$output"
    return
  fi

  need_packages jq=jq
  "$HACK/cluster.sh" up
  "$LIB/operator.sh"
  use_engine
  prepare
  choose_policies
  ginkgo=$("$LIB/tool.sh" ginkgo)
  find_kubectl
  PATH=$(dirname "$KUBECTL"):$PATH
  export PATH
  export E2E_ARTIFACTS=${E2E_ARTIFACTS:-$ROOT/artifacts}
  mkdir -p "$E2E_ARTIFACTS"
  rm -f "$E2E_ARTIFACTS/$report.json"
  # On two processors a third spec at the side makes elections last for seconds.
  procs=${E2E_PROCS:-$(($(nproc) > 2 ? 3 : 2))}
  log "running the specs${shard:+ of shard $shard}${labels:+ with the labels $labels}; artifacts in $E2E_ARTIFACTS"
  "$ginkgo" --procs="$procs" --label-filter="$labels" "${files[@]}" --timeout="${E2E_TIMEOUT:-3h}" \
    --junit-report="$report.xml" --json-report="$report.json" --output-dir="$E2E_ARTIFACTS" "$suite" ||
    die "the specs failed with $(sample_settings):
$(list_failures "$E2E_ARTIFACTS/$report.json")"
  skipped=$(jq -r --arg allowed "${ZK_TEST_ALLOW_SKIP:-}" -f "$LIB/skipped-specs.jq" "$E2E_ARTIFACTS/$report.json")
  [[ -z $skipped ]] || die "these specs were skipped. Provide what they ask for, or match their names with ZK_TEST_ALLOW_SKIP:
$skipped"
}

dry_run=()
case ${1:-} in
--list) exec printf '%s\n' "${shards[@]}" ;;
--dry-run) dry_run=("$1") && shift ;;
esac
shard=${SHARD:-} labels=${1:-} files=()
export_seed
log "the cases are chosen by $(sample_settings)"
if [[ -z $shard$labels ]]; then
  run_all
  exit
fi
if [[ -n $shard ]]; then
  read -r _ kind content < <(awk '/^[^#]/ && $1 == ENVIRON["SHARD"]' e2e/shards.txt) ||
    die "there is no shard '$shard'. Set SHARD to one of: ${shards[*]}"
  if [[ $kind == run ]]; then
    [[ -z $labels ]] || die "shard $shard has no specs for LABELS to select. Run: make e2e SHARD=$shard"
    log "$content"
    ((${#dry_run[@]})) || env -u SHARD -u MAKEFLAGS bash -c "$content"
    exit
  fi
  for file in $content; do
    files+=("--focus-file=/${file}_test\.go\$")
  done
fi
labels=${labels:-'!unsampled'}
run_specs
