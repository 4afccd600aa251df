#!/usr/bin/env bash
# How a node leaves the cluster. Sourced, never run.
load shell/kube/api

# At a Node that leaves.
DRAIN_MARK=kubeadm-ha/leaving

# drain_mark NODE: no pod comes to it any more. One that comes back to the lists is known by the mark, and uncordoned.
drain_mark() {
  kube_retry annotate node "$1" --overwrite "$DRAIN_MARK=true"
  kube_retry cordon "$1"
}

# drain_unmark NODE: pods may come to it again.
drain_unmark() {
  kube_retry uncordon "$1"
  kube_retry annotate node "$1" "$DRAIN_MARK-"
}

# drain_revert NODE: the same, where it was marked. Whoever else has cordoned it meant it.
drain_revert() {
  local mark
  mark=$(kube_query get node "$1" -o "jsonpath={.metadata.annotations.$DRAIN_MARK}")
  [ -z "$mark" ] || drain_unmark "$1"
}

# drain_readiness NODE: True, False or Unknown; nothing where there is none, for a cloud's controller may delete it.
drain_readiness() {
  kube_query get node "$1" --ignore-not-found -o 'jsonpath={.status.conditions[?(@.type=="Ready")].status}'
}

# drain_left_on NODE: pods that a drain has to move, each with its namespace.
drain_left_on() {
  kube_query get pods --all-namespaces --field-selector "spec.nodeName=$1" -o "go-template=$KUBE_PODS_MOVED" |
    awk '!/^-/ { printf "%s/%s ", $2, $3 }'
}

# drain_await_dns NODE: a replica of cluster DNS takes 10 s until it counts as ready. Where the only one that does is
# here, another one is given half a minute.
drain_await_dns() {
  local end=$((SECONDS + 30))
  until drain_spares_dns "$1" || [ "$SECONDS" -ge "$end" ]; do sleep 0.5; done
}

# drain_spares_dns NODE: whether there is none here, or a ready one elsewhere. Who may not ask does not wait.
drain_spares_dns() {
  local pods ready='{.status.conditions[?(@.type=="Ready")].status}'
  pods=$(kube -n kube-system get pods -l k8s-app=kube-dns \
    -o 'jsonpath={range .items[*]}{.spec.nodeName} '"$ready"'{"\n"}{end}' 2>/dev/null) || return 0
  awk -v node="$1" '$1 == node { here = 1 } $1 != node && $2 == "True" { there = 1 } END { exit here && !there }' \
    <<<"$pods"
}

# drain_node NODE SECONDS: until its pods have left, or it turns out to be dead.
drain_node() {
  local node=$1 end=$((SECONDS + $2)) ready
  begin "draining $node"
  drain_await_dns "$node"
  # A Node looks Ready for 40 s after its machine died; so one long drain would be a wait for nobody.
  # Nor is a pod waited for that has ended, and that a finalizer keeps.
  until logged drain kube drain "$node" --ignore-daemonsets --delete-emptydir-data --force --timeout=20s \
    --skip-wait-for-delete-timeout=20 2>/dev/null; do
    ready=$(drain_readiness "$node")
    if [ "$ready" != True ]; then
      say "$node does not answer any more; its pods are lost"
      return
    fi
    [ "$SECONDS" -lt "$end" ] ||
      fail "$node could not be drained in $2 s; left on it: $(drain_left_on "$node")" "pods that may be moved" \
        "$(printf '%s' "see 'kubectl get poddisruptionbudgets --all-namespaces'; " \
          "'pulumi up' goes on with the drain, and $node stays cordoned until then")"
    # A drain that is refused fails at once.
    sleep 1
  done
}

# drain_if_alive NODE SECONDS
drain_if_alive() {
  local ready
  # Who does not answer has said nothing of it.
  ready=$(drain_readiness "$1")
  if [ "$ready" = True ]; then drain_node "$1" "$2"; else say "$1 is not Ready; its pods are lost"; fi
}

# drain_and_delete NODE SECONDS
drain_and_delete() {
  drain_if_alive "$1" "$2"
  kube_retry delete node "$1" --ignore-not-found --wait=false
  say "$1 has left"
}
