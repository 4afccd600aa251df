#!/usr/bin/env bash
# Runs three etcd members in one container, each on its own loopback address. The scripts under test treat etcd-1 as the
# local member. Run this script in a container of the lab's machine image, without systemd.
#
#   etcd.sh begin          create the certificates and the unit file of etcd-1, then start all three members
#   etcd.sh member N       run member N in the foreground
set -euo pipefail

PKI=/etc/kubernetes/pki/etcd
INITIAL=/var/lib/kubeadm-ha/etcd-initial.env
DROP_INS=/run/systemd/system/etcd.service.d

sign() {
  openssl req -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout "$1.key" -out "$1.csr" -subj "/CN=$1"
  printf 'subjectAltName=IP:127.0.0.1,IP:127.0.0.2,IP:127.0.0.3\nextendedKeyUsage=serverAuth,clientAuth\n' >usage
  openssl x509 -req -in "$1.csr" -CA ca.crt -CAkey ca.key -CAcreateserial -out "$1.crt" -days 1 -extfile usage
}

begin() {
  mkdir -p "$PKI" "${INITIAL%/*}" /run/kubeadm-ha
  cd "$PKI"
  openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout ca.key -out ca.crt -subj /CN=ca -days 1
  sign server
  sign healthcheck-client
  printf '  --%s \\\n' name=etcd-1 data-dir=/var/lib/etcd-1 quota-backend-bytes=16777216 \
    listen-metrics-urls=http://127.0.0.1:2381 initial-advertise-peer-urls=https://127.0.0.1:2380 >/etc/systemd/system/etcd.service
  # systemd is not running, so a stand-in for systemctl starts and stops etcd-1.
  cat >/usr/local/bin/systemctl <<'STAND_IN'
#!/bin/bash
case "$*" in
  "stop etcd")
    pkill -f 'name=etcd-1 '
    while pgrep -f 'name=etcd-1 ' >/dev/null; do sleep 0.1; done
    ;;
  "start --no-block etcd") setsid bash /t/etcd.sh member 1 >/dev/null 2>&1 8>&- 9>&- </dev/null & ;;
  daemon-reload) ;;
  *) exit 1 ;;
esac
STAND_IN
  chmod +x /usr/local/bin/systemctl
  for n in 1 2 3; do setsid bash /t/etcd.sh member $n >/dev/null 2>&1 </dev/null & done
}

member() {
  local own=https://127.0.0.$1
  # shellcheck source=/dev/null
  if [ "$1" = 1 ]; then
    set -a
    . <(sed 's/^Environment=//; /^\[/d' "$INITIAL" "$DROP_INS"/* 2>/dev/null || true)
    set +a
  fi
  exec etcd --name="etcd-$1" --data-dir="/var/lib/etcd-$1" --quota-backend-bytes=16777216 \
    --listen-client-urls="$own:2379" --advertise-client-urls="$own:2379" --listen-peer-urls="$own:2380" \
    --initial-advertise-peer-urls="$own:2380" --client-cert-auth --peer-client-cert-auth \
    --listen-metrics-urls="http://127.0.0.$1:2381" \
    --initial-cluster=etcd-1=https://127.0.0.1:2380,etcd-2=https://127.0.0.2:2380,etcd-3=https://127.0.0.3:2380 \
    --cert-file=$PKI/server.crt --key-file=$PKI/server.key --trusted-ca-file=$PKI/ca.crt \
    --peer-cert-file=$PKI/server.crt --peer-key-file=$PKI/server.key --peer-trusted-ca-file=$PKI/ca.crt \
    >>"/tmp/etcd-$1.log" 2>&1
}

main() {
  "$@"
}

main "$@" </dev/null
