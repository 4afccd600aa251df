#!/usr/bin/env bash
# Approves the serving certificate requests of kubelets. Runs as a service on every control-plane node. No arguments.
#
# The names and addresses of each node come from the node allowlist, a ConfigMap that only administrators can write. A
# compromised kubelet therefore cannot get a certificate for a different node.
# Guarantees: only a listed node's request for its own names and addresses is approved. Any other request stays pending,
# and is checked again when the allowlist changes. The journal and the request's annotation have the reason.
set -euo pipefail

SIGNER=kubernetes.io/kubelet-serving
LIST=kubeadm-ha-nodes
# One line per request: name, user, usages, whether it is decided, and the PEM in base64. The fields are escaped,
# because a line break in a name would start a forged request.
REQUEST='{{urlquery .metadata.name}}|{{urlquery .spec.username}}|{{range .spec.usages}}{{urlquery .}},{{end}}|'
REQUEST+='{{if .status.conditions}}decided{{end}}|{{.spec.request}}{{"\n"}}'

export KUBECONFIG=${KUBECONFIG:-/etc/kubernetes/admin.conf}
# The names of requests that stay pending, and the list of machines by which all of them were judged.
declare -A waiting=()
judged_by=""

# One line a machine: its name, its addresses, its other names as "DNS:name", and its extra addresses as "IP:address".
list_nodes() {
  kubectl --request-timeout=10s --namespace kube-system get configmap "$LIST" --ignore-not-found \
    -o 'go-template={{with .data}}{{.nodes}}{{end}}'
}

# names REQUEST: the names and addresses that it asks for, one a line, as "DNS:cp-1" or "IP Address:10.0.0.1"; nothing
# if the signer might parse the request differently.
names() {
  local tree
  tree=$(openssl asn1parse <<<"$1" 2>/dev/null) || return 0
  [ "$(grep -c -- -----BEGIN <<<"$1") $(grep -c 'Extension Request$' <<<"$tree")" = "1 1" ] || return 0
  # Read to the end, because a name may contain a line break.
  openssl req -noout -text -reqopt no_attributes,no_sigdump <<<"$1" |
    awk 'on { print } /X509v3 Subject Alternative Name:/ { on = 1 }' | sed 's/, */\n/g; s/^ *//'
}

# has_valid_signature REQUEST: before 3.3, OpenSSL exits with 0 for an invalid signature, so the message counts too. The
# message is on standard output from 3.2 on, and on standard error in earlier versions.
has_valid_signature() {
  local result
  result=$(openssl req -noout -verify <<<"$1" 2>&1) && [[ $result == *"verify OK"* ]]
}

# objection USER USAGES REQUEST: prints why a request cannot be approved, or nothing if it is valid.
objection() {
  local user=$1 node=${1#system:node:} usages=$2 request=$3 own addresses subject wanted entry
  own=$(awk -v node="$node" '$1 == node { for (i = 2; i <= NF; i++) print $i }' <<<"$nodes")
  addresses=$(sed '/^DNS:/d; s/^IP://' <<<"$own")
  if [ "$user" = "$node" ] || [ -z "$addresses" ]; then
    echo "$user is not a node of this cluster"
    return
  fi
  has_valid_signature "$request" || { echo "its signature is invalid" && return; }
  subject=$(openssl req -noout -subject -nameopt RFC2253 <<<"$request")
  [ "$subject" = "subject=CN=$user,O=system:nodes" ] || { echo "its $subject is not that of $user" && return; }
  wanted=$(names "$request")
  [ -n "$wanted" ] || { echo "it asks for no name" && return; }
  while read -r entry; do
    case $entry in
      "DNS:$node") ;;
      "IP Address:"*)
        # Use no pipe, because grep exits at the first match, and the writer would then fail.
        # shellcheck disable=SC2086  # addresses are words
        grep -qxF -- "$(normal "${entry#IP Address:}")" <<<"$(normal $addresses)" ||
          { echo "${entry#IP Address:} is not an address of $node; if it should be, add it to extraAddresses" && return; }
        ;;
      DNS:*) grep -qxF -- "$entry" <<<"$own" || { echo "'$entry' is not a name of $node" && return; } ;;
      *) echo "'$entry' is not a name of $node" && return ;;
    esac
  done <<<"$wanted"
  for entry in ${usages//,/ }; do
    case $entry in
      digital+signature | key+encipherment | server+auth) ;;
      *) echo "it asks for the usage $entry" && return ;;
    esac
  done
}

# normal ADDRESS…: prints each address in canonical form.
normal() {
  local address
  for address in "$@"; do
    case $address in
      *:*) getent ahostsv6 "$address" | awk '{ print $1; exit }' ;;
      *) echo "$address" ;;
    esac
  done
}

# judge LINE: a request by the list in `nodes`.
judge() {
  local name user usages request why
  IFS='|' read -r name user usages _ request <<<"$1"
  request=$(base64 -d <<<"$request") || give_up "$name"
  why=$(objection "${user//%3A/:}" "$usages" "$request")
  if [ -n "$why" ]; then
    echo "$name stays pending: $why" >&2
    waiting[$name]=yes
    # A joining worker cannot read this journal. Without --overwrite, two approvers cannot keep changing the value.
    kubectl --request-timeout=10s annotate csr "$name" "kubeadm-ha/refused=${why:0:300}" >/dev/null 2>&1 || true
  else
    kubectl --request-timeout=10s certificate approve "$name" >&2 || give_up "$name"
  fi
}

# pending LINE: whether nothing has been decided about a request yet.
pending() {
  local decided
  IFS='|' read -r _ _ _ decided _ <<<"$1"
  [ -z "$decided" ]
}

# judge_new LINE: what came with a watch. The list is read for each of them, for a change of it may not have come yet.
judge_new() {
  local nodes name=${1%%|*}
  pending "$1" || return 0
  [[ $name =~ ^[a-z0-9][a-z0-9.-]*$ ]] || { echo "$name stays pending: no kubelet calls a request so" >&2 && return; }
  nodes=$(list_nodes) || give_up "the list of machines"
  judge "$1"
}

# judge_waiting: every request that stayed pending, as it is now, where the list is another one.
judge_waiting() {
  local nodes name line
  nodes=$(list_nodes) || give_up "the list of machines"
  [ "$nodes" != "$judged_by" ] || return 0
  judged_by=$nodes
  for name in "${!waiting[@]}"; do
    line=$(kubectl --request-timeout=10s get csr "$name" --ignore-not-found -o "go-template=$REQUEST") ||
      give_up "$name"
    unset "waiting[$name]"
    [ -z "$line" ] || ! pending "$line" || judge "$line"
  done
}

give_up() {
  echo "cannot process $1; the service restarts in a few seconds" >&2
  exit 1
}

# identity PART: the administrator's certificate or key.
identity() {
  sed -n "s/^ *client-$1-data: //p" "$KUBECONFIG" | base64 -d
}

# list_changes: a line for each, and one at the beginning; for five minutes, since an API server may vanish without a
# word. kubectl would take 50 MB for it.
list_changes() {
  local server path="api/v1/namespaces/kube-system/configmaps?watch=true&timeoutSeconds=300&fieldSelector="
  server=$(sed -n 's/^ *server: //p' "$KUBECONFIG")
  curl -q -sSfN --max-time 330 --cacert /etc/kubernetes/pki/ca.crt --cert <(identity certificate) \
    --key <(identity key) "$server/${path}metadata.name%3D$LIST" | while read -r _; do echo list; done
}

# events: every request that is there, and every one that comes, whole; and a line "list" for each change of the list.
events() {
  # Job control gives the loop a process group of its own, to be ended with.
  set -m
  while :; do
    list_changes || true
    sleep 5
  done &
  kubectl get csr --watch --field-selector="spec.signerName=$SIGNER" -o "go-template=$REQUEST" || true
  kill -- "-$!"
}

main() {
  local line
  while read -r line; do
    case $line in
      list) judge_waiting </dev/null ;;
      *) judge_new "$line" </dev/null ;;
    esac
  done < <(events)
}

main "$@" </dev/null
