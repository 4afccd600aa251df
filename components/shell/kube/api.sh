#!/usr/bin/env bash
# The cluster's API as this machine asks it, and when a node counts as up. Sourced, never run.

# kubeadm's static pods.
KUBE_PODS=(etcd kube-apiserver kube-controller-manager kube-scheduler)
# What Kubernetes takes as it comes (kinds of owners, annotations, addresses, versions, names of requests) may hold a
# line break, and another line is another object; so a template never prints it as it is. This is for pods, "UID
# NAMESPACE NAME" each, with a dash before those that are not started elsewhere.
KUBE_PODS_MOVED='{{range .items}}{{range .metadata.ownerReferences}}{{if or (eq .kind "DaemonSet") (eq .kind "Node")}}-'
KUBE_PODS_MOVED+='{{end}}{{end}}{{with .metadata}}{{.uid}} {{.namespace}} {{.name}}{{"\n"}}{{end}}{{end}}'
# Who asks; a control plane's administrator, unless kube_use says otherwise.
KUBE_CONFIG=/etc/kubernetes/admin.conf

# kube_use FILE: asks with that kubeconfig from now on.
kube_use() {
  KUBE_CONFIG=$1
}

# kube WORD…: kubectl, which gives up a request after 10 s.
kube() {
  kubectl --kubeconfig "$KUBE_CONFIG" --request-timeout=10s "$@"
}

# kube_apply WORD…: makes what is in files what they say. kubectl does not look at them first: for that the API server
# would have to describe all that it knows, which takes it a second.
kube_apply() {
  kube apply --server-side --force-conflicts --validate=false "$@"
}

# kube_retry WORD…: a kubectl command that can be repeated; no answer is not a refusal, and what is refused for long
# ends the step.
kube_retry() {
  poll 120 "the API server to take 'kubectl $1 $2 ${3:-}'" kube "$@"
}

# kube_query WORD…: prints what a kubectl command prints. An API server that does not answer has said nothing of
# anything.
kube_query() {
  poll 120 "the API server to answer 'kubectl $1 $2 ${3:-}'" kube_answered "$@"
  cat "$INPUT/answer"
}

kube_answered() {
  kube "$@" >"$INPUT/answer"
}

# kube_control_planes: those that the cluster knows, whatever is configured; one line each, "NAME ADDRESS". A dual-stack
# Node has a second address behind the one that its API server announces. What is none is left out.
kube_control_planes() {
  local list
  local address='{{range .status.addresses}}{{if eq .type "InternalIP"}} {{printf "%q" .address}}{{end}}{{end}}'
  list=$(kube get nodes -l node-role.kubernetes.io/control-plane \
    -o "go-template={{range .items}}{{.metadata.name}}$address{{\"\\n\"}}{{end}}") || return 1
  awk 'NF > 0 { gsub(/"/, ""); print $1, ($2 ~ /^[0-9a-fA-F:.]+$/ ? $2 : "") }' <<<"$list"
}

# kube_identity FILE: the certificate and the key that a kubeconfig has in it, as curl and the kubelet read them.
kube_identity() {
  sed -nE 's/^ *client-(certificate|key)-data: //p' "$1" | base64 -d
}

# kube_curl PATH WORD…: what an administrator gets there by curl, which takes a fifth of what kubectl does.
kube_curl() {
  local server own=$INPUT/administrator.pem
  server=$(sed -n 's/^ *server: //p' "$KUBE_CONFIG" 2>/dev/null) || return 1
  (umask 077 && kube_identity "$KUBE_CONFIG" >"$own")
  curl -q -sS --max-time 10 --cacert "$PKI/ca.crt" --cert "$own" "${@:2}" "$server$1"
}

# kube_require_here: ends the step with status 75 where this machine does not serve the cluster now whose CA is in the
# input: another one is asked then (run-on-any.sh). It may have been given to another cluster meanwhile.
kube_require_here() {
  local error end=$((SECONDS + 5))
  cmp -s "$INPUT/pki/ca.crt" "$PKI/ca.crt" && [ -f "$KUBE_CONFIG" ] || exit "$TRY_NEXT_MACHINE"
  # One that is busy is not ready for a moment.
  until error=$(kube_curl /readyz -f -o /dev/null 2>&1); do
    [ "$SECONDS" -lt "$end" ] || { say "the API is not ready for $(hostname): $error" && exit "$TRY_NEXT_MACHINE"; }
    sleep 0.5
  done
}

# kube_ready_at ADDRESS: whether the API server there is ready. If not, curl's error is on standard error.
kube_ready_at() {
  kube_curl_at "$1" /readyz >/dev/null
}

# kube_curl_at ADDRESS PATH [WORD…]: what the API server there tells, to anybody unless words for curl say who asks.
# Its certificate has to have a name that no kubelet gets: where machines are is told by Nodes, of which a pod of the
# network may write the addresses.
kube_curl_at() {
  curl -q -fsS --max-time 5 --cacert "$PKI/ca.crt" --connect-to "kubernetes:6443:$(url_host "$1"):6443" \
    "https://kubernetes:6443$2" "${@:3}"
}

# kube_server_at ADDRESS: what sed -E makes of a kubeconfig so that it asks the API server there, by that name.
kube_server_at() {
  printf '%s' 's|^( *)server: .*|\1server: https://' "$(url_host "$1")" ':6443\n\1tls-server-name: kubernetes|'
}

# kube_await_ready WHAT…: succeeds when all of it is Ready, and prints what that is, one "KIND/NAME" a line; fails after
# 20 s, or where there is nothing: the caller looks why. Watching is one start of kubectl where asking again and again
# is a hundred, each at the expense of the nodes that are just coming up.
kube_await_ready() {
  timeout 30 kubectl --kubeconfig "$KUBE_CONFIG" wait --for=condition=Ready --timeout=20s -o name "$@" 2>/dev/null
}

kube_node_ready() {
  local status
  ! kube_await_ready node "$1" || return 0
  status=$(kube get node "$1" \
    -o 'jsonpath={range .status.conditions[?(@.type=="Ready")]}{.status} {.reason}: {.message}{end}') || return 1
  echo "$status"
  [ "${status%% *}" = True ]
}

# Prints the pods of a namespace on this node that are not ready, but for those that have ended, as those of a job do;
# none at all is not ready either, and neither is a static pod of which the kubelet has not told the API yet. Cluster
# DNS belongs to no node: its replicas move between them while others join, and reconcile.sh waits for them at the end.
kube_pods_ready() {
  local list pod ready='{.status.conditions[?(@.type=="Ready")].status}'
  local own=(--namespace "$2" --field-selector "spec.nodeName=$1" --selector 'k8s-app!=kube-dns')
  list=$(kube_await_ready pod "${own[@]}") ||
    list=$(kube get pods "${own[@]}" \
      -o 'jsonpath={range .items[*]}pod/{.metadata.name} {.status.phase} '"$ready"'{"\n"}{end}') || return 1
  [ -n "$list" ] || { echo "no pods yet" && return 1; }
  for pod in "${KUBE_PODS[@]}"; do
    [ "$2" != kube-system ] || [ ! -f "$MANIFESTS/$pod.yaml" ] ||
      [[ $'\n'$list$'\n' == *$'\n'"pod/$pod-$1"[$' \n']* ]] || { echo "no $pod-$1 yet" && return 1; }
  done
  # One that the kubelet rejected has no such condition.
  ! grep ' ' <<<"$list" | grep -vE ' (True|(Succeeded|Failed) (False)?)$'
}

# kube_register NODE: a Node that somebody has deleted is there again when its kubelet starts; and a reset that was
# interrupted may have switched that off.
kube_register() {
  local found
  if ! { systemctl is-enabled --quiet kubelet && systemctl is-active --quiet kubelet; }; then
    systemctl enable --quiet --now kubelet
    return
  fi
  found=$(kube get node "$1" --ignore-not-found -o name) || return 0
  [ -n "$found" ] || {
    systemctl restart kubelet
    say "note: the Node of $1 was gone, and is registered again; its pods have a network once the machine is rebooted"
  }
}

# kube_await_node NODE NAMESPACES: until it is Ready, its pods there are, and its kubelet has the certificate that it
# asks the cluster for, without which there are no logs; without namespaces nothing makes a node Ready.
kube_await_node() {
  local node=$1 namespaces=$2 namespace
  [ -n "$namespaces" ] || return 0
  poll 300 "node $node to be Ready" kube_node_ready "$node"
  for namespace in ${namespaces//,/ }; do
    poll 300 "the pods of $namespace on $node to be ready" kube_pods_ready "$node" "$namespace"
  done
  ! grep -q '^serverTLSBootstrap: true' /var/lib/kubelet/config.yaml ||
    poll 300 "the kubelet of $node to have a certificate of the cluster" \
      test -s /var/lib/kubelet/pki/kubelet-server-current.pem
}
