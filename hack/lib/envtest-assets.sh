#!/usr/bin/env bash
# Prints the folder with kube-apiserver, kube-scheduler, etcd and kubectl that tests start,
# made when it is missing: the value of KUBEBUILDER_ASSETS.
# shellcheck source=hack/lib/lib.sh
source "$(dirname "$0")/lib.sh"

programs=$("$LIB/binaries.sh" kube-apiserver kube-scheduler etcd kubectl)
folder=$CACHE/kubebuilder-assets/$(key - <<<"$programs")
mkdir -p "$folder"
while read -r program; do
  ln -sfn "$program" "$folder/$(basename "$program")"
done <<<"$programs"
echo "$folder"
