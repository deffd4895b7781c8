#!/usr/bin/env bash
# Writes a tar archive to standard output, with Debian's ClickHouse server and the libraries that it
# loads, except glibc. It needs root on Debian 12, installs nothing, and uses no other file of this repository.
#
#   hack/lib/clickhouse.sh VERSION
set -euo pipefail

version=${1:?usage: hack/lib/clickhouse.sh VERSION}
folder=$(mktemp -d)
trap 'rm -r "$folder"' EXIT
cd "$folder"
mkdir partial files

apt-get update -q >/dev/null
# With an empty status file, apt also downloads the dependencies that are installed here.
touch status
apt-get install -qq --download-only --no-install-recommends -o APT::Sandbox::User=root -o Dir::Cache::pkgcache= \
  -o "Dir::State::status=$folder/status" -o "Dir::Cache::archives=$folder" "clickhouse-server=$version+*" >&2
rm libc6_*.deb
for package in *.deb; do
  dpkg-deb --extract "$package" root
done

cp root/usr/sbin/clickhouse-server files
libraries=lib/$(uname -m)-linux-gnu
LD_LIBRARY_PATH=root/usr/$libraries:root/$libraries ldd files/clickhouse-server |
  awk '$3 ~ /^root\// { print $3 }' | xargs cp --target-directory files
tar --create --directory files .
