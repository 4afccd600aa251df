#!/usr/bin/env bash
# Corrects the immutable fields and flannel's annotations of Nodes, which a restore can bring back from an earlier
# machine.
#
#   nodes.sh inspect     on any node: prints "cidr CIDR" for each network of flannel's bridge, "tunnel MAC ADDRESS" for
#                        each of its VXLAN devices, and "provider-id ID"
#   nodes.sh list        on a control-plane node: prints "node NAME PROVIDER_ID CIDR…" per Node; the ID is escaped.
#                        Also prints "annotations NAME VALUE…" with the tunnel endpoints that flannel has published.
#   nodes.sh recreate    on a control-plane node: deletes Nodes, and creates them again with a patch
#   nodes.sh restart-flannel NAME…   on a control-plane node: restarts flannel on these Nodes
#   nodes.sh register NAME   on a node whose Node was deleted: restarts the kubelet and flannel
#   nodes.sh reroute     on any node: restores the route to the node's own pods
#
# Input of "list": awaited, with a line "NAME" for each Node to wait for, or "NAME cidr" to also wait for its pod CIDR.
# Input of "recreate": patches, with a line "NAME MERGE_PATCH" for each Node, in the order of creation.
# Guarantees: no pod except flannel is deleted. No Node is deleted if an admission webhook rejects its creation.
set -euo pipefail

# shellcheck source=components/shell/load.sh
. "$(dirname "$0")/../../../shell/load.sh"
load shell/kube/api shell/kube/explain-webhook

# Prints "CIDR ADDRESS" for the IPv4 network of the bridge, which has the first address of that network.
bridge_ipv4() {
  ip -o -4 address show dev cni0 2>/dev/null | awk '{ split($4, part, /[.\/]/)
    network = part[1] "." part[2] "." part[3]
    print network "." (part[4] - 1) "/" part[5], network "." part[4] }' || true
}

# While flannel has a wrong CIDR, it takes the bridge's network for that of a different node, and overwrites the
# bridge's route. The IPv6 route has a different metric, so it stays.
reroute() {
  local cidr address
  [ -f /run/flannel/subnet.env ] || return 0
  bridge_ipv4 | while read -r cidr address; do
    ip route replace "$cidr" dev cni0 proto kernel scope link src "$address"
  done
}

tunnels() {
  ip -d -o link show type vxlan 2>/dev/null |
    sed -nE 's/^[0-9]+: flannel(-v6)?\..* link\/ether ([^ ]+) .* local ([^ ]+) .*/tunnel \2 \3/p' || true
}

# A restarted flannel pod writes the Node's CIDR to its subnet file, so only the bridge shows which CIDR the pods use.
inspect() {
  if [ -f /run/flannel/subnet.env ]; then
    bridge_ipv4 | awk '{ print "cidr", $1 }'
    ip -o -6 route show dev cni0 proto kernel 2>/dev/null |
      awk '$1 ~ /\// && $1 !~ /^fe80:/ { print "cidr", $1 }' || true
    tunnels
  fi
  sed -n 's/.*--provider-id=\([^ "]*\).*/provider-id \1/p' /var/lib/kubelet/kubeadm-flags.env
}

# The kubelet creates its Node only at startup, and flannel annotates the Node only at startup.
register() {
  kube_use /etc/kubernetes/kubelet.conf
  kube_retry delete pods -n kube-flannel -l app=flannel "--field-selector=spec.nodeName=$1" --wait=false
  systemctl restart kubelet
}

# shellcheck disable=SC2016  # Go template variables
are_registered() {
  local each='node {{.metadata.name}} {{with .spec.providerID}}{{urlquery .}}{{end}}'
  each+='{{range .spec.podCIDRs}} {{.}}{{end}}{{"\n"}}'
  each+='annotations {{.metadata.name}}{{range $key, $value := .metadata.annotations}}{{if eq $key'
  each+=$(printf ' "flannel.alpha.coreos.com/%s"' backend-data backend-v6-data public-ip public-ipv6)
  each+='}} {{$value}}{{end}}{{end}}'
  KUBE_TIMEOUT=60 kube get nodes -o "go-template={{range .items}}$each{{\"\\n\"}}{{end}}" >"$INPUT/new" || return 1
  mv "$INPUT/new" "$INPUT/nodes"
  awk 'FILENAME == ARGV[1] { if ($1 == "node") found[$2] = $NF; next }
    NF && (!($1 in found) || ($2 == "cidr" && found[$1] !~ /\//)) { print $1 " has not registered"; left = 1 }
    END { exit left }' "$INPUT/nodes" "$INPUT/awaited"
}

# One broken kubelet must not keep the other Nodes from being corrected.
list() {
  attempt poll 45 "the kubelets to register their Nodes" are_registered
  cat "$INPUT/nodes"
}

# render NAME PATCH: writes the manifest of the new Node.
render() {
  local error file=$INPUT/node-$1.json
  kube_query get node "$1" -o json >"$INPUT/old.json"
  kubectl patch --local "--filename=$INPUT/old.json" --type=merge "--patch=$2" --output=json >"$file"
  error=$(KUBE_TIMEOUT=$EXPLAIN_WEBHOOK_TIMEOUT kube create --validate=false --dry-run=server -f "$file" 2>&1) ||
    [[ $error == *AlreadyExists* ]] ||
    fail "cannot recreate the Node $1: ${error:0:400}" "" "fix this error; no Node was changed"
}

# create NAME: an earlier attempt may have succeeded although its response was lost.
create() {
  local error
  error=$(kube create --validate=false -f "$INPUT/node-$1.json" 2>&1) && return 0
  echo "$error"
  [[ $error == *AlreadyExists* && $error != *"being deleted"* ]]
}

recreate() {
  local name patch names=()
  while read -r name patch; do
    render "$name" "$patch" </dev/null
    names+=("$name")
  done <"$INPUT/patches"
  # A lost SSH connection must not leave the Nodes deleted.
  trap '' PIPE HUP
  # Delete all Nodes first. kube-controller-manager frees the CIDR of a deleted Node, even if a second Node has it.
  kube_retry delete node "${names[@]}" --ignore-not-found --wait=false
  for name in "${names[@]}"; do
    CAUSE=explain_webhook poll 120 "the API server to create the Node $name" create "$name"
  done
  restart_flannel "${names[@]}"
}

# flannel reads the pod CIDR and annotates its Node only at startup.
restart_flannel() {
  local name
  for name in "$@"; do
    kube_retry delete pods -n kube-flannel -l app=flannel "--field-selector=spec.nodeName=$name" --wait=false
  done
  # The old pods could still change routes. A pod on an unreachable node never stops.
  attempt poll 30 "the old flannel pods to stop" flannel_has_stopped
}

flannel_has_stopped() {
  local stopping
  stopping=$(kube get pods -n kube-flannel -l app=flannel -o 'jsonpath={.items[*].metadata.deletionTimestamp}') &&
    [ -z "$stopping" ]
}

main() {
  "${1//-/_}" "${@:2}"
}

main "$@" </dev/null
