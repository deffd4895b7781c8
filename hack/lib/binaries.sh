#!/usr/bin/env bash
# Prints the path of each cluster program named. It comes from a package if there is one, and is
# otherwise built from its Go module.
#
#   hack/lib/binaries.sh kubectl etcd
# shellcheck source=hack/lib/lib.sh
source "$(dirname "$0")/lib.sh"

declare -A packages=(
  [coredns]=./coredns
  [etcd]=go.etcd.io/etcd/server/v3
  [kind]=sigs.k8s.io/kind
  [local-path-provisioner]=github.com/rancher/local-path-provisioner
  [pause]=./pause
)

kubernetes=$(module_version kubernetes k8s.io/kubernetes)
mapfile -t inputs < <(find "$LIB/modules" -type f | sort)
id=$(key "$LIB/binaries.sh" "${inputs[@]}")

# Kubernetes takes its version from the linker; kubelet and API server refuse
# to work together when it is missing.
stamp() {
  local package=k8s.io/component-base/version minor=${kubernetes#v1.}
  printf -- '-X %s.gitVersion=%s ' "$package" "$kubernetes"
  printf -- '-X %s.gitMajor=1 -X %s.gitMinor=%s ' "$package" "$package" "${minor%%.*}"
  printf -- '-X %s.gitTreeState=clean' "$package"
}

# compile NAME MODULE PACKAGE FOLDER
compile() {
  log "building $1"
  GOWORK=off go build -C "$LIB/modules/$2" -buildvcs=false -ldflags "-s -w $(stamp)" -o "$4/$1" "$3"
}

for name; do
  folder=$CACHE/binaries/$name-$id
  if [[ $name == kube@(ctl|let|adm|-apiserver|-controller-manager|-scheduler|-proxy) ]]; then
    published=$("$LIB/published.sh" kubernetes)
    folder=${published:-$folder}
    keep "$folder" compile "$name" kubernetes "k8s.io/kubernetes/cmd/$name"
  else
    [[ -n ${packages[$name]:-} ]] || die "no program $name"
    keep "$folder" compile "$name" . "${packages[$name]}"
  fi
  echo "$folder/$name"
done
