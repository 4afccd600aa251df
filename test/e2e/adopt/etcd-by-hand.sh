#!/usr/bin/env bash
# An etcd on three machines as kubeadm's documentation has it made: certificates by kubeadm's phases on the first one,
# https://kubernetes.io/docs/setup/production-environment/tools/kubeadm/setup-ha-etcd-with-kubeadm/
#
#   etcd-by-hand.sh ENGINE STACK BUNDLE ADDRESS…
#
# Containers STACK-etcd-1… are up at these addresses, with nothing but BUNDLE below /opt/kubeadm-ha/bundles. Ends when
# all members are healthy; what API servers need is on STACK-cp-1 then, below /etc/kubernetes/pki.
set -euo pipefail

PKI=/etc/kubernetes/pki

on() { "$engine" exec -i "$stack-$1" "${@:2}"; }

# sign NAME ADDRESS: the certificates of a member, as an archive on standard output.
sign() {
  # shellcheck disable=SC2016  # for the shell inside
  on etcd-1 bash -euc '
    cat >"/root/$1.yaml" <<CONFIG
apiVersion: kubeadm.k8s.io/v1beta4
kind: InitConfiguration
nodeRegistration: { name: $1 }
localAPIEndpoint: { advertiseAddress: $2 }
---
apiVersion: kubeadm.k8s.io/v1beta4
kind: ClusterConfiguration
kubernetesVersion: $("$0/kubeadm" version -o short)
CONFIG
    rm -f "$3"/etcd/{server,peer,healthcheck-client}.* "$3"/apiserver-etcd-client.*
    for phase in ca server peer healthcheck-client; do
      "$0/kubeadm" init phase certs "etcd-$phase" --config "/root/$1.yaml" >&2
    done
    "$0/kubeadm" init phase certs apiserver-etcd-client --config "/root/$1.yaml" >&2
    tar -C / -c --exclude=ca.key "${3#/}"' "$bin" "$1" "$2" "$PKI"
}

# run_member NAME ADDRESS CLUSTER
run_member() {
  # shellcheck disable=SC2016  # for the shell inside
  on "$1" bash -euc '
    install -m 755 "$0"/etcd "$0"/etcdctl /usr/local/bin/
    systemd-run --quiet --unit=etcd --service-type=notify --property=Restart=always etcd --name "$1" \
      --data-dir /var/lib/etcd --initial-cluster "$3" \
      --listen-client-urls "https://$2:2379,https://127.0.0.1:2379" --advertise-client-urls "https://$2:2379" \
      --listen-peer-urls "https://$2:2380" --initial-advertise-peer-urls "https://$2:2380" \
      --client-cert-auth --peer-client-cert-auth \
      --trusted-ca-file "$4/ca.crt" --cert-file "$4/server.crt" --key-file "$4/server.key" \
      --peer-trusted-ca-file "$4/ca.crt" --peer-cert-file "$4/peer.crt" --peer-key-file "$4/peer.key"' \
    "$bin" "$1" "$2" "$3" "$PKI/etcd"
}

main() {
  engine=$1 stack=$2 bin=/opt/kubeadm-ha/bundles/$3/bin
  shift 3
  local cluster="" i=0 address pids=()
  for address; do
    i=$((i + 1))
    cluster+=",etcd-$i=https://$address:2380"
    sign "etcd-$i" "$address" >"$work/etcd-$i.tar"
  done
  # One after the other, for the first keeps the CA and signs for all; its own files are those of the last.
  on cp-1 tar -C / -x --exclude='server.*' --exclude='peer.*' --exclude='healthcheck-client.*' <"$work/etcd-1.tar"
  i=0
  for address; do
    i=$((i + 1))
    on "etcd-$i" tar -C / -x <"$work/etcd-$i.tar"
    run_member "etcd-$i" "$address" "${cluster#,}" &
    pids+=($!)
  done
  for i in "${pids[@]}"; do wait "$i"; done
}

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
main "$@" </dev/null
