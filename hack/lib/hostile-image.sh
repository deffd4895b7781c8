#!/usr/bin/env bash
# Builds the image of the servers that lie, for the specs of hostile members, and
# loads it on the nodes of the cluster. Prints the image's reference. It holds one
# program, under the name by which the agent starts a server.
# shellcheck source=hack/lib/lib.sh
source "$(dirname "$0")/lib.sh"

folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
(cd "$ROOT" && GOOS=linux go build -buildvcs=false -trimpath -ldflags '-s -w' -o "$folder/zkServer.sh" ./e2e/hostile)
"$LIB/program-image.sh" hostile "$folder/zkServer.sh"
