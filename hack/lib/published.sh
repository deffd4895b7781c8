#!/usr/bin/env bash
# Prints the folder with the conda-forge binaries of Kubernetes or Helm, and installs them if needed.
#
#   hack/lib/published.sh kubernetes|helm
#
# Prints nothing when the caller should use the source build instead: FROM_SOURCE=1 is set, the cache
# already has a source build, or the packages cannot be installed.
# shellcheck source=hack/lib/lib.sh
source "$(dirname "$0")/lib.sh"

case ${1:-} in
kubernetes)
  version=1.34.3
  packages=(kubernetes-{server,node,client}"=$version")
  source_build="$CACHE/binaries/kubelet-*/kubelet"
  ;;
helm)
  version=4.2.0
  packages=("kubernetes-helm=$version")
  source_build="$CACHE/tools/helm-v*/helm"
  ;;
*) die "usage: hack/lib/published.sh kubernetes|helm" ;;
esac

[[ ${FROM_SOURCE:-0} == [01] ]] || die "FROM_SOURCE is '$FROM_SOURCE': set it to 1 to compile Kubernetes and Helm, or to 0"
if [[ ${FROM_SOURCE:-0} == 1 ]] || compgen -G "$source_build" >/dev/null; then
  exit 0
fi

# Exits explicitly, because "set -e" has no effect inside the condition below.
install_packages() { "$LIB/conda.sh" "${packages[@]}" "$1" || exit; }

folder=$CACHE/published/$1-$version
if keep "$folder" install_packages; then
  echo "$folder/env/bin"
else
  log "compiling $1 from source instead"
fi
