#!/usr/bin/env bash
# Measures what something costs three real servers on loopback; e2e/bench/cost says how. Every run
# is a row of the table that it prints.
#
#   hack/lib/cost.sh -of metrics,quorum-tls,client-tls,... [-pairs N] [-heap MIB] ...
# shellcheck source=hack/lib/lib.sh
source "$(dirname "$0")/lib.sh"

jars=$("$LIB/zookeeper-jars.sh" 3.9.7)
command -v java >/dev/null || die "there is no java on this host"
cd "$ROOT"
go build -o bin/cost ./e2e/bench/cost
exec bin/cost -jars "$jars" "$@"
