#!/usr/bin/env bash
# Builds or downloads what Go tests need, and links it where internal/testing/prereq
# looks for it. Without arguments it provides what "make test" needs, which is the first line.
#
#   hack/lib/test-tools.sh [helm|kind|kubectl|promtool|release|versitygw|zookeeper]...
#   hack/lib/test-tools.sh [azurite-blob|fake-gcs-server|old-zookeeper|weed]...
# shellcheck source=hack/lib/lib.sh
source "$(dirname "$0")/lib.sh"

(($#)) || set -- zookeeper helm kind kubectl promtool release versitygw

mkdir -p "$CACHE/test-tools"
for name; do
  case $name in
  zookeeper)
    need_packages "${JAVA_PACKAGES[@]}"
    for version in "${ZOOKEEPER_VERSIONS[@]}" "${ZOOKEEPER_OTHER[@]}"; do
      "$LIB/zookeeper-jars.sh" "$version" >/dev/null
    done
    continue
    ;;
  old-zookeeper)
    need_packages "${JAVA_PACKAGES[@]}"
    for version in "${ZOOKEEPER_OLD[@]}"; do
      "$LIB/zookeeper-jars.sh" "$version" >/dev/null
    done
    continue
    ;;
  kind | kubectl) program=$("$LIB/binaries.sh" "$name") ;;
  *) program=$("$LIB/tool.sh" "$name") ;;
  esac
  ln -sfn "$program" "$CACHE/test-tools/$name"
done
