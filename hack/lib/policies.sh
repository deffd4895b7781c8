#!/usr/bin/env bash
# Has the test cluster enforce network policies, or no longer.
#
#   hack/lib/policies.sh prepare|on|off
#
# A cluster of published images always does. For one that was built here,
# kube-router runs on this host, in the network of each worker. It is off for most
# specs: its rules come before those by which they cut a node off.
# shellcheck source=hack/lib/lib.sh
source "$(dirname "$0")/lib.sh"
# shellcheck source=hack/lib/engine.sh
source "$LIB/engine.sh"

use_engine || die "there is no cluster: make cluster"
[[ $WAY == built ]] || exit 0
if [[ ${1:-} == @(prepare|on) ]]; then
  router=$("$LIB/tool.sh" kube-router)
  "$LIB/tool.sh" ipset >/dev/null
fi

# in_network NODE COMMAND... runs a command of this host in the network of a node.
in_network() { nsenter --target "$("$ENGINE" inspect --format '{{.State.Pid}}' "$1")" --net "${@:2}"; }

# kube-router creates its chains at once, but jumps to this one only after it has applied the policies.
enforces() { in_network "$1" iptables-save -t filter | grep -e '-j KUBE-NWPLCY-TAIL' >/dev/null; }

start() {
  local api
  api=$(kubectl get node "$CONTROL_PLANE" --output 'jsonpath={.status.addresses[0].address}')
  # shellcheck disable=SC2016 # expanded by the inner shell
  in_network "$1" setsid --fork sh -c 'echo $$ >"$0" && exec "$@"' "$CLUSTER_STATE/kube-router-$1.pid" \
    "$router" "$KUBECONFIG" "https://$api:6443" "$1" </dev/null &>"$CLUSTER_STATE/kube-router-$1.log"
  retry 60 enforces "$1" || die "kube-router writes no rules, see $CLUSTER_STATE/kube-router-$1.log"
}

stop() {
  local rules session file=$CLUSTER_STATE/kube-router-$1.pid
  [[ -f $file ]] || return 0
  session=$(<"$file")
  # The name guards against a reused ID. The session includes an iptables-restore that is still running.
  ! pkill --pidfile "$file" --exact kube-router || pidwait --session "$session" || true
  rules=$(in_network "$1" iptables-save -t filter | grep -Ev 'KUBE-(ROUTER|NWPLCY|POD-FW)')
  in_network "$1" iptables-restore <<<"$rules"
  rm "$file"
}

for node in "${WORKERS[@]}"; do
  case ${1:-} in
  prepare) ;;
  on) stop "$node" && start "$node" ;;
  off) stop "$node" ;;
  *) die "usage: hack/lib/policies.sh prepare|on|off" ;;
  esac
done
