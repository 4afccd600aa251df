#!/usr/bin/env bash
# Verifies that pods reach pods on other nodes and cluster DNS, or reports what the cluster still needs.
#
#   verify.sh flannel|none
#   verify.sh flannel kube-router   also verifies that a NetworkPolicy denies a connection to each node
#   verify.sh addon                 if an add-on is the CNI
#
# Input: nodes (their names, one per line), pod-cidr, dns-domain, pki/ca.crt, image (only with an add-on).
# Run on any control-plane node.
# The nodes form a ring: a pod on each node receives full-size packets from the pod on the next node. It also queries
# cluster DNS, and connects to a different node through a Service.
# Guarantees: the test pods are deleted afterwards. A node that is not Ready is skipped with a warning.
# shellcheck disable=SC2016  # the conditions are awk code
set -euo pipefail

# shellcheck source=components/shell/load.sh
. "$(dirname "$0")/../shell/load.sh"
load shell/kube/api shell/kube/addons shell/kube/explain shell/kube/explain-webhook
load network/probe network/check network/results

# A file with one line per configured node: "NAME READY". The word "uninitialized" follows if the node still waits for
# the cloud controller manager.
NODES=$INPUT/node-states
# A file with the test pods on Ready nodes, in the format of probe_list.
PROBES=$INPUT/probes
# "kube-router" if kubeadm-ha enforces NetworkPolicy.
ENGINE=""
# The parts of error messages that depend on the CNI.
POD_FIX="inspect the flannel pod of that node: kubectl -n kube-flannel get pods -o wide"
IMAGE_PROBLEM="the flannel image has no nc or nslookup; use upstream's image"

# select_image IMAGE: prints IMAGE, or the version of flannel that this node has instead. A bundle of a different
# release has a different version, and air-gapped nodes could not pull the default.
select_image() {
  local found
  found=$(ctr -n k8s.io images list -q 2>/dev/null | grep -xE "${1%:*}:v[0-9.]+" | sort -V) || true
  if [[ $1 != */flannel:* || -z $found ]] || grep -qxF "$1" <<<"$found"; then echo "$1"; else echo "${found##*$'\n'}"; fi
}

# shellcheck disable=SC2034  # read by check.sh
use_addon() {
  probe_use_image "$1"
  TUNNEL="the CNI's traffic" PORTS="the CNI's ports" PROXY="the Service proxy" MTU_SETTING="the CNI's MTU"
  POD_FIX="inspect the CNI's pod on that node; if $1 cannot be pulled, set the add-on's checkImage to a BusyBox image"
  IMAGE_PROBLEM="$1 has no nc or nslookup; set the add-on's checkImage to a BusyBox image"
}

read_nodes() {
  local template='{{range .items}}{{.metadata.name}} '
  template+='{{range .status.conditions}}{{if eq .type "Ready"}}{{urlquery .status}}{{end}}{{end}}'
  template+='{{range .spec.taints}}'
  template+='{{if eq .key "node.cloudprovider.kubernetes.io/uninitialized"}} uninitialized{{end}}{{end}}{{"\n"}}{{end}}'
  kube_query get nodes -o "go-template=$template" >"$INPUT/all-nodes"
  awk 'NR == FNR { listed[$1]; next } $1 in listed' "$INPUT/nodes" "$INPUT/all-nodes" >"$NODES"
}

# names CONDITION FILE: the first word of each line that meets the awk condition, separated by spaces.
names() {
  awk "$1 { print \$1 }" "$2" | paste -sd' '
}

read_probes() {
  read_nodes
  poll 120 "the API server to list the network check's pods" list_probes
  awk 'NR == FNR { if ($2 == "True") ready[$1]; next } $1 in ready' "$NODES" "$INPUT/all-probes" >"$PROBES"
}

list_probes() {
  probe_list >"$INPUT/all-probes"
}

# start_probes: starts a test pod on each Ready node. Warns and returns 1 if an admission policy rejects the pods.
start_probes() {
  local error refusal pending end=$((SECONDS + 60))
  if error=$(explain_rejected_pods "$PROBE_NAMESPACE"); then
    warn "the pod network was not verified, because $error"
    return 1
  fi
  # An interrupted run may have left test pods behind.
  poll 120 "the API server to delete the pods of an earlier network check" probe_delete_all
  trap 'probe_delete_all || true' EXIT
  if refusal=$(probe_create_policies 2>&1); then refusal=""; else ENGINE=""; fi
  # shellcheck disable=SC2046  # one argument per node
  until error=$(probe_create $(names '$2 == "True"' "$NODES") 2>&1); do
    if [[ $error =~ ([^[:cntrl:]]*([Ff]orbidden|denied|$EXPLAIN_WEBHOOK)[^[:cntrl:]]*) ]]; then
      warn "the pod network was not verified, because the cluster rejects the test pods: ${BASH_REMATCH[1]}"
      return 1
    fi
    [ "$SECONDS" -lt "$end" ] || fail "cannot create the pods that verify the network: $error"
    sleep 1
  done
  [ -z "$refusal" ] || warn "the policies of the test pods were not created: $(tail -n 1 <<<"$refusal")"
  # One watch is cheaper than polling. The loop handles the pods that fail or start slowly.
  kube_await_ready -n "$PROBE_NAMESPACE" pods --selector "$PROBE_SELECTOR" --timeout=8s >/dev/null || true
  end=$((SECONDS + 180))
  while read_probes; do
    pending=$(awk '$2 == "Pending" || ($2 == "Running" && NF < 4) { print $1; exit }' "$PROBES")
    [ -n "$pending" ] || return 0
    [ "$SECONDS" -lt "$end" ] ||
      fail "a test pod does not start on $pending: $(probe_last_event "$pending")" "a node that can start pods" \
        "$POD_FIX"
    sleep 0.5
  done
}

# A CNI that is configured only for IPv4 still starts the pods of a dual-stack cluster.
require_addresses() {
  local cidrs node addresses
  IFS=, read -ra cidrs <"$INPUT/pod-cidr"
  read -r node _ _ addresses < <(awk -v count="${#cidrs[@]}" '$2 == "Running" && NF - 3 < count' "$PROBES") || return 0
  fail "a pod on $node has only the address $addresses" "one address for each pod CIDR: ${cidrs[*]}" \
    "enable both IP families in the CNI's configuration (docs/networking.md#the-pod-network), then run 'pulumi up'"
}

# Prints "FROM TO ADDRESS…" for a ring: each running test pod connects to the next pod, and the last pod to the first.
list_ring() {
  awk '$2 == "Running" { node[++n] = $1; $2 = $3 = ""; target[n] = $0 }
    END { for (i = 1; n > 1 && i <= n; i++) print node[i], target[i % n + 1] }' "$PROBES"
}

start_traffic_checks() {
  local from to address addresses
  while read -r from to addresses; do
    for address in $addresses; do results_start "$from-$address" check_traffic "$from" "$to" "$address"; done
  done < <(list_ring)
}

start_denial_checks() {
  local link
  while read -ra link; do results_start "${link[1]}-denies" check_denied "${link[@]}"; done < <(list_ring)
}

start_dns_checks() {
  local node
  for node in $(names '$2 == "Running"' "$PROBES"); do results_start "$node-dns" check_dns "$node" "$@"; done
}

# start_service_checks ADDRESS
start_service_checks() {
  local node side
  while read -r node side; do results_start "$node-service" check_service "$node" "$1" "$side"; done < <(
    awk 'NR == FNR { side[$1] = $2; next } $2 == "Running" { nodes[$1]; served[side[$1]] }
      END { for (node in nodes) if ((3 - side[node]) in served) print node, 3 - side[node] }' "$PROBE_SIDES" "$PROBES"
  )
}

verify_denial() {
  begin "verifying that a NetworkPolicy denies a connection"
  results_await start_denial_checks
  ! results_have_failures ||
    results_excuse "the enforcement of NetworkPolicy" "allow it" "$PROBE_NAMESPACE" '?(@.spec.ingress)'
  results_report "that kube-router enforces NetworkPolicy on every node"
}

# verify_dns CNI SERVER ADDRESS: only a CNI add-on can deny the queries. With kube-router, a policy allows them.
verify_dns() {
  begin "verifying cluster DNS"
  results_await start_dns_checks "$2" "$3"
  if [ "$1" = addon ] && results_have_failures; then results_excuse "cluster DNS" "deny the query" kube-system; fi
  results_report
}

# service_address NAMESPACE NAME: prints the cluster IP of a Service, or nothing if the Service does not exist.
service_address() {
  kube_query -n "$1" get service "$2" --ignore-not-found -o 'jsonpath={.spec.clusterIP}'
}

verify_network() {
  local service server api skipped verified="pod traffic and cluster DNS work"
  begin "verifying pod traffic between nodes"
  [ -z "$ENGINE" ] ||
    CAUSE="explain_pods kube-flannel -l k8s-app=kube-router" \
      addons_await 600 "kube-router to run on every node" kube-flannel kube-router
  [ "$1" != flannel ] ||
    CAUSE="explain_pods kube-flannel" addons_await 600 "flannel to run on every node" kube-flannel flannel
  read_nodes
  start_probes || return 0
  if [ -n "$(names "\$3 == $PROBE_NO_TOOLS" "$PROBES")" ]; then
    warn "the pod network was not verified, because $IMAGE_PROBLEM"
    return
  fi
  require_addresses
  service=$(probe_create_service 2>"$INPUT/error") ||
    warn "Services were not verified, because the test Service was not created: $(tail -n 1 "$INPUT/error")"
  results_await start_traffic_checks
  results_report
  [ -z "$ENGINE" ] || verify_denial

  server=$(service_address kube-system kube-dns)
  api=$(service_address default kubernetes)
  [ -n "$server" ] || warn "cluster DNS was not verified, because there is no Service kube-dns in kube-system"
  # kubeadm's CoreDNS replicas do not tolerate the taint of an uninitialized node.
  if [ -n "$server" ] && [ -n "$(names '$3 != "uninitialized"' "$NODES")" ]; then
    verify_dns "$1" "$server" "$api"
    [ "$1" != addon ] || [ -z "$RESULTS_EXCUSED" ] || verified="pod traffic works"
  else
    verified="pod traffic works"
  fi

  if [ -n "$service" ]; then
    begin "verifying a Service"
    results_await start_service_checks "$service"
    results_report
    [ "$1" != flannel ] || check_host "$service"
  fi

  skipped=$(awk 'FILENAME == ARGV[1] { if ($2 == "Running") done[$1]; next } !($1 in done) { print $1 }' \
    "$PROBES" "$INPUT/nodes" | paste -sd' ')
  [ -z "$skipped" ] || warn "the pod network was not verified on nodes that are not Ready or rejected the pod: $skipped"
  report "$verified on $(grep -c ' Running ' "$PROBES") nodes"
  [ -z "$ENGINE" ] || [ -n "$RESULTS_EXCUSED" ] || report "NetworkPolicy is enforced"
}

report_missing_cni() {
  local waiting
  waiting=$(names '$2 != "True"' "$NODES")
  if [ -z "$waiting" ]; then
    report "all nodes are Ready; pod traffic is not verified with cni: none"
  else
    warn "the cluster needs a pod network (cni: none). Install a CNI plugin with the exported kubeconfig. Until it \
runs, these nodes are not Ready and run no ordinary pods, including CoreDNS: $waiting"
  fi
}

report_missing_cloud_controller() {
  local waiting
  waiting=$(names '$3 == "uninitialized"' "$NODES")
  [ -z "$waiting" ] ||
    warn "the cluster needs a cloud controller manager (cloudProvider: external). Install it with the exported \
kubeconfig. Until it has initialized them, these nodes run no ordinary pods, including CoreDNS: $waiting"
}

main() {
  kube_require_here
  [ "$1" != addon ] || use_addon "$(select_image "$(cat "$INPUT/image")")"
  [ "$1" != flannel ] || ENGINE=${2:-}
  if [ "$1" != none ]; then verify_network "$1"; else read_nodes && report_missing_cni; fi
  report_missing_cloud_controller
}

main "$@" </dev/null
