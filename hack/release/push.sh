#!/usr/bin/env bash
# Pushes the image and the chart of dist/ to a registry, with their digests unchanged.
# A version that the registry has with other content is not replaced.
# The credentials are those of "docker login".
#
#   hack/release/push.sh registry.example/team
# shellcheck source=hack/lib/lib.sh
source "$(dirname "$0")/../lib/lib.sh"

(($# == 1)) || die "usage: hack/release/push.sh REGISTRY/PATH"
[[ -f $ROOT/dist/digests.txt ]] || die "there is no release in dist/: run make release"
crane=$("$LIB/tool.sh" crane)
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

(cd "$ROOT/dist" && sha256sum --check --quiet checksums.txt) || die "dist/ has changed since it was built: run make release"
# Both are looked at before either is pushed, for a chart is of no use with another image.
while read -r _ reference; do
  tagged=${reference%@*}
  target=$1/${tagged#*/*/}
  if there=$("$crane" digest "$target" 2>/dev/null) && [[ $there != "${reference#*@}" ]]; then
    die "$target exists with other content, which people may run: release another version"
  fi
done <"$ROOT/dist/digests.txt"

while read -r name reference; do
  tagged=${reference%@*}
  mkdir "$work/$name"
  tar --extract --file "$ROOT/dist/$name.oci.tar" --directory "$work/$name"
  "$crane" push "$work/$name" "$1/${tagged#*/*/}"
done <"$ROOT/dist/digests.txt"
