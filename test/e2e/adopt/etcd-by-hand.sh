#!/usr/bin/env bash
# Creates an etcd cluster on three machines. As in the kubeadm documentation, kubeadm phases on the first machine issue
# the certificates:
# https://kubernetes.io/docs/setup/production-environment/tools/kubeadm/setup-ha-etcd-with-kubeadm/
#
#   etcd-by-hand.sh ENGINE STACK BUNDLE ADDRESS…
#
# The containers STACK-etcd-1… must be running at these addresses, and need only BUNDLE in /opt/kubeadm-ha/bundles.
# The script exits when all members are healthy. It puts the etcd CA certificate and the API servers' client certificate
# in /etc/kubernetes/pki on STACK-cp-1.
set -euo pipefail

PKI=/etc/kubernetes/pki

on() { "$engine" exec -i "$stack-$1" "${@:2}"; }

# sign NAME ADDRESS: issues the certificates of a member, and writes them to standard output as a tar archive.
sign() {
  # shellcheck disable=SC2016  # the shell in the container expands these variables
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

# run_member NAME ADDRESS CLUSTER: installs etcd on the machine NAME, and starts it as a systemd unit.
run_member() {
  # shellcheck disable=SC2016  # the shell in the container expands these variables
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
  # etcd-1 holds the CA and issues the certificates of every member. Each time, it overwrites its own certificates.
  # Unpack the certificate archives only now, after all certificates are issued.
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
