#!/usr/bin/env bash
# Writes the manifests of a release into a folder. It needs helm in the PATH.
#
#   hack/release/manifests.sh CHART IMAGE-DIGEST FOLDER
set -euo pipefail

chart=$1 digest=$2 out=$3
render() { helm template zookeeper-operator "$chart" --no-hooks --set "image.digest=$digest" "$@"; }

# Only crds.yaml has the CRDs, so that deleting an operator's manifest deletes no ensemble.
render --show-only templates/crds.yaml >"$out/crds.yaml"
{
  printf 'apiVersion: v1\nkind: Namespace\nmetadata:\n  name: zookeeper-operator-system\n'
  render --namespace zookeeper-operator-system --set crds.enabled=false
} >"$out/install.yaml"
render --namespace my-namespace --set 'watchNamespaces={my-namespace},rbac.nodes=false,crds.enabled=false' \
  >"$out/install-namespaced.yaml"
cp "$(dirname "$0")/kustomization.yaml" "$out"
