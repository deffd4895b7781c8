#!/usr/bin/env bash
# Loads an image with Python on the nodes of the cluster, for the application
# suite. Prints the image's reference.
# shellcheck source=hack/lib/lib.sh
source "$(dirname "$0")/lib.sh"
# shellcheck source=hack/lib/engine.sh
source "$LIB/engine.sh"

# The host is Debian 12 here, as is the base of the image, so its packages fit.
build() {
  local folder=$1 base package
  base=$("$OFFLINE/debian.sh" base)
  log "building $reference from Debian packages"
  cp -a "$base" "$folder/rootfs"
  apt-get update -q >/dev/null
  (cd "$folder" && apt-get download -qq -o APT::Sandbox::User=root \
    python3.11-minimal libpython3.11-minimal libpython3.11-stdlib libexpat1 libssl3 >&2)
  for package in "$folder"/*.deb; do
    dpkg-deb --fsys-tarfile "$package" | tar --extract --keep-directory-symlink --directory "$folder/rootfs"
  done
  layer "$folder/rootfs" "$folder/layer.tar" --exclude='./dev/*' --exclude='./proc/*'
  pack_image "$folder/image.tar" "$reference" '{"Env":["PATH=/usr/bin:/bin"]}' "$folder/layer.tar"
  rm -r "$folder"/{layer.tar,rootfs,*.deb}
}

use_engine || die "there is no cluster: make cluster"
tag=$WAY-$(key "$LIB/python-image.sh" "$OFFLINE/debian.sh")
if [[ $WAY == published ]]; then
  reference=docker.io/library/python:3.11-slim
  keep "$CACHE/python/$tag" pull "$reference"
else
  reference=localhost/zookeeper-operator/python:$tag
  keep "$CACHE/python/$tag" build
fi
"$LIB/load.sh" "$reference" "$CACHE/python/$tag/image.tar"
echo "$reference"
