#!/usr/bin/env bash
# Renews the certificates that kubeadm signs on a control-plane node. Sourced, never run.
# Guarantees: one node renews at a time, under the etcd lock. Only kube-controller-manager and kube-scheduler restart,
# because all other components reload their certificates. If they do not become healthy, the old files are restored.
# If a certificate has expired or is not yet valid, etcd may be unreachable, so neither the lock nor the rollback applies.
load shell/kube/expiry shell/kube/api shell/kube/node shell/kube/pods shell/kube/approver shell/etcd/lock
load shell/host/rollback rollout/renewal/sign shell/host/operation

# These components read their kubeconfig only when they start.
RENEWAL_CLIENTS=(kube-controller-manager kube-scheduler)
RENEWAL_SETTINGS=/etc/kubeadm-ha/renewal
# The defaults apply until `pulumi up` has written the settings.
# shellcheck disable=SC2034  # also read by report.sh and renew.sh
VALIDITY=8760h ALGORITHM=ECDSA-P256 METRICS=$STATE/metrics AUTOMATIC=true
# shellcheck source=/dev/null
[ ! -f "$RENEWAL_SETTINGS" ] || . "$RENEWAL_SETTINGS"
# Separate from the copies of an unfinished `pulumi up`, which an urgent renewal overtakes.
# shellcheck disable=SC2034  # read by rollback.sh
ROLLBACK=$STATE/renewing

# renewal_any TEST: succeeds if the function TEST succeeds for any of those files.
renewal_any() {
  local file
  for file in $(renewal_files); do ! "$1" "$file" || return 0; done
  return 1
}

# renewal_run due|all: renews all certificates of the node. With `due`, it does so only if one of them needs it.
renewal_run() {
  [ -n "$(renewal_files)" ] && [ -f "$NODE_MARKER" ] || return 0
  [ "$1" = all ] || renewal_is_due || return 0
  operation_lock renewal
  # The renewal that held the lock may have done the work.
  [ "$1" = all ] || renewal_is_due || return 0
  renewal_is_urgent || operation_require renewal
  renewal_refuse_invalid_ca
  renewal_mend
  if renewal_is_invalid; then renewal_recover; else renewal_roll; fi
  renewal_update_copies
  rollback_drop
  systemctl try-restart "$APPROVER" 2>/dev/null || true
  say "renewed the certificates on $(hostname)"
}

renewal_is_due() {
  rollback_is_unverified || renewal_any expiry_is_near || renewal_is_invalid
}

renewal_is_invalid() {
  renewal_any expiry_is_invalid || expiry_is_invalid "$EXPIRY_KUBELET"
}

# A forgotten operation must not let the certificates expire, and cannot be resumed once they have. During a restore,
# only the recovery of expired certificates works, because it needs no etcd.
renewal_is_urgent() {
  renewal_is_invalid || { [ "$(operation_blocker renewal)" != restore ] && renewal_any expiry_is_imminent; }
}

# An interrupted renewal may have left a truncated file, or a new key with an old certificate. Only those files are
# restored, because any other certificate may be newer than its copy.
renewal_mend() {
  local file
  for file in $(renewal_files); do
    ! rollback_has "$file" || renewal_is_intact "$file" || rollback_restore "$file" "${file%.crt}.key"
  done
  # Keep the operation unfinished: the components may not have loaded their new files yet.
  for file in $(rollback_targets); do rollback_amend "$file"; done
}

# renewal_is_intact FILE: succeeds if the certificate matches its private key.
renewal_is_intact() {
  local pem public
  if [[ $1 == *.conf ]]; then pem=$(kube_identity "$1"); else pem=$(cat "$1" "${1%.crt}.key"); fi 2>/dev/null
  public=$(read_x509 -noout -pubkey <<<"$pem" 2>/dev/null) &&
    [ "$public" = "$(openssl pkey -pubout <<<"$pem" 2>/dev/null)" ]
}

# The rollback of an overtaken rollout must not bring the old certificates back.
renewal_update_copies() {
  local file
  for file in $(rollback_targets); do
    [ ! -f "$STATE/backup$file" ] || ROLLBACK=$STATE/backup rollback_amend "$file"
  done
}

# This also keeps a machine with a very wrong clock from replacing certificates that work.
renewal_refuse_invalid_ca() {
  local file period now
  now=$(date +%s)
  for file in "$PKI"/{ca,front-proxy-ca,etcd/ca}.crt; do
    period=$(expiry_period "$file") || continue
    [[ ${period% *} -le $now && $now -lt ${period#* } ]] ||
      fail "the CA $file is not valid on $(date -u +%F), the date on $(hostname)" "a valid CA" \
        "correct the machine's clock; if the CA has expired, see docs/certificates.md"
  done
}

# shellcheck disable=SC2154  # load.sh sets `attempted`
renewal_roll() {
  local pod working=()
  if [ -n "$(pods_data)" ] || etcd_use_external; then etcd_hold 600; fi
  # A component that is already broken must not block the renewal.
  for pod in "${RENEWAL_CLIENTS[@]}"; do ! pods_is_healthy "$pod" 2>/dev/null || working+=("$pod"); done
  attempt renewal_apply "${working[@]}"
  if [ "$attempted" != 0 ]; then
    rollback_restore_all
    rollback_drop
    attempt renewal_restart_clients "${working[@]}"
    fail "the renewal failed on $(hostname), and the previous certificates were restored" "" \
      "see $LOGS/renewal.log on that machine, then run 'kubeadm-ha certs renew'"
  fi
  etcd_release
}

renewal_apply() {
  renewal_sign renewal_kubeadm
  renewal_restart_clients "$@"
}

renewal_recover() {
  renewal_sign renewal_kubeadm
  ! expiry_is_invalid "$EXPIRY_KUBELET" ||
    renewal_identity "system:node:$(node_own_name)" system:nodes | renewal_place_kubelet
  # An API server that cannot reach etcd retries only every few minutes. Restarting the kubelet also ends its delays.
  systemctl stop kubelet
  renewal_drop_premature_serving
  pods_api_ready 2>/dev/null || pods_signal KILL kube-apiserver
  pods_signal TERM "${RENEWAL_CLIENTS[@]}"
  systemctl start kubelet
}

# A kubelet keeps a serving certificate that is not yet valid. Without the file, it requests a new one when it starts.
renewal_drop_premature_serving() {
  local file=${EXPIRY_KUBELET/client/server}
  ! expiry_is_premature "$file" || rm -f "$file"
}

# renewal_kubeadm ARGUMENT…: runs kubeadm with a minimal configuration, so that it does not need the API.
renewal_kubeadm() {
  [ -f "$INPUT/renewal.yaml" ] || cat >"$INPUT/renewal.yaml" <<YAML
apiVersion: kubeadm.k8s.io/v1beta4
kind: InitConfiguration
localAPIEndpoint: { advertiseAddress: "$(pods_address)" }
nodeRegistration: { name: renewal, criSocket: "unix:///run/containerd/containerd.sock" }
---
apiVersion: kubeadm.k8s.io/v1beta4
kind: ClusterConfiguration
kubernetesVersion: $(kubeadm version -o short)
certificateValidityPeriod: $VALIDITY
encryptionAlgorithm: $ALGORITHM
YAML
  kubeadm "$@" --config "$INPUT/renewal.yaml"
}

# renewal_restart_clients POD…: stops both clients, and waits until the kubelet has restarted each POD.
renewal_restart_clients() {
  local pod
  pods_signal TERM "${RENEWAL_CLIENTS[@]}"
  for pod; do
    CAUSE="cause_in $pod" poll 330 "$pod on $(hostname) to restart" pods_is_healthy "$pod"
  done
}

# renewal_identity USER GROUP: prints a new client certificate and its private key.
renewal_identity() {
  renewal_kubeadm kubeconfig user --client-name "$1" --org "$2" --validity-period "$VALIDITY" | kube_identity /dev/stdin
}

# Installs the certificate and key on standard input as the kubelet's client certificate. A kubelet cannot renew an
# expired certificate, because it needs that certificate to request a new one.
renewal_place_kubelet() {
  local file=${EXPIRY_KUBELET%/*}/kubelet-client-recovered.pem
  (umask 077 && cat >"$INPUT/kubelet.new")
  expiry_period "$INPUT/kubelet.new" >/dev/null || fail "no new kubelet certificate was signed for $(hostname)"
  write_atomic "$INPUT/kubelet.new" "$file" 0600
  ln -sfn "$file" "$EXPIRY_KUBELET"
}
