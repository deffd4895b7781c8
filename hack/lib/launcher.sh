#!/usr/bin/env bash
# Compiles the launcher and its tests, and rewrites internal/agent/launcher/launcher.jar if it differs.
# The jar is committed, so that building the agent needs only Go.
# shellcheck source=hack/lib/lib.sh
source "$(dirname "$0")/lib.sh"
need_packages "${JAVA_PACKAGES[@]}"
cd "$ROOT/internal/agent/launcher"
export LC_ALL=C

# ZooKeeper's classes refer to these annotations, and javac warns if they are missing.
annotations=$CACHE/spotbugs-annotations/4.10.5
fetch_annotations() {
  MAVEN_OPTS="${MAVEN_OPTS:-} -Djansi.noreset=true" mvn --batch-mode --quiet org.apache.maven.plugins:maven-dependency-plugin:3.8.1:copy \
    "-Dartifact=com.github.spotbugs:spotbugs-annotations:${annotations##*/}" "-DoutputDirectory=$1" >&2
}
keep "$annotations" fetch_annotations

# compile ZOOKEEPER-VERSION JAVAC-ARGUMENT...
compile() {
  local jars log4j
  jars=$("$LIB/zookeeper-jars.sh" "$1")
  log4j=$(echo "$("$LIB/zookeeper-jars.sh" "${ZOOKEEPER_VERSIONS[0]}")"/reload4j-*.jar) # for Log4jLayout.java
  javac -J-XX:TieredStopAtLevel=1 -Xlint:all -Werror -proc:none -classpath "$jars/*:$log4j:$annotations/*" "${@:2}"
}

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
mkdir -p "$work"/{all,old,new/META-INF}
compile "${ZOOKEEPER_VERSIONS[-1]}" --release 11 -d "$work/all" {java,reproducer,testdata}/*.java
# ZooKeeper runs on Java 8, which newer compilers report as an obsolete option.
compile "${ZOOKEEPER_VERSIONS[0]}" --release 8 -Xlint:-options -d "$work/new" java/*.java
sha256sum java/*.java >"$work/new/META-INF/sources"
javac -version 2>&1 | grep -oE '^javac [0-9]+' >"$work/new/META-INF/compiler"

jar=$PWD/launcher.jar
[[ ! -f $jar ]] || (cd "$work/old" && jar --extract --file "$jar")
same() { diff --recursive --brief "$work/old/$1" "$work/new/$1" &>/dev/null; }
if same META-INF/sources && ! same META-INF/compiler; then
  log "launcher.jar has the checksums of its sources. To compare its classes too, use $(<"$work/old/META-INF/compiler")"
elif ! same .; then
  jar --create --no-manifest --file "$jar" -C "$work/new" .
fi
