#!/usr/bin/env bash
# What kubeadm has in the cluster beside the control plane: kube-proxy and CoreDNS. Where somebody has taken one of them
# away, as kube-proxy for Cilium, it stays away. Sourced, never run.
load shell/kube/api shell/kube/node

# What there is of them, a line "NAME IMAGE" each.
ADDONS=$INPUT/addons

addons_read() {
  kube_query -n kube-system get daemonset/kube-proxy deployment/coredns --ignore-not-found \
    -o 'jsonpath={range .items[*]}{.metadata.name} {.spec.template.spec.containers[0].image}{"\n"}{end}' >"$ADDONS"
}

# addons_image NAME: nothing where there is none.
addons_image() {
  sed -n "s/^$1 //p" "$ADDONS"
}

# Whether they are of the version that is configured.
addons_are_current() {
  addons_read
  addons_proxy_is_current && addons_dns_is_current
}

addons_proxy_is_current() {
  local image
  image=$(addons_image kube-proxy)
  [ -z "$image" ] || [ "${image##*:v}" = "$(node_version)" ]
}

# One that somebody has brought may be newer than kubeadm's. One whose configuration kubeadm cannot carry over stays
# with whoever has said so, by ignoring its check of that.
addons_dns_is_current() {
  local image wanted
  image=$(addons_image coredns)
  wanted=$(kubeadm config images list --config "$INPUT/kubeadm.yaml" 2>/dev/null | grep '/coredns:')
  [ -z "$image" ] || ! is_older "${image##*:v}" "${wanted##*:v}" ||
    grep -qiE '^ *- (CoreDNSMigration|CoreDNSUnsupportedPlugins)$' "$INPUT/kubeadm.yaml"
}

# Workers that give up their pods at the same time must not take all of cluster DNS with them, which kubeadm does not
# see to. A pod of two budgets cannot be evicted at all: whoever has one that may be for it has the say.
addons_guard_dns() {
  local budgets own=kubeadm-ha-coredns
  budgets=$(kube_query -n kube-system get poddisruptionbudgets \
    -o 'jsonpath={range .items[*]}{.metadata.name} {.spec.selector.matchLabels}{"\n"}{end}' |
    awk 'NF == 1 || /"k8s-app":"kube-dns"/ { print $1 }')
  if grep -qvxE "($own)?" <<<"$budgets"; then
    kube_retry -n kube-system delete poddisruptionbudget "$own" --ignore-not-found
  elif [ -z "$budgets" ]; then
    poll 120 "the API server to take a disruption budget for cluster DNS" addons_create_budget "$own"
  fi
}

addons_create_budget() {
  kube -n kube-system get poddisruptionbudget "$1" || kube create -f - <<BUDGET
{"apiVersion": "policy/v1", "kind": "PodDisruptionBudget", "metadata": {"name": "$1", "namespace": "kube-system"},
 "spec": {"maxUnavailable": 1, "unhealthyPodEvictionPolicy": "AlwaysAllow",
          "selector": {"matchLabels": {"k8s-app": "kube-dns"}}}}
BUDGET
}

# What is configured of kube-proxy, and another version of both.
addons_publish() {
  addons_read
  [ -z "$(addons_image coredns)" ] || addons_guard_dns
  [ -z "$(addons_image kube-proxy)" ] || addons_publish_proxy
  addons_dns_is_current || {
    addons_phase coredns
    poll 300 "CoreDNS to run" kube -n kube-system rollout status deployment/coredns --timeout=5s
  }
}

# Its pods read their settings when they start; with another version all of them do. Settings may have changed by a run
# that was interrupted, too.
addons_publish_proxy() {
  local same="" settings
  ! addons_proxy_is_current || same=yes
  addons_phase kube-proxy
  if [ -n "$same" ]; then
    settings=$(addons_settings)
    [[ $settings > $(addons_proxy_began) ]] || return 0
    kube_retry -n kube-system rollout restart daemonset/kube-proxy
  fi
  poll 300 "kube-proxy to run on every node" addons_rolled_out kube-system kube-proxy
}

# addons_rolled_out NAMESPACE DAEMONSET: whether its new pods are on every node, or on enough nodes to be known to work.
# Kubernetes continues the rollout one node at a time, but stops at an unreachable node until that node is removed.
addons_rolled_out() {
  local told generation seen updated nodes ready='{.status.conditions[?(@.type=="Ready")].status}'
  kube -n "$1" rollout status "daemonset/$2" --timeout=5s && return
  told=$(kube -n "$1" get daemonset "$2" \
    -o 'jsonpath={.metadata.generation} {.status.observedGeneration} {.status.updatedNumberScheduled}') || return 1
  read -r generation seen updated <<<"$told"
  nodes=$(kube get nodes -o "jsonpath={range .items[*]}{.metadata.name} $ready{\"\n\"}{end}") || return 1
  { [ "$seen" = "$generation" ] && [ "${updated:-0}" -gt 10 ]; } || grep -qv ' True$' <<<"$nodes"
}

# addons_phase NAME
addons_phase() {
  logged rollout kubeadm init phase addon "$1" --config "$INPUT/kubeadm.yaml" ||
    fail "kubeadm could not change $1" "" "see $LOGS/rollout.log on $(hostname)"
}

# addons_settings: when somebody last changed those of kube-proxy.
addons_settings() {
  kube_query -n kube-system get configmap kube-proxy \
    -o 'go-template={{range .metadata.managedFields}}{{.time}}{{"\n"}}{{end}}' | sort | tail -n 1
}

# addons_proxy_began: when the oldest kube-proxy did.
addons_proxy_began() {
  kube_query -n kube-system get pods -l k8s-app=kube-proxy \
    -o 'go-template={{range .items}}{{with .status.startTime}}{{.}}{{"\n"}}{{end}}{{end}}' | sort | head -n 1
}
