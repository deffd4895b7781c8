#!/usr/bin/env bash
# Builds the image of versitygw, the S3 server of the specs of archives, and loads it
# on the nodes of the cluster. Prints the image's reference.
# shellcheck source=hack/lib/lib.sh
source "$(dirname "$0")/lib.sh"
# shellcheck source=hack/lib/engine.sh
source "$LIB/engine.sh"
# shellcheck source=hack/lib/archive.sh
source "$LIB/archive.sh"

pack() {
  local reference=$1 folder=$2
  layer "$rootfs" "$folder/layer.tar" --owner=0 --group=0
  archive_begin "$folder/parts"
  archive_image "$reference" '{"Env":["PATH=/"],"WorkingDir":"/"}' "$folder/layer.tar"
  rm "$folder/layer.tar"
  archive_end "$folder/image.tar"
}

# The folder's content is the image.
rootfs=$(mktemp -d)
trap 'rm -rf "$rootfs"' EXIT
chmod 0755 "$rootfs"
cp "$("$LIB/tool.sh" versitygw)" "$rootfs/versitygw"
tag=dev-$(key "$LIB/store-image.sh" "$rootfs"/*)
reference=localhost/zookeeper-operator/store:$tag
keep "$CACHE/store/$tag" pack "$reference"
use_engine || die "there is no cluster: make cluster"
"$LIB/load.sh" "$reference" "$CACHE/store/$tag/image.tar"
echo "$reference"
