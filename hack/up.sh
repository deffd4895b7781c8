#!/usr/bin/env bash
# From nothing to a running ensemble: the cluster, the operator, the example of
# the documents, and one value written through one member and read from another.
# It also builds the plugin, and prints a PATH that has it.
# shellcheck source=hack/lib/lib.sh
source "$(dirname "$0")/lib/lib.sh"
# shellcheck source=hack/lib/engine.sh
source "$LIB/engine.sh"

# through MEMBER COMMAND... runs a command of zkCli.sh. The client has a Pod of its own: in that of
# a member it would take the server's memory.
through() { kubectl exec zk-hello -- zkCli.sh -server "zk-$1.zk-servers:2181" "${@:2}"; }

status() { kubectl get zookeeperensemble zk --output "jsonpath={$1}" 2>/dev/null; }

# await_ready shows what the operator waits for while it waits.
await_ready() {
  local end=$(($(date +%s) + 300)) last='' now
  until [[ $(status '.status.conditions[?(@.type=="Ready")].status') == True ]]; do
    now=$(status '.status.conditions[?(@.type=="Ready")].reason}: {.status.conditions[?(@.type=="Ready")].message')
    if [[ -n ${now%: } && $now != "$last" ]]; then
      log "zk: $now"
      last=$now
    fi
    (($(date +%s) < end)) || die "the ensemble zk did not become ready: kubectl describe zke zk"
    sleep 1
  done
}

show_progress
"$HACK/cluster.sh" up "${ZOOKEEPER_VERSIONS[-1]}"
"$LIB/operator.sh"
use_engine
log "building kubectl zk"
plugin=$CACHE/plugin
mkdir -p "$plugin"
go build -C "$ROOT" -ldflags '-s -w' -o "$plugin/kubectl-zk" ./cmd/kubectl-zk
cp "$HACK/release/kubectl_complete-zk" "$plugin"
log "creating the ensemble of docs/examples/quickstart.yaml"
kubectl apply --filename "$ROOT/docs/examples/quickstart.yaml" >&2
await_ready

value="written at $(date +%T)"
log "writing a value through member 0, reading it through member 1"
image=$(kubectl get pod zk-0 --output 'jsonpath={.spec.containers[0].image}')
kubectl delete pod zk-hello --ignore-not-found --now >/dev/null # that of a run that failed
kubectl run zk-hello --image="$image" --restart=Never --command -- sleep 600 >/dev/null
kubectl wait pod/zk-hello --for=condition=Ready --timeout=2m >/dev/null
through 0 create /hello >/dev/null 2>&1 || true
through 0 set /hello "$value" >/dev/null 2>&1 || die "the Pod zk-hello cannot write through member 0; does the cluster's DNS know zk-0.zk-servers?"
# A follower may lag behind; sync makes it catch up before it answers.
through 1 sync / >/dev/null 2>&1 || die "the Pod zk-hello cannot reach member 1; does the cluster's DNS know zk-1.zk-servers?"
read_back=$(through 1 get /hello 2>/dev/null | grep '^written at' || true)
[[ $read_back == "$value" ]] || die "wrote '$value' through member 0, read '$read_back' through member 1"
kubectl delete pod zk-hello --now >/dev/null

echo
kubectl get zookeeperensembles,pods
printf '\n%s\n' "$(status '.status.conditions[?(@.type=="Ready")].message')"
printf 'member 0 wrote and member 1 read: %s\n\n' "$read_back"
helm=$("$LIB/tool.sh" helm)
printf 'To look around, with kubectl, kubectl zk and helm:\n\n  export KUBECONFIG=%q\n' "$KUBECONFIG"
# shellcheck disable=SC2016 # for the reader's shell
printf '  export PATH=%q:%q:%q:$PATH\n' "$plugin" "${KUBECTL%/*}" "${helm%/*}"
echo '  kubectl zk status zk'
