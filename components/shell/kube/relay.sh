#!/usr/bin/env bash
# Lets a worker run the checks of its own drain on a control-plane node. Sourced, never run.
#
# A kubelet may not read workloads or other nodes' pods, because their templates can contain secrets. The worker
# therefore sets a label on its own Node, and kubeadm-ha-drain.service writes the result into an annotation.
load shell/host/unit shell/kube/api shell/kube/pods shell/kube/drain-checks shell/kube/workloads

# The label's value is "CHECK.NUMBER". The annotation's value is "CHECK.NUMBER STATUS OUTPUT".
RELAY_REQUEST=kubeadm-ha/drain-check
RELAY_RESULT=kubeadm-ha/drain-result
RELAY_HOME=/usr/local/lib/kubeadm-ha/drain
RELAY_UNIT=kubeadm-ha-drain.service

# relay_find: writes "yes" to $INPUT/relay if the cluster has the service, which creates this permission.
relay_find() {
  kube auth can-i get "configmap/$WORKLOADS_CONFIGMAP" -n kube-system >"$INPUT/relay" || grep -q '^no' "$INPUT/relay"
}

# relay_ask CHECK NODE: like drain_checks_run, with the kubelet's credentials.
relay_ask() {
  local request=$1.$RANDOM$RANDOM result end=$((SECONDS + 60))
  kube label node "$2" --overwrite "$RELAY_REQUEST=$request" >/dev/null || return 1
  until result=$(kube get node "$2" -o "jsonpath={.metadata.annotations.$RELAY_RESULT}") &&
    [[ $result == "$request "* ]]; do
    [ "$SECONDS" -lt "$end" ] ||
      { echo "no control-plane node has responded; check $RELAY_UNIT with 'kubeadm-ha status'" && return 1; }
    sleep 0.3
  done
  echo "${result#* * }"
  [[ $result == "$request 0 "* ]]
}

# Installs the service on a control-plane node, and restarts it with the current code.
relay_install() {
  install_library shell/kube/relay "$RELAY_HOME"
  cat >"$INPUT/$RELAY_UNIT" <<UNIT
[Unit]
Description=Check workloads and volumes for the drains of workers

[Service]
Environment=LC_ALL=C
ExecStart=/bin/bash -c 'set -uo pipefail; . $RELAY_HOME/shell/load.sh; INPUT=/run/kubeadm-ha-drain; load shell/kube/relay; relay_serve'
RuntimeDirectory=kubeadm-ha-drain
RuntimeDirectoryMode=0700
Restart=always
RestartSec=5

[Install]
WantedBy=multi-user.target
UNIT
  unit_install "$INPUT/$RELAY_UNIT" "/etc/systemd/system/$RELAY_UNIT" || true
  save_original "/etc/systemd/system/multi-user.target.wants/$RELAY_UNIT"
  systemctl enable --quiet "$RELAY_UNIT"
  systemctl restart "$RELAY_UNIT"
}

relay_serve() {
  trap - TERM
  while :; do
    # The API server is down during every restart of the node, which is not worth logging.
    (relay_watch) 2>/dev/null || sleep 5
  done
}

# Answers requests for a minute. It uses the local API server, because a failover of the endpoint cuts a watch silently.
relay_watch() {
  pods_use_own_api && relay_grant || return 1
  kube_curl "/api/v1/nodes?labelSelector=$RELAY_REQUEST&watch=1&timeoutSeconds=60" -fN -A kubeadm-ha --max-time 70 |
    while read -r _; do relay_answer_all </dev/null; done
}

# Lets workers read the record of the drains, which also shows them that the service exists. A restore may delete the
# permission. A webhook may reject it, and the workers then warn that they skip the checks.
relay_grant() {
  kube_curl "/apis/rbac.authorization.k8s.io/v1/namespaces/kube-system/rolebindings/$WORKLOADS_CONFIGMAP" -f \
    -o /dev/null || { pods_api_ready && kube_node_role "$WORKLOADS_CONFIGMAP" | kube_apply --field-manager=kubeadm-ha -f -; }
}

relay_answer_all() {
  local requests node request
  requests=$(kube get nodes -l "$RELAY_REQUEST" \
    -o "jsonpath={range .items[*]}{.metadata.name} {.metadata.labels.$RELAY_REQUEST}{\"\\n\"}{end}") || return 1
  while read -r node request; do
    [ -z "$node" ] || relay_answer "$node" "$request" </dev/null
  done <<<"$requests"
}

# relay_answer NODE REQUEST: only the control-plane node that removes the label runs the check.
relay_answer() {
  local output status=0 path="\"path\":\"/metadata/labels/${RELAY_REQUEST/\//~1}\""
  kube patch node "$1" --type=json --patch "[{\"op\":\"test\",$path,\"value\":\"$2\"},{\"op\":\"remove\",$path}]" \
    >/dev/null || return 0
  output=$(drain_checks_run "${2%.*}" "$1" 2>&1) || status=1
  kube annotate node "$1" --overwrite "$RELAY_RESULT=$2 $status ${output:0:1000}" >/dev/null
}
