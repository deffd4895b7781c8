#!/usr/bin/env bash
# Makes a node of the test cluster fail, and brings it back.
#
#   hack/lib/node.sh stop|start|pause|unpause|cut|heal NODE
#   hack/lib/node.sh mute|unmute NODE ADDRESS PORT...
#   hack/lib/node.sh kill|freeze|thaw NODE PROGRAM
#   hack/lib/node.sh isolate|reconnect NODE ADDRESS
#   hack/lib/node.sh block|unblock NODE NAME [IPTABLES-MATCH...]
#   hack/lib/node.sh block-dns|unblock-dns|reset NODE
#   hack/lib/node.sh member NODE ACTION FOLDER [POD-UID]
#   hack/lib/node.sh exec NODE COMMAND...
#   hack/lib/node.sh list
#
# stop is a power-off (everything in the node is killed at once), pause freezes
# it, cut drops every packet between the node and the rest, its Pods included.
# mute drops what the Pod with the address, on the node, sends to the ports of
# any other Pod; kill ends a program at once, in whichever container of the node
# it runs, and freeze stops it. isolate drops the traffic of the Pod with an IPv4
# address, and block-dns the DNS queries to the node's Pods. member runs member.sh
# in the node. reset undoes what make chaos does to a node.
# NODE is the name that kubectl shows, or its last part (worker2).
# shellcheck source=hack/lib/lib.sh
source "$(dirname "$0")/lib.sh"
# shellcheck source=hack/lib/engine.sh
source "$LIB/engine.sh"

action=${1:-}
use_engine || die "there is no cluster: make cluster"
if [[ $action == list ]]; then
  printf '%s\n' "${NODES[@]}"
  exit
fi
node=${2:?usage: hack/lib/node.sh ACTION NODE; the top of the script lists the actions}
[[ $node == "$CLUSTER"-* ]] || node=$CLUSTER-$node

# The rules go with the node's power, so start heals as well.
filter() {
  local rule tools=iptables
  ! grep -qs 'ipFamily: dual' "$CLUSTER_STATE/kind.yaml" || tools+=' ip6tables'
  while read -r rule; do
    on "$node" sh -ec "for tool in $tools; do \$tool -w -D $rule 2>/dev/null || true; [ $1 = heal ] || \$tool -w -I $rule; done" </dev/null ||
      [[ $1 == heal ]]
  done <<'RULES'
INPUT -i eth0 -j DROP
OUTPUT -o eth0 -j DROP
FORWARD -i eth0 -j DROP
FORWARD -o eth0 -j DROP
RULES
}

# tables ADDRESS ARGUMENT... calls the packet filter of the address's family.
tables() { on "$node" "$([[ $1 == *:* ]] && echo ip6tables || echo iptables)" -w "${@:2}"; }

# mute ADDRESS PORT... adds a rule for each port, unless it is there.
mute() {
  local port rule
  for port in "${@:2}"; do
    rule=(FORWARD --source "$1" --protocol tcp --dport "$port" --jump DROP)
    tables "$1" -C "${rule[@]}" 2>/dev/null || tables "$1" -I "${rule[@]}"
  done
}

unmute() {
  local port
  for port in "${@:2}"; do
    tables "$1" -D FORWARD --source "$1" --protocol tcp --dport "$port" --jump DROP 2>/dev/null || true
  done
}

# block NAME MATCH... drops the forwarded packets that match any of the iptables expressions.
block() {
  # shellcheck disable=SC2016 # expanded in the node
  on "$node" sh -ec 'for match; do iptables -w -I FORWARD $match -m comment --comment "e2e-block-$0-end" -j DROP; done' "$@"
}

# unblock PATTERN removes the rules of block whose name matches.
unblock() {
  # shellcheck disable=SC2016 # expanded in the node
  on "$node" sh -ec 'iptables -w -S FORWARD | sed -n "/e2e-block-$0-end/s/^-A/-D/p" | xargs -r -L 1 iptables -w' "$1"
}

signal() { on "$node" pkill --signal "$1" --full "^${2:?which program}( |$)"; }

reset() {
  on "$node" true 2>/dev/null || "$ENGINE" start "$node" >/dev/null
  [[ $node != "$CONTROL_PLANE" ]] || signal CONT kube-apiserver
  # shellcheck disable=SC2016 # expanded in the node
  on "$node" sh -c 'for marker in /var/local-path-provisioner/*.frozen; do [ ! -e "$marker" ] || fsfreeze --unfreeze "${marker%.frozen}"; rm -f "$marker"; done'
  unblock '.*'
  on "$node" sh -c 'rm -f /var/local-path-provisioner/*/filler'
}

case $action in
stop) "$ENGINE" kill --signal KILL "$node" >/dev/null ;;
start | pause | unpause) "$ENGINE" "$action" "$node" >/dev/null ;;
cut | heal) filter "$action" ;;
mute | unmute | block | unblock) "$action" "${@:3}" ;;
kill) signal KILL "${3:-}" ;;
freeze) signal STOP "${3:-}" ;;
thaw) signal CONT "${3:-}" ;;
isolate) block "${3:?which address}" "--source $3" "--destination $3" ;;
reconnect) unblock "${3:?which address}" ;;
block-dns) block dns '--protocol udp --dport 53' '--protocol tcp --dport 53' ;;
unblock-dns) unblock dns ;;
member) on "$node" bash -c "$(<"$LIB/member.sh")" member.sh "${@:3}" ;;
reset) reset ;;
exec) on "$node" "${@:3}" ;;
*) die "unknown action $action" ;;
esac
log "$node: $action"
