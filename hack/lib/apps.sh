#!/usr/bin/env bash
# Prints the path of a tar archive with one application of e2e/apps, its libraries
# and its driver. The archive is built when it is missing.
#
#   hack/lib/apps.sh bookkeeper|clickhouse|clients|curator|hbase|hdfs|kafka|kazoo|patroni|solr VERSION
# shellcheck source=hack/lib/lib.sh
source "$(dirname "$0")/lib.sh"
# shellcheck source=hack/lib/engine.sh
source "$LIB/engine.sh"

usage="usage: hack/lib/apps.sh bookkeeper|clickhouse|clients|curator|hbase|hdfs|kafka|kazoo|patroni|solr VERSION"
name=${1:?$usage} version=${2:?$usage}
apps=$ROOT/e2e/apps

# debian_package PACKAGE COMMAND... installs a package unless the command succeeds.
debian_package() {
  ! "${@:2}" >/dev/null 2>&1 || return 0
  log "installing the Debian package $1"
  { apt-get update -q && apt-get install -q -y --no-install-recommends "$1"; } >/dev/null ||
    die "'${*:2}' fails and $1 could not be installed: install it, then run this again"
}

fetch_jars() {
  debian_package maven type mvn
  log "fetching $name $version from Maven Central"
  MAVEN_OPTS="${MAVEN_OPTS:-} -Djansi.noreset=true -XX:TieredStopAtLevel=1" mvn --batch-mode --quiet --file "$apps/pom.xml" \
    --activate-profiles "$name" "-Dapp.version=$version" org.apache.maven.plugins:maven-dependency-plugin:3.8.1:copy-dependencies \
    -DincludeScope=runtime "-DoutputDirectory=$1" >&2 || die "maven could not fetch $name $version"
}

# fetch_wheel FOLDER [PIP-ARGUMENT...] installs for the Python of python-image.sh.
fetch_wheel() {
  debian_package python3-pip python3 -m pip --version
  log "fetching $name $version from PyPI"
  PIP_ROOT_USER_ACTION=ignore python3 -m pip install --quiet --disable-pip-version-check --no-deps --no-compile --only-binary :all: \
    --python-version 3.11 --target "$1" "$name==$version" "${@:2}" >&2 || die "pip could not fetch $name $version"
}

# The archive includes PostgreSQL, so the image needs only Python.
fetch_patroni() {
  local packages original
  fetch_wheel "$1" --requirement "$apps/patroni/requirements.txt"
  mapfile -t packages < <(grep -v '^#' "$apps/patroni/conda.txt")
  "$LIB/conda.sh" "${packages[@]}" "$1"
  mkdir "$1/postgresql"
  mv "$1"/env/{lib,share} "$1/postgresql"
  # The installer writes its folder into the programs. The originals find their files by relative paths.
  original=$(python3 -c 'import json, sys; print(json.load(open(sys.argv[1]))["extracted_package_dir"])' "$1"/env/conda-meta/postgresql-*.json)
  cp -r "$original/bin" "$1/postgresql"
  rm -r "$1/env"
}

# Without root on Debian 12, a container fetches the packages.
fetch_clickhouse() {
  local container=()
  if ((EUID != 0)) || ! grep -qx VERSION_CODENAME=bookworm /etc/os-release; then
    use_engine || die "there is no cluster: make cluster"
    container=("$ENGINE" run --rm docker.io/library/debian:12-slim)
  fi
  log "fetching $name $version from Debian"
  "${container[@]}" bash -c "$(<"$LIB/clickhouse.sh")" clickhouse.sh "$version" | tar --extract --directory "$1" ||
    die "apt-get could not fetch $name $version"
}

pack() {
  local files=$1/files
  cp -r "$apps/$name" "$files"
  cp -r "$libraries" "$files/lib"
  cp "$apps"/driver/*.* "$files"
  if [[ -e $files/Main.java ]]; then
    debian_package openjdk-17-jdk-headless type javac
    log "compiling the driver of $name $version"
    touch "$files/jvm.options"
    # The two disabled warnings are about the manifests and annotations of the libraries.
    javac -J-XX:TieredStopAtLevel=1 -Xlint:all,-path,-classfile -Werror --release 17 -proc:none \
      -classpath "$files/lib/*" -d "$files" "$files"/*.java >&2
  fi
  (cd "$files" && tar --create --file ../app.tar --mode=a+rX -- *)
  rm -r "$files"
}

dependencies=("$apps/pom.xml")
case $name in
bookkeeper | clients | curator | hbase | hdfs | kafka | solr) fetch=fetch_jars ;;
clickhouse) fetch=fetch_clickhouse dependencies=("$LIB/clickhouse.sh") ;;
kazoo) fetch=fetch_wheel ;;
patroni) fetch=fetch_patroni dependencies=("$apps"/patroni/*.txt) ;;
*) die "$usage" ;;
esac
libraries=$CACHE/apps/$name-$version-lib-$(key "${dependencies[@]}")
keep "$libraries" "$fetch"
mapfile -t sources < <(find "$apps/driver" "$apps/$name" -type f | sort)
folder=$CACHE/apps/$name-$version-$(key "$LIB/apps.sh" "${dependencies[@]}" "${sources[@]}")
keep "$folder" pack
echo "$folder/app.tar"
