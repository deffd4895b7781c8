#!/usr/bin/env bash
# Writes the fixtures of internal/compatibility/stored with the programs of a commit and a real server.
# Existing fixtures are never replaced. It needs unshare and ip: the programs use their fixed ports
# in a network namespace that has only the loopback.
#
#   hack/lib/fixtures.sh fa7494f controllers/workload
#   hack/lib/fixtures.sh e89f0bc internal/plugin
#   hack/lib/fixtures.sh 6514081 internal/plugin/data
#   hack/lib/fixtures.sh 60633d7 internal/plugin/data
#   hack/lib/fixtures.sh 33b2af9 internal/plugin/data
#   hack/lib/fixtures.sh 7affe71 internal/plugin/data
#
# The second argument is the package of that commit into which testdata/writers/COMMIT_test.go is compiled.
# Only a release gets the fixtures of a migration.
# shellcheck source=hack/lib/lib.sh
source "$(dirname "$0")/lib.sh"

commit=${1:?usage: hack/lib/fixtures.sh COMMIT PACKAGE} package=${2:?usage: hack/lib/fixtures.sh COMMIT PACKAGE}
need unshare ip java
stored=$ROOT/internal/compatibility/stored
[[ ! -e $stored/testdata/$commit ]] || die "internal/compatibility/stored/testdata/$commit exists; remove it to write it again"

tree=$("$LIB/tree.sh" "$commit")
jars=$("$LIB/zookeeper-jars.sh" 3.9.7)
built=$(mktemp -d)
trap 'rm -rf "$built"' EXIT

log "building the programs of $commit"
for program in zookeeper-agent zookeeper-archiver; do
  [[ ! -d $tree/cmd/$program ]] || go -C "$tree" build -buildvcs=false -o "$built" "./cmd/$program"
done
echo "{\"Replace\": {\"$tree/$package/fixtures_test.go\": \"$stored/testdata/writers/${commit}_test.go\"}}" >"$built/overlay.json"
go -C "$tree" test -c -vet=off -overlay "$built/overlay.json" -o "$built/writer" "./$package"
go -C "$stored" test -c -vet=off -o "$built/driver"

log "writing the fixtures"
tests=^TestWriteFixtures$
if [[ -d $tree/internal/plugin/migrate && $(releases) == *"$commit"* ]]; then
  tests+='|^TestWriteMigrationFixtures$'
  # The tests of that commit compare these manifests with what its kubectl zk migrate writes.
  install -D -m 644 -t "$stored/testdata/$commit/migration" "$tree"/internal/plugin/migrate/testdata/{live,offline}.yaml
  states=$tree/internal/migration/plan/testdata
  [[ ! -d $states ]] || install -m 644 -t "$stored/testdata/$commit/migration" "$states"/{live,offline}-state.json
fi
cd "$stored"
# shellcheck disable=SC2016 # The inner shell expands it.
FIXTURES=testdata/$commit PROGRAMS=$built JARS=$jars TESTS=$tests unshare --map-root-user --net \
  sh -c 'ip link set lo up && exec "$PROGRAMS/driver" -test.run "$TESTS" -test.timeout 15m'
