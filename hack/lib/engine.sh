#!/usr/bin/env bash
# Sourced after lib.sh: which container engine holds the cluster, and how.
#
# Two ways lead to the same cluster. "published": Docker or podman works, so
# nodes and ZooKeeper run the published images. "built", where Docker Hub is silent:
# the images are built from Go modules, Debian and Maven Central, and
# podman runs it. CLUSTER_WAY overrides the choice.

CLUSTER=${CLUSTER:-zookeeper-operator}
CONTROL_PLANE=$CLUSTER-control-plane
WORKERS=("$CLUSTER-worker" "$CLUSTER-worker2" "$CLUSTER-worker3")
NODES=("$CONTROL_PLANE" "${WORKERS[@]}")
CLUSTER_STATE=$CACHE/cluster/$CLUSTER
export SHARED_VOLUMES=$CLUSTER_STATE/shared-volumes
export KUBECONFIG=$CACHE/kubeconfig
[[ $CLUSTER == zookeeper-operator ]] || KUBECONFIG=$CACHE/kubeconfig-$CLUSTER

engine_answers() { timeout 3 "$1" info >/dev/null 2>&1; }
registry_answers() { curl --silent --output /dev/null --max-time 2 https://registry-1.docker.io/v2/ 2>/dev/null; }
can_build() { ((EUID == 0)) && [[ -f /etc/debian_version && $(uname -m) == x86_64 ]]; }

choose_way() {
  WAY=${CLUSTER_WAY:-}
  # An engine may have a mirror or a proxy that curl knows nothing of.
  if [[ -z $WAY ]] && { ! can_build || registry_answers; }; then
    WAY=published
  fi
  if [[ $WAY == published ]]; then
    for ENGINE in docker podman; do
      if engine_answers "$ENGINE"; then
        log "$ENGINE works: using the published images"
        return
      fi
    done
  fi
  [[ ${CLUSTER_WAY:-} != published ]] || die "neither docker nor podman answers: start one of them"
  can_build || die "start Docker or podman; a cluster without their published images needs root on Debian 12 for amd64"
  WAY=built
  ENGINE=podman
  log "using podman, and images built here; CLUSTER_WAY=published takes those of Docker Hub or its mirror"
}

# use_engine takes the engine of the cluster that exists; it fails without one.
use_engine() {
  [[ -f $CLUSTER_STATE/way ]] || return 1
  read -r WAY ENGINE <"$CLUSTER_STATE/way"
  configure_engine
}

# What podman needs on hosts with hybrid control groups and low hard limits.
configure_engine() {
  export KIND_EXPERIMENTAL_PROVIDER=$ENGINE
  [[ $WAY == built ]] || return 0
  export CONTAINERS_CONF=$CACHE/containers.conf
  mkdir -p "$CACHE"
  cat >"$CONTAINERS_CONF" <<'CONF'
[containers]
default_ulimits = ["nofile=20000:20000", "nproc=32768:32768"]
[engine]
runtime = "runc"
CONF
}

# pull IMAGE FOLDER saves a published image as FOLDER/image.tar.
pull() {
  log "pulling $1"
  "$ENGINE" pull --quiet "$1" >/dev/null
  "$ENGINE" save "$1" >"$2/image.tar"
}

# on NODE COMMAND... runs a command in a node.
on() { "$ENGINE" exec --interactive "$@"; }

# everywhere FUNCTION runs "FUNCTION NODE" for all nodes at once.
everywhere() {
  local node pids=() pid failed=0
  for node in "${NODES[@]}"; do
    "$@" "$node" &
    pids+=($!)
  done
  for pid in "${pids[@]}"; do
    wait "$pid" || failed=1
  done
  return "$failed"
}

# find_kubectl sets KUBECTL to the copy that cluster.sh took from a node, whose version matches the cluster.
# A cluster created by an older cluster.sh may have no copy.
find_kubectl() {
  [[ -z ${KUBECTL:-} ]] || return 0
  KUBECTL=$CLUSTER_STATE/kubectl
  [[ -x $KUBECTL ]] || KUBECTL=$("$LIB/binaries.sh" kubectl)
}

kubectl() {
  find_kubectl
  "$KUBECTL" "$@"
}
