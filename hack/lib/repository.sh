#!/usr/bin/env bash
# Sourced after lib.sh: the GitHub repository that publishes this tree. It is GITHUB_REPOSITORY,
# or else the remote "origin" if that is on GitHub, or else the upstream repository.

UPSTREAM=zkensemble/zookeeper-operator

origin_repository() {
  local url
  url=$(git -C "$ROOT" config --get remote.origin.url 2>/dev/null) || return 0
  url=${url%/}
  [[ ! ${url%.git} =~ [@/]github\.com(:[0-9]+)?[:/]([^/]+/[^/]+)$ ]] || echo "${BASH_REMATCH[2]}"
}

REPOSITORY=${GITHUB_REPOSITORY:-$(origin_repository)}
# GitHub ignores case, and image names must be in lower case. One spelling also keeps a release reproducible.
REPOSITORY=${REPOSITORY,,}
REPOSITORY=${REPOSITORY:-$UPSTREAM}
HOMEPAGE=https://github.com/$REPOSITORY
REGISTRY=ghcr.io/${REPOSITORY%%/*}

is_fork() { [[ ${REPOSITORY%%/*} != "${UPSTREAM%%/*}" ]]; }

check_repository() {
  [[ $REPOSITORY =~ ^[a-z0-9]+((_|-+)[a-z0-9]+)*/[a-z0-9._-]+$ ]] ||
    die "the repository is '$REPOSITORY'. Set GITHUB_REPOSITORY to OWNER/NAME, with an owner that is valid in an image name"
}

# retarget PATH... replaces the upstream registry and URLs in files and folders, and fails if one remains.
# The API group and the names of templates contain the upstream owner too, and do not change.
retarget() {
  local left
  find "$@" -type f -exec sed --in-place --expression "s#ghcr\.io/${UPSTREAM%%/*}/#$REGISTRY/#g" \
    --expression "s#https://github\.com/$UPSTREAM#$HOMEPAGE#g" {} +
  is_fork || return 0
  left=$(grep --recursive --line-number --with-filename --extended-regexp \
    "\.(io|com)[/:]${UPSTREAM%%/*}([^[:alnum:]_.-]|\$)|//${UPSTREAM%%/*}\.github\.io" "$@") || return 0
  die "these lines would send the users of $REPOSITORY to $UPSTREAM. Write them as ghcr.io/$UPSTREAM or https://github.com/$UPSTREAM:
$left"
}

# missing_release prints the baseline's commit if the Git history lacks it.
missing_release() {
  git -C "$ROOT" cat-file -e "$(baseline)^{commit}" 2>/dev/null || baseline
}

# allow_other_history lets a fork with a rewritten or shallow history pass the compatibility gates.
allow_other_history() {
  local commit
  is_fork || return 0
  commit=$(missing_release)
  [[ -n $commit ]] || return 0
  log "the history of $REPOSITORY lacks the released commit ${commit:0:7}: skipping the tests that compare with earlier commits"
  export ZK_NO_HISTORY=1
}
