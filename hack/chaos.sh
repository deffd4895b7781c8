#!/usr/bin/env bash
# Injects seeded random faults during rolling updates, scaling, TLS changes and
# backups, and stalls members in each role. e2e/README.md describes the cases and the verdicts.
#
#   [PART=random|stalls] [SEED=N] [CASES=100] [DURATION=2h] [ENSEMBLES=2] hack/chaos.sh
#   SEED=N CASE=N [ENSEMBLES=2] hack/chaos.sh       repeat one random case
#   PART=stalls CASE=N hack/chaos.sh                repeat one stall
# shellcheck source=hack/lib/lib.sh
source "$(dirname "$0")/lib/lib.sh"
need_linux

part=${PART:-${CASE:+random}}
[[ $part =~ ^(random|stalls)?$ ]] || die "PART is '$part'. Use random or stalls, or omit it to run both."
[[ -z ${CASE:-} || $part == stalls || -n ${SEED:-} ]] || die "CASE needs the SEED of the run that it repeats. The first line of its table has it."
export E2E_CHAOS_SEED=${SEED:-$(date +%s)} E2E_CHAOS_CASES=${CASES:-100} E2E_CHAOS_CASE=${CASE:-}
export E2E_CHAOS_DURATION=${DURATION:-2h} E2E_CHAOS_ENSEMBLES=${ENSEMBLES:-2}
export E2E_ARTIFACTS=${E2E_ARTIFACTS:-$ROOT/artifacts}
[[ $E2E_CHAOS_SEED =~ ^[0-9]{1,18}$ ]] || die "SEED is '$SEED'. Use a number of at most 18 digits."
[[ $E2E_CHAOS_CASES =~ ^[1-9][0-9]{0,4}$ ]] || die "CASES is '$CASES'. Use a number from 1 to 99999."
[[ $E2E_CHAOS_CASE =~ ^([1-9][0-9]{0,4})?$ ]] || die "CASE is '$CASE'. Use a number from the first column of the table."
[[ $E2E_CHAOS_DURATION =~ ^([0-9]{1,5}[hms])+$ ]] || die "DURATION is '$DURATION'. Use a duration such as 45m or 1h30m."
[[ $E2E_CHAOS_ENSEMBLES == [1-4] ]] || die "ENSEMBLES is '$ENSEMBLES'. Use a number from 1 to 4."

# The spec undoes its faults, unless it is killed.
finish() {
  local node
  for node in $("$LIB/node.sh" list); do
    "$LIB/node.sh" reset "$node" || log "could not reset $node. To replace the cluster, run: make down cluster"
  done
  [[ ! -f $E2E_ARTIFACTS/chaos/table.md ]] || cat "$E2E_ARTIFACTS/chaos/table.md"
}

rm -rf "$E2E_ARTIFACTS/chaos"
trap finish EXIT
# One process prints the rows as they come. The spec has its own time limit.
SHARD='' E2E_PROCS=1 E2E_TIMEOUT=10000h "$HACK/e2e.sh" "chaos${part:+-$part}"
