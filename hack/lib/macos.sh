#!/usr/bin/env bash
# Checks that the programs and all tests compile for macOS.
#
#   hack/lib/macos.sh [quick]
#
# "quick" checks only the agent, which makes nearly all system calls and needs no Kubernetes library.
# shellcheck source=hack/lib/lib.sh
source "$(dirname "$0")/lib.sh"
cd "$ROOT"

packages=(./...)
[[ ${1:-} != quick ]] || packages=(./cmd/zookeeper-agent ./internal/agent/...)
log "checking that ${packages[*]} and the tests compile for macOS"
GOOS=darwin GOARCH=arm64 go vet -tags e2e,release "${packages[@]}"
