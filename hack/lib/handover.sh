#!/usr/bin/env bash
# Measures the two ways to restart a leader, on three real servers on loopback;
# e2e/bench/handover says how. Every run is a row of the table that it prints.
#
#   hack/lib/handover.sh [-tree MB] [-pairs N] [-heap MIB] ...
# shellcheck source=hack/lib/lib.sh
source "$(dirname "$0")/lib.sh"

jars=$("$LIB/zookeeper-jars.sh" 3.9.7)
command -v java >/dev/null || die "there is no java on this host"
cd "$ROOT"
go build -o bin/handover ./e2e/bench/handover
exec bin/handover -jars "$jars" "$@"
