#!/usr/bin/env bash
# Builds the operator's image and loads it on the nodes of the cluster, if
# there is one. Prints the image's reference and keeps it in the cache's file
# image-ref. Without VERSION the tag is derived from the content: an unchanged
# tree keeps its tag and loads nothing, and a changed one never reuses a tag.
#
#   [IMAGE_REF=COMMIT] hack/image.sh [compile|pack]
#
# IMAGE_REF takes the programs of another commit, which are built once; the tag
# names the commit. "compile" only fills the compiler's cache, for the image that
# is built later. "pack" writes the archive and leaves the cluster alone.
# shellcheck source=hack/lib/lib.sh
source "$(dirname "$0")/lib/lib.sh"
# shellcheck source=hack/lib/engine.sh
source "$LIB/engine.sh"

repository=${IMAGE_REPOSITORY:-ghcr.io/zkensemble/zookeeper-operator}
tree=$ROOT
[[ -z ${IMAGE_REF:-} ]] || tree=$("$LIB/tree.sh" "$IMAGE_REF")

# The tool that packs the image of a release packs this one too.
packer=$("$LIB/tool.sh" release)

# Only an image with a VERSION names its commit. Otherwise every commit would change the tag.
commit=${COMMIT:-}
if [[ -z $commit && -n ${VERSION:-} && $tree == "$ROOT" ]]; then
  commit=$(git -C "$ROOT" describe --always --dirty --abbrev=12 --exclude '*' 2>/dev/null || true)
fi

# compile OUTPUT builds the programs.
compile() {
  log "building the programs"
  (cd "$tree" && GOOS=linux go build -buildvcs=false -trimpath \
    -ldflags "-s -w -X github.com/zkensemble/zookeeper-operator/internal/version.commit=$commit" -o "$1" ./cmd/...)
}

pack() {
  local reference=$1 folder=$2
  [[ $tree == "$ROOT" ]] || compile "$rootfs/"
  IMAGE=$reference GOARCH=$(go env GOARCH) "$packer" archive "$rootfs" "$folder/image.tar"
}

if [[ ${1:-} == compile ]]; then
  compile /dev/null
  exit
fi
# The folder's content is the image.
rootfs=$(mktemp -d)
trap 'rm -rf "$rootfs"' EXIT
if [[ $tree == "$ROOT" ]]; then
  compile "$rootfs/"
  tag=${VERSION:-dev-$(key "$HACK/image.sh" "$packer" "$rootfs"/*)}
else
  tag=commit-$(basename "$tree" | cut -c1-12)-$(key "$HACK/image.sh" "$packer" <(go env GOARCH))
fi
reference=$repository:$tag
# Few are needed again: keep the newest ones.
find "$CACHE/operator" -mindepth 1 -maxdepth 1 -mtime +2 -exec rm -rf {} + 2>/dev/null || true
[[ $tag != "${VERSION:-}" ]] || rm -rf "$CACHE/operator/$tag"
keep "$CACHE/operator/$tag" pack "$reference"
log "the image is in $CACHE/operator/$tag/image.tar"
if [[ ${1:-} == pack ]]; then
  echo "$reference"
  exit
fi
if use_engine; then
  "$LIB/load.sh" "$reference" "$CACHE/operator/$tag/image.tar"
fi
[[ $tree != "$ROOT" ]] || echo "$reference" >"$CACHE/image-ref"
echo "$reference"
