#!/usr/bin/env bash
# Renews the certificates that kubeadm signs on a control-plane node. Sourced, never run.
# Guarantees: one node renews at a time, under the etcd lock. Only kube-controller-manager and kube-scheduler restart,
# because all other components reload their certificates. If they do not become healthy, the old files are restored.
# If a certificate has already expired, etcd may be unreachable, so neither the lock nor the rollback applies.
load shell/kube/expiry shell/kube/api shell/kube/node shell/kube/pods shell/kube/approver shell/etcd/lock
load shell/host/rollback

RENEWAL_SETTINGS=/etc/kubeadm-ha/renewal
# The defaults apply until `pulumi up` has written the settings.
# shellcheck disable=SC2034  # also read by report.sh and renew.sh
VALIDITY=8760h ALGORITHM=ECDSA-P256 METRICS=$STATE/metrics AUTOMATIC=true
# shellcheck source=/dev/null
[ ! -f "$RENEWAL_SETTINGS" ] || . "$RENEWAL_SETTINGS"
# Separate from the copies of an unfinished `pulumi up`, which must not block a renewal.
# shellcheck disable=SC2034  # read by rollback.sh
ROLLBACK=$STATE/renewing

# Prints the certificate files whose CA key is on this machine.
renewal_files() {
  local file files=()
  [ ! -f "$PKI/ca.key" ] ||
    files+=("$PKI"/apiserver{,-kubelet-client}.crt "${PKI%/*}"/{admin,super-admin,controller-manager,scheduler}.conf)
  [ ! -f "$PKI/front-proxy-ca.key" ] || files+=("$PKI/front-proxy-client.crt")
  [ ! -f "$PKI/etcd/ca.key" ] || files+=("$PKI"/{apiserver-etcd-client,etcd/{server,peer,healthcheck-client}}.crt)
  for file in "${files[@]}"; do [ ! -f "$file" ] || echo "$file"; done
}

# renewal_any TEST: succeeds if the function TEST succeeds for any of those files.
renewal_any() {
  local file
  for file in $(renewal_files); do ! "$1" "$file" || return 0; done
  return 1
}

# renewal_run due|all: renews all certificates of the node. With `due`, it does so only if one of them needs it.
renewal_run() {
  [ -n "$(renewal_files)" ] && [ -f "$NODE_MARKER" ] || return 0
  [ "$1" = all ] || rollback_is_unverified || renewal_any expiry_is_near || expiry_has_passed "$EXPIRY_KUBELET" || return 0
  mkdir -p /run/kubeadm-ha
  exec 8>/run/kubeadm-ha/rollout-control-plane.lock
  flock -w 300 8 || fail "an update of $(hostname) is still running" "" "renew the certificates after it has finished"
  renewal_refuse_invalid_ca
  # An interrupted renewal may have left a new key with an old certificate.
  rollback_restore_all
  if renewal_any expiry_has_passed || expiry_has_passed "$EXPIRY_KUBELET"; then renewal_recover; else renewal_roll; fi
  rollback_drop
  systemctl try-restart "$APPROVER" 2>/dev/null || true
  say "renewed the certificates on $(hostname)"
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
  if [ -n "$(pods_data)" ] || etcd_use_external; then etcd_hold 600; fi
  attempt renewal_apply
  if [ "$attempted" != 0 ]; then
    rollback_restore_all
    renewal_restart_clients
    rollback_drop
    fail "the renewal failed on $(hostname), and the previous certificates were restored" "" \
      "see $LOGS/renewal.log on that machine, then run 'kubeadm-ha certs renew'"
  fi
  etcd_release
}

renewal_apply() {
  renewal_sign
  renewal_restart_clients
}

renewal_recover() {
  renewal_sign
  ! expiry_has_passed "$EXPIRY_KUBELET" ||
    renewal_identity "system:node:$(node_own_name)" system:nodes | renewal_place_kubelet
  # An API server that cannot reach etcd retries only every few minutes. Restarting the kubelet also ends its delays.
  systemctl stop kubelet
  pods_api_ready 2>/dev/null || pods_signal KILL kube-apiserver
  pods_signal TERM kube-controller-manager kube-scheduler
  systemctl start kubelet
}

renewal_sign() {
  local file name
  begin "renewing the certificates on $(hostname)"
  for file in $(renewal_files); do
    rollback_keep "$file"
    [[ $file != *.crt ]] || rollback_keep "${file%.crt}.key"
    # kubeadm's name for etcd/peer.crt is etcd-peer.
    name=${file#"$PKI"/} name=${name#"${PKI%/*}"/} name=${name%.crt}
    logged renewal renewal_kubeadm certs renew "${name/\//-}" || fail "kubeadm could not renew $file on $(hostname)"
  done
  sync -f "$PKI"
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

# These two components read their kubeconfig only when they start. The kubelet restarts them after they exit.
renewal_restart_clients() {
  local pod pods=(kube-controller-manager kube-scheduler)
  pods_signal TERM "${pods[@]}"
  for pod in "${pods[@]}"; do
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
