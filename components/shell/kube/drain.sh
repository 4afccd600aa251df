#!/usr/bin/env bash
# Cordons, drains and deletes a node. Sourced, never run.
load shell/kube/api shell/kube/disruption

# The annotation on a Node that is being removed.
DRAIN_MARK=kubeadm-ha/leaving

# drain_mark NODE: cordons and annotates the node. If the node is added back to the configuration, the annotation shows
# that kubeadm-ha cordoned it and may uncordon it.
drain_mark() {
  kube_retry annotate node "$1" --overwrite "$DRAIN_MARK=true"
  kube_retry cordon "$1"
}

# drain_unmark NODE: uncordons the node and removes the annotation.
drain_unmark() {
  kube_retry uncordon "$1"
  kube_retry annotate node "$1" "$DRAIN_MARK-"
}

# drain_revert NODE: uncordons the node only if drain_mark cordoned it. A node that someone else cordoned stays
# cordoned.
drain_revert() {
  local mark
  mark=$(kube_query get node "$1" -o "jsonpath={.metadata.annotations.$DRAIN_MARK}")
  [ -z "$mark" ] || drain_unmark "$1"
}

# drain_readiness NODE: prints the status of the Ready condition: True, False or Unknown. Prints nothing if the Node
# does not exist, because a cloud controller may delete it.
drain_readiness() {
  kube_query get node "$1" --ignore-not-found -o 'jsonpath={.status.conditions[?(@.type=="Ready")].status}'
}

# drain_left_on NODE: prints NAMESPACE/NAME of each pod that the drain still has to evict.
drain_left_on() {
  kube_query get pods --all-namespaces --field-selector "spec.nodeName=$1" -o "go-template=$KUBE_PODS_MOVED" |
    awk '!/^-/ { printf "%s/%s ", $2, $3 }'
}

# drain_await_dns NODE: if only this node has a ready CoreDNS replica, waits up to 30 s for a replica on another node. A
# new replica takes 10 s to become ready.
drain_await_dns() {
  local end=$((SECONDS + 30))
  until drain_spares_dns "$1" || [ "$SECONDS" -ge "$end" ]; do sleep 0.5; done
}

# drain_spares_dns NODE: succeeds if the node has no CoreDNS replica, or if another node has a ready replica. Also
# succeeds if the pods cannot be listed.
drain_spares_dns() {
  local pods ready='{.status.conditions[?(@.type=="Ready")].status}'
  pods=$(kube -n kube-system get pods -l k8s-app=kube-dns \
    -o 'jsonpath={range .items[*]}{.spec.nodeName} '"$ready"'{"\n"}{end}' 2>/dev/null) || return 0
  awk -v node="$1" '$1 == node { here = 1 } $1 != node && $2 == "True" { there = 1 } END { exit here && !there }' \
    <<<"$pods"
}

# drain_node NODE SECONDS: drains the node. Returns early if the node stops being Ready.
drain_node() {
  local node=$1 end=$((SECONDS + $2)) ready
  begin "draining $node"
  disruption_announce "$node" warn
  drain_await_dns "$node"
  # Drain in short attempts: a Node stays Ready for 40 s after its machine fails, and one long drain would not notice
  # the failure. Do not wait for terminated pods that only a finalizer keeps.
  until logged drain kube drain "$node" --ignore-daemonsets --delete-emptydir-data --force --timeout=20s \
    --skip-wait-for-delete-timeout=20 2>/dev/null; do
    ready=$(drain_readiness "$node")
    if [ "$ready" != True ]; then
      say "$node is no longer Ready; stopping the drain, so its remaining pods are lost"
      return
    fi
    [ "$SECONDS" -lt "$end" ] ||
      fail "$node could not be drained in $2 s; remaining pods: $(drain_left_on "$node")" "pods that can be evicted" \
        "$(printf '%s' "see 'kubectl get poddisruptionbudgets --all-namespaces'; " \
          "run 'pulumi up' again to resume the drain; $node stays cordoned until then")"
    # Avoid a busy loop, because a rejected drain fails immediately.
    sleep 1
  done
}

# drain_if_alive NODE SECONDS: drains the node if it is Ready. SECONDS is the timeout.
drain_if_alive() {
  local ready
  # Assign the status before testing it, so that an API failure stops the script. Inside the `if`, the failure would
  # look like a node that is not Ready.
  ready=$(drain_readiness "$1")
  if [ "$ready" = True ]; then
    drain_node "$1" "$2"
  else
    say "$1 is not Ready; skipping the drain, so its pods are lost"
  fi
}

# drain_and_delete NODE SECONDS: drains the node if it is Ready, then deletes the Node. SECONDS is the drain timeout.
drain_and_delete() {
  drain_if_alive "$1" "$2"
  kube_retry delete node "$1" --ignore-not-found --wait=false
  say "$1 has left the cluster"
}
