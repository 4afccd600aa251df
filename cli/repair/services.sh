#!/usr/bin/env bash
# Repairs everything except the static pods, with the functions that rollout/rollout.sh calls. Sourced, never run.
load shell/host/baseline shell/host/rollback shell/host/packages shell/kube/health shell/etcd/lock rollout/kubelet
load shell/software/containerd load-balancer/haproxy shell/etcd/client

services_name() {
  echo "a repaired service"
}

# Prints the drift in the format of baseline_drift, and also "service NAME" and "backend NAME".
services_drift() {
  local unit
  baseline_drift | sed '/ static_pods$/d'
  for unit in $(health_services) $(cd /etc/systemd/system && ls kubeadm-ha-{{approve,drain}.service,*.timer} 2>/dev/null); do
    # The approver restarts regularly, so "activating" counts as running.
    [[ $(systemctl is-enabled "$unit" 2>&1) != @(disabled|masked*) && $(systemctl is-active "$unit") == activ* ]] ||
      echo "service $unit"
  done
  services_unused_backends | sed 's/^/backend /'
}

# Prints the backends that are missing from the running HAProxy, or that were disabled through its socket.
services_unused_backends() {
  local config=$BASELINE/balancer/etc/haproxy/haproxy.cfg state
  [ -f "$config" ] && state=$(socat - /run/haproxy/admin.sock <<<"show servers state" 2>/dev/null) || return 0
  awk 'NR == FNR { if ($2 == "control-planes" && $7 == 0) used[$4]; next }
    $1 == "server" && !($2 in used) { print $2 }' - "$config" <<<"$state"
}

services_differs() {
  services_drift | awk '{ printf "%s%s", NR == 1 ? "" : ", ", $2 } END { exit NR == 0 }'
}

services_apply() {
  local kind name group
  services_drift >"$INPUT/drift"
  ! services_changed /etcd.service || services_lock_etcd "$1"
  while read -r kind name group; do
    case $kind in
      file) rollback_replace "$BASELINE/$group$name" "$name" "$(stat -c %a "$BASELINE/$group$name")" ;;
      hold) packages_use && packages_unlocked apt-mark hold "$name" ;;
      service) systemctl unmask --quiet "$name" && systemctl enable --quiet "$name" ;;
      backend) socat - /run/haproxy/admin.sock <<<"set server control-planes/$name state ready" >/dev/null ;;
    esac || fail "cannot repair $name on $1"
  done <"$INPUT/drift"
  services_load "$1"
  etcd_release
}

# services_changed PATTERN: succeeds if any of the repaired drift matches the extended regular expression.
services_changed() {
  grep -qE "$1" "$INPUT/drift"
}

# services_lock_etcd NAME: waits until this member may restart. Restarting a member that is down cannot break quorum.
services_lock_etcd() {
  ! etcd_comes_up 10 || etcd_lock "$1" "$(etcd_member_id "$1")"
}

# services_load NAME: restarts or reloads the services whose files changed, and starts the services that were stopped.
services_load() {
  local service
  ! services_changed /etc/systemd/ || systemctl daemon-reload
  if services_changed '^sysctl | kernel$|/etc/sysctl.d/'; then
    modprobe -a overlay br_netfilter 2>/dev/null || true
    sysctl -q -p /etc/sysctl.d/90-kubeadm-ha*.conf
  fi
  if services_changed '^backend |/etc/haproxy/'; then
    cp /etc/haproxy/down-state "$INPUT"
    haproxy_reloads
  fi
  for service in haproxy nginx keepalived; do
    services_changed "/etc/$service/" || { [ "$service" = haproxy ] && services_changed '^backend '; } || continue
    systemctl reload-or-restart "$service"
  done
  ! services_changed 'api-proxy[/.]' || systemctl reload-or-restart kubeadm-ha-api-proxy
  ! services_changed '/containerd(\.service|/config\.toml)' || systemctl restart containerd
  ! services_changed '/kubelet(\.service|/)' || kubelet_restart
  ! services_changed /etcd.service || systemctl restart --no-block etcd
  sed -n 's/^service //p' "$INPUT/drift" | xargs -r systemctl start --no-block
  ! services_changed containerd || CAUSE="cause_in containerd" poll 60 "containerd on $1 to respond" containerd_answers
  ! services_changed kubelet || kubelet_await "$1"
  ! services_changed /etcd.service || CAUSE="cause_in etcd" poll 360 "etcd on $1 to restart" services_etcd_has_restarted
}

services_etcd_has_restarted() {
  [ -z "$(systemctl show --property=Job --value etcd)" ] && etcd_is_healthy "$(etcd_own_url)"
}

services_log() {
  journalctl -o cat -n 50 -u containerd -u kubelet -u etcd -u haproxy -u nginx -u keepalived -u kubeadm-ha-api-proxy |
    grep -iE 'err|fail|invalid' | tail -n 3 | cut -c1-300
}

services_undo() {
  rollback_is_unverified || return 0
  ! services_changed /etcd.service || services_lock_etcd "$1"
  rollback_restore_all
  # The previous files may not have worked either.
  attempt services_load "$1"
  etcd_release
}
