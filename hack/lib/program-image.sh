#!/usr/bin/env bash
# Packs one program as an image for the specs, and loads it on the nodes of the cluster.
# Prints the image's reference.
#
#   hack/lib/program-image.sh NAME FILE
# shellcheck source=hack/lib/lib.sh
source "$(dirname "$0")/lib.sh"
# shellcheck source=hack/lib/engine.sh
source "$LIB/engine.sh"

name=$1 program=$2

pack() {
  local folder=$1
  install -d -m 0755 "$folder/rootfs"
  install -m 0755 "$program" "$folder/rootfs"
  layer "$folder/rootfs" "$folder/layer.tar" --owner=0 --group=0
  pack_image "$folder/image.tar" "$reference" '{"Env":["PATH=/"],"WorkingDir":"/"}' "$folder/layer.tar"
  rm -r "$folder/layer.tar" "$folder/rootfs"
}

tag=dev-$(key "$LIB/program-image.sh" "$program")
reference=localhost/zookeeper-operator/$name:$tag
keep "$CACHE/$name/$tag" pack
use_engine || die "there is no cluster: make cluster"
"$LIB/load.sh" "$reference" "$CACHE/$name/$tag/image.tar"
echo "$reference"
