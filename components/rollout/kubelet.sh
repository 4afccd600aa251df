#!/usr/bin/env bash
# Updates the kubelet's configuration file and flags, with the functions that rollout.sh calls. Pods keep running while
# the kubelet restarts. Sourced, never run.
load shell/host/rollback shell/software/files rollout/rollout shell/kube/name

KUBELET_HOME=/var/lib/kubelet
# The kubelet uses these flags only to register its Node. For an existing Node, membership/reconcile.sh sets the values.
KUBELET_REGISTERS='^--(node-labels|register-with-taints|provider-id)='

kubelet_name() {
  echo "the kubelet"
}

# Succeeds if the kubelet's configuration file, flags or binary have changed. The order of the flags is ignored.
kubelet_differs() {
  local file differs=()
  for file in config.yaml kubeadm-flags.env; do
    if rollback_has "$KUBELET_HOME/$file" ||
      ! cmp -s <(kubelet_effective "$ROLLOUT_WANTED/$file") <(kubelet_effective "$KUBELET_HOME/$file"); then
      differs+=("$file")
    fi
  done
  # A user who installs the binaries may have replaced the kubelet without restarting it.
  ! software_is_replaced kubelet || differs+=("binary")
  echo "the kubelet (${differs[*]})"
  [ "${#differs[@]}" != 0 ]
}

# kubelet_effective FILE: like kubelet_sorted, without a flag that only repeats the hostname.
kubelet_effective() {
  kubelet_sorted "$1" | grep -vixF -- "--hostname-override=$(hostname)" || true
}

# kubelet_render NODE: renders the files with kubeadm. A worker has ca.crt but no ca.key, so kubeadm would assume
# an external CA. On a worker, kubeadm therefore gets a dummy certificatesDir, and the real path is put back afterwards.
kubelet_render() {
  local config=$INPUT/kubeadm.yaml elsewhere=$ROLLOUT_WANTED/none
  if [ ! -f "$PKI/ca.key" ]; then
    config=$ROLLOUT_WANTED/kubelet.yaml
    rollout_certificates_in "$elsewhere" >"$config"
  fi
  rollout_kubeadm kubelet-start --config "$config" --dry-run
  sed -i "s|$elsewhere|$PKI|" "$ROLLOUT_WANTED/config.yaml"
  name_pin "$1" "$ROLLOUT_WANTED/kubeadm-flags.env"
  kubelet_keep_registration "$ROLLOUT_WANTED/kubeadm-flags.env" "$KUBELET_HOME/kubeadm-flags.env"
}

# kubelet_keep_registration WANTED CURRENT: copies --node-labels, --register-with-taints and --provider-id from the
# flags file CURRENT to the flags file WANTED, so that a change to these flags does not restart the kubelet.
kubelet_keep_registration() {
  local flags
  flags=$(
    kubelet_sorted "$1" | grep -vE "$KUBELET_REGISTERS"
    kubelet_sorted "$2" | grep -E "$KUBELET_REGISTERS" || true
  )
  echo "KUBELET_KUBEADM_ARGS=\"$(xargs <<<"$flags")\"" >"$1"
}

kubelet_sorted() {
  case $1 in
    *.env) tr -d '"' <"$1" | sed 's/^[A-Z_]*=//' | tr ' ' '\n' | sort ;;
    *) cat "$1" ;;
  esac
}

kubelet_apply() {
  kubelet_place
  kubelet_restart
  kubelet_await "$1"
}

# Installs the kubelet's new configuration file and flags. They take effect at the kubelet's next start.
kubelet_place() {
  local file
  for file in config.yaml kubeadm-flags.env; do
    rollback_replace "$ROLLOUT_WANTED/$file" "$KUBELET_HOME/$file"
  done
}

# Prints the kubelet's last error message.
kubelet_log() {
  journalctl -u kubelet -o cat -n 200 | grep -iE 'err|fail' | tail -n 1 | cut -c1-300
}

kubelet_restore() {
  rollback_restore "$KUBELET_HOME/config.yaml" "$KUBELET_HOME/kubeadm-flags.env"
}

kubelet_undo() {
  rollback_has "$KUBELET_HOME/config.yaml" || return 0
  kubelet_restore
  kubelet_restart
  kubelet_await "$1"
}

# Restarts the kubelet. systemd's restart counter is reset first, so that kubelet_has_settled ignores earlier crashes.
kubelet_restart() {
  # reset-failed fails if systemd has not loaded the unit. In that case there is no restart counter to reset.
  systemctl reset-failed kubelet 2>/dev/null || true
  systemctl restart kubelet
}

kubelet_is_healthy() {
  curl -q -fsS --max-time 3 http://127.0.0.1:10248/healthz
}

# Succeeds when the kubelet is healthy or has been restarted three times.
kubelet_has_settled() {
  kubelet_is_healthy || [ "$(systemctl show --property=NRestarts --value kubelet)" -ge 3 ]
}

# The kubelet does not start if the checkpoint of its CPU or memory manager was written with a different policy.
kubelet_drop_stale_checkpoints() {
  local manager policy checkpoint stale=()
  for manager in cpu memory; do
    checkpoint=$KUBELET_HOME/${manager}_manager_state
    [ -f "$checkpoint" ] || continue
    policy=$(sed -n "s/^${manager}ManagerPolicy: //p" "$KUBELET_HOME/config.yaml")
    grep -qiE "policyName[\\\":]+${policy:-none}" "$checkpoint" || stale+=("$checkpoint")
  done
  [ "${#stale[@]}" != 0 ] || return 0
  systemctl stop kubelet
  rm "${stale[@]}"
  kubelet_restart
  warn "the CPU or memory manager policy of $(hostname) has changed; recreate its pods to apply the policy to them"
}

# kubelet_await NODE: fails if the kubelet does not become healthy after a restart.
kubelet_await() {
  kubelet_drop_stale_checkpoints
  CAUSE="cause_in kubelet" poll 120 "the kubelet on $1 to be healthy" kubelet_has_settled
  kubelet_is_healthy >/dev/null
}
