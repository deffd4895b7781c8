#!/usr/bin/env bash
# Compiles the class of "kubectl zk shell --superuser" if its source has changed.
# The class is committed, so that building the plugin needs only Go.
# shellcheck source=hack/lib/lib.sh
source "$(dirname "$0")/lib.sh"
cd "$ROOT/internal/plugin/shell/java"
if [[ -f SuperuserShell.class ]] && sha256sum --check --status SHA256SUMS; then
  exit 0
fi
need_packages "${JAVA_PACKAGES[@]}"
jars=$("$LIB/zookeeper-jars.sh" "${ZOOKEEPER_VERSIONS[0]}")
javac -Xlint:all,-options,-classfile -Werror -proc:none --release 8 -classpath "$jars/*" SuperuserShell.java
sha256sum SuperuserShell.{java,class} >SHA256SUMS
