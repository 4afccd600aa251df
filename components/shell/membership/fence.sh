#!/usr/bin/env bash
# Stops Kubernetes on a node that was removed from the cluster while it was unreachable. Sourced, never run.
# kubeadm-ha-fence.timer runs fence_check on every node. It also keeps the node's API proxy up to date, if there is one.
#
# Guarantees: no data is deleted, and a join reverts the stop. A worker also starts again if a newer allowlist lists
# it. A node is stopped only if all of these are true:
# - The allowlist records the node's name and one of its addresses as removed.
# - That allowlist is newer than every allowlist that listed the node. A restore can bring back an older allowlist.
# - The removal is complete: the Node is deleted or has a different machine's address, and the etcd member is removed.
# If a request fails, the node keeps running.
# lint: external RUNTIME_DIRECTORY  # set by systemd
load shell/host/unit shell/kube/api shell/kube/node shell/kube/pods shell/etcd/client shell/reset/pods
load shell/membership/allowlist shell/kube/backends

FENCE_HOME=/usr/local/lib/kubeadm-ha/fence
FENCE_UNITS=/etc/systemd/system
FENCE_TIMER=kubeadm-ha-fence.timer
# The resource version of the newest allowlist that listed this machine.
FENCE_LISTED=$STATE/listed
# The units that fence_stop has disabled, one per line.
FENCE_DISABLED=$STATE/fenced
# The resource version of the allowlist because of which this worker has stopped.
FENCE_STOPPED=$STATE/fenced-at

fence_install() {
  local file
  install_library shell/membership/fence "$FENCE_HOME"
  fence_write_units
  for file in kubeadm-ha-fence.{service,timer}; do unit_install "$INPUT/$file" "$FENCE_UNITS/$file" || true; done
  save_original "$FENCE_UNITS/timers.target.wants/$FENCE_TIMER"
  systemctl enable --quiet --now "$FENCE_TIMER"
}

fence_write_units() {
  cat >"$INPUT/kubeadm-ha-fence.service" <<UNIT
[Unit]
Description=Stop Kubernetes if this machine was removed from the cluster

[Service]
Type=oneshot
Environment=DEADLINE=300 LC_ALL=C
ExecStart=/bin/bash -c 'set -euo pipefail; . $FENCE_HOME/shell/load.sh; load shell/membership/fence; fence_check'
RuntimeDirectory=kubeadm-ha-fence
RuntimeDirectoryMode=0700
TimeoutStartSec=400
# Log the script's output, but not every start.
SyslogLevel=notice
LogLevelMax=notice
UNIT
  cat >"$INPUT/$FENCE_TIMER" <<UNIT
[Unit]
Description=Check whether this machine was removed from the cluster

[Timer]
OnActiveSec=1s
OnUnitInactiveSec=30s
AccuracySec=1s

[Install]
WantedBy=timers.target
UNIT
}

# fence_lift NODE: reverts fence_stop on a machine that is listed again. A machine with a different name stays stopped.
fence_lift() {
  local unit
  [ ! -f "$FENCE_LISTED" ] || [ "$(node_own_name)" = "$1" ] || return 0
  if [ -f "$FENCE_DISABLED" ]; then
    say "starting Kubernetes on $(hostname), which stopped after its removal from the cluster"
    # A new Node may get a different pod CIDR.
    systemctl is-active --quiet kubelet || node_clear_network
    while read -r unit; do systemctl enable --quiet --now "$unit"; done <"$FENCE_DISABLED"
  fi
  rm -f "$FENCE_LISTED" "$FENCE_DISABLED" "$FENCE_STOPPED"
}

fence_check() {
  local node allowlist version listed path=/api/v1/namespaces/kube-system/configmaps/$ALLOWLIST_CONFIGMAP
  INPUT=${RUNTIME_DIRECTORY:?run this function with systemctl start kubeadm-ha-fence}
  node=$(node_own_name)
  [ -n "$node" ] && [ -f "$NODE_MARKER" ] || return 0
  # The kubelet of a control-plane node uses the local API server, whose etcd member may have been removed.
  [ -f "$KUBE_CONFIG" ] || kube_use /etc/kubernetes/kubelet.conf
  allowlist=$(kube_curl "$path?resourceVersion=0&pretty=false" -f 2>/dev/null) || return 0
  [ ! -f "$BACKENDS_FILE" ] || attempt fence_update_proxy "$allowlist"
  version=$(fence_field resourceVersion <<<"$allowlist")
  listed=$(cat "$FENCE_STOPPED" 2>/dev/null || cat "$FENCE_LISTED" 2>/dev/null) || true
  [[ $version =~ ^[0-9]+$ && $listed =~ ^[0-9]*$ ]] && [ "$version" -gt "${listed:-0}" ] || return 0
  if fence_has_machine "$node" "$(fence_field nodes <<<"$allowlist")"; then
    # A control-plane node needs a new etcd member, which only a join adds.
    [ -f "$PKI/apiserver.crt" ] || fence_lift "$node"
    echo "$version" >"$FENCE_LISTED"
  elif [ -n "$listed" ] && fence_has_machine "$node" "$(fence_field removed <<<"$allowlist")" &&
    fence_node_is_gone "$node" && fence_member_is_gone; then
    fence_stop "$node" "$version"
  fi
}

# fence_update_proxy ALLOWLIST
fence_update_proxy() {
  fence_field control-planes <<<"$1" | awk NF >"$INPUT/control-planes"
  backends_follow "$INPUT/control-planes" "$(fence_field control-planes-time <<<"$1")"
}

# fence_field KEY: prints the lines of a string in the compact JSON on standard input.
fence_field() {
  sed -n "s/.*[{,]\"$1\":\"\([^\"]*\)\".*/\1/p" | sed 's/\\n/\n/g'
}

# fence_has_machine NODE LINES: succeeds if one of the "NAME ADDRESS…" lines describes this machine.
fence_has_machine() {
  fence_has_address "$(awk -v node="$1" '$1 == node { $1 = ""; print }' <<<"$2")"
}

# fence_has_address WORDS: succeeds if one of the words is an address of this machine.
fence_has_address() {
  local address
  for address in $1; do
    [[ ! $address =~ ^[0-9a-fA-F]*[.:][0-9a-fA-F.:]+$ ]] || [ -z "$(ip -o address show to "$address" 2>/dev/null)" ] ||
      return 0
  done
  return 1
}

# fence_node_is_gone NODE: succeeds if the Node is deleted or belongs to a replacement. It checks repeatedly, because
# two kubelets with the same name overwrite each other's address every 10 s.
fence_node_is_gone() {
  local found _
  for _ in {1..10}; do
    found=$(kube get node "$1" --ignore-not-found \
      -o 'jsonpath=Node {.status.addresses[?(@.type=="InternalIP")].address}') || return 1
    [ -n "$found" ] || return 0
    [[ $found != "Node "?* ]] || fence_has_address "$found" || return 0
    sleep 1
  done
  return 1
}

# Succeeds unless this node's etcd member is still in the cluster, whose quorum may depend on it. The other nodes are
# queried, because removed members can have a quorum of their own.
fence_member_is_gone() {
  local url others members
  [ -f "$(pods_manifest etcd)" ] || return 0
  url=$(pods_etcd_flag initial-advertise-peer-urls)
  others=$(kube_control_planes | awk '$2 != ""') && [ -n "$url" ] && [ -n "$others" ] || return 1
  etcd_use_nodes <<<"$others"
  members=$(etcd_members) && [[ -n $members && $members != *"|$url|"* ]]
}

# fence_stop NODE VERSION: the last command marks the stop as complete, so that the timer repeats an interrupted stop.
fence_stop() {
  local unit
  say "$1 was removed from the cluster; stopping Kubernetes on this machine (see docs/nodes.md)"
  for unit in kubelet.service kubeadm-ha-{{approve,drain}.service,{backup,renew}.timer}; do fence_disable "$unit"; done
  # An API server that shuts down gracefully removes itself from the `kubernetes` Service.
  [ ! -f "$MANIFESTS/kube-apiserver.yaml" ] || attempt pods_terminate
  poll 30 "the pod processes on $(hostname) to exit" reset_pods_kill
  if [ -f "$PKI/apiserver.crt" ]; then fence_disable "$FENCE_TIMER"; else echo "$2" >"$FENCE_STOPPED"; fi
}

fence_disable() {
  if systemctl is-enabled --quiet "$1" 2>/dev/null; then
    echo "$1" >>"$FENCE_DISABLED"
    systemctl disable --quiet "$1"
  fi
  systemctl stop "$1" 2>/dev/null || ! systemctl is-active --quiet "$1"
}
