#!/usr/bin/env bash
# Runs CoreDNS on every node, so that a pod's DNS queries do not depend on any other node. Sourced, never run.
# The DaemonSet is a copy of kubeadm's Deployment. The Deployment stays with no replicas, because kubeadm needs it to
# upgrade CoreDNS and to migrate the Corefile.
load shell/kube/api shell/kube/explain

DNS_DAEMONSET=coredns-local
DNS_BUDGET=kubeadm-ha-coredns
# The DaemonSet's annotation with the former replica count of the Deployment.
DNS_REPLICAS=kubeadm-ha/replicas

# dns_field OBJECT PATH: prints a field of an object in kube-system, or nothing if either does not exist.
dns_field() {
  kube_query -n kube-system get "$1" --ignore-not-found -o "jsonpath={$2}"
}

# Prints the Deployment's former replica count, or nothing if the DaemonSet does not exist.
dns_former_replicas() {
  dns_field "daemonset/$DNS_DAEMONSET" ".metadata.annotations.$DNS_REPLICAS"
}

# dns_install REPLICAS: creates or updates the DaemonSet, and makes the Service prefer the pod on the client's node.
dns_install() {
  local template
  template=$(dns_field deployment/coredns .spec.template)
  [ -n "$template" ] || return 0
  dns_distribute '"PreferSameNode"'
  dns_manifest "$1" "$(dns_probe_often <<<"$template")" >"$INPUT/dns.json"
  poll 120 "the API server to accept the CoreDNS DaemonSet" kube_apply --field-manager=kubeadm-ha -f "$INPUT/dns.json"
  # A budget with maxUnavailable allows no eviction at all if it also matches the pods of a DaemonSet.
  kube_retry -n kube-system delete poddisruptionbudget "$DNS_BUDGET" --ignore-not-found
}

# A new pod that misses its first readiness probe delays a rollout by one probe period, on each node in turn. This filter
# shortens the default period in a pod template. A pod still becomes unready only after 30 s of failures.
dns_probe_often() {
  sed -E 's/("readinessProbe":\{"failureThreshold":)3(,"httpGet":\{[^{}]*\},"periodSeconds":)10,/\115\22,/'
}

# dns_manifest REPLICAS TEMPLATE: an update starts the new pod on a node before it stops the old pod, so the rules that
# keep replicas apart are removed.
dns_manifest() {
  local label='{"kubeadm-ha/dns": "local"}'
  kubectl patch --local --filename=- --output=json --type=merge --patch='{"spec": {"template": {
    "metadata": {"labels": '"$label"'},
    "spec": {"tolerations": [{"operator": "Exists"}], "affinity": {"podAntiAffinity": null},
             "topologySpreadConstraints": null}}}}' <<DAEMONSET
{"apiVersion": "apps/v1", "kind": "DaemonSet",
 "metadata": {"name": "$DNS_DAEMONSET", "namespace": "kube-system", "labels": {"k8s-app": "kube-dns"},
              "annotations": {"$DNS_REPLICAS": "$1"}},
 "spec": {"selector": {"matchLabels": $label}, "template": $2,
          "updateStrategy": {"rollingUpdate": {"maxSurge": "10%", "maxUnavailable": 0}}}}
DAEMONSET
}

dns_uninstall() {
  dns_distribute null
  kube_retry -n kube-system delete daemonset "$DNS_DAEMONSET" --ignore-not-found --wait=false
}

dns_distribute() {
  kube_retry -n kube-system patch service kube-dns --type=merge --patch="{\"spec\": {\"trafficDistribution\": $1}}"
}

dns_scale() {
  kube_retry -n kube-system scale deployment/coredns --replicas="$1"
}

# Creates a PodDisruptionBudget for the Deployment, so that parallel drains cannot evict all replicas. kubeadm creates
# no such budget. If another budget may match CoreDNS, deletes kubeadm-ha's budget instead, because a pod that matches
# two budgets cannot be evicted at all.
dns_guard_replicas() {
  local budgets own=$DNS_BUDGET
  budgets=$(kube_query -n kube-system get poddisruptionbudgets \
    -o 'jsonpath={range .items[*]}{.metadata.name} {.spec.selector.matchLabels}{"\n"}{end}' |
    awk 'NF == 1 || /"k8s-app":"kube-dns"/ { print $1 }')
  if grep -qvxE "($own)?" <<<"$budgets"; then
    kube_retry -n kube-system delete poddisruptionbudget "$own" --ignore-not-found
  elif [ -z "$budgets" ]; then
    poll 120 "the API server to create the PodDisruptionBudget for CoreDNS" dns_create_budget "$own"
  fi
}

dns_create_budget() {
  kube -n kube-system get poddisruptionbudget "$1" || kube create -f - <<BUDGET
{"apiVersion": "policy/v1", "kind": "PodDisruptionBudget", "metadata": {"name": "$1", "namespace": "kube-system"},
 "spec": {"maxUnavailable": 1, "unhealthyPodEvictionPolicy": "AlwaysAllow",
          "selector": {"matchLabels": {"k8s-app": "kube-dns"}}}}
BUDGET
}

# Prints how many replicas of the Deployment are available.
dns_available() {
  local count
  count=$(dns_field deployment/coredns .status.availableReplicas) || exit 1
  echo "${count:-0}"
}

# dns_await_replicas [AVAILABLE]: AVAILABLE is the output of dns_available before the change. Without it, all replicas
# must become available.
dns_await_replicas() {
  CAUSE="explain_pods kube-system -l k8s-app=kube-dns" \
    poll 300 "the CoreDNS rollout to finish" dns_is_rolled_out "${1:-}"
}

# Old replicas that work stay until new ones are available, so a retry does not accept a change that breaks CoreDNS.
dns_is_rolled_out() {
  local status generation observed wanted total updated available
  local format='{.metadata.generation}|{.status.observedGeneration}|{.spec.replicas}|{.status.replicas}|'
  format+='{.status.updatedReplicas}|{.status.availableReplicas}'
  ! kube -n kube-system rollout status deployment/coredns --timeout=5s || return 0
  [ -n "$1" ] || return 1
  [ "$1" != 0 ] || return 0
  status=$(kube -n kube-system get deployment/coredns -o "jsonpath=$format") || return 1
  IFS='|' read -r generation observed wanted total updated available <<<"$status"
  ((observed == generation && updated == wanted && total == wanted && available >= $1))
}
