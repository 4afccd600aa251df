#!/usr/bin/env bash
# The benchmark's baseline: creates three control-plane nodes as an experienced kubeadm user would with a script.
# Independent steps run in parallel, and the script adds no checks to those of kubeadm.
#
#   by-hand.sh ENGINE STACK FILES BUNDLE
#
# The containers STACK-lb-1 and STACK-cp-1..3 must be running, with BUNDLE in /opt/kubeadm-ha/bundles and Kubernetes not
# installed. FILES is the folder `hand` that files.ts writes. The script prints the elapsed time after each phase, and
# exits when all nodes and pods are Ready.
set -euo pipefail

IGNORED=NumCPU,Mem,Swap,SystemVerification
KUBECONFIG=/etc/kubernetes/admin.conf

on() { "$engine" exec "$stack-$1" "${@:2}"; }

lap() { printf '%6.1f s  %s\n' "$(($(date +%s%N) - started))e-9" "$*"; }

# Installs the binaries, units, CNI plugins, container runtime and images, as the kubeadm documentation describes.
install_node() {
  "$engine" cp "$files/." "$stack-$1:/root/"
  # shellcheck disable=SC2016  # expanded by the shell in the container
  on "$1" bash -euc '
    cd "/opt/kubeadm-ha/bundles/$0"
    install -m 755 bin/kube* bin/containerd* bin/ctr bin/runc /usr/local/bin/
    install -D -m 755 -t /opt/cni/bin cni/*
    install -D -m 644 /root/config.toml /etc/containerd/config.toml
    install -m 644 /root/*.service /etc/systemd/system/
    install -D -m 644 /root/10-kubeadm.conf /etc/systemd/system/kubelet.service.d/10-kubeadm.conf
    sysctl -qw net.ipv4.ip_forward=1
    systemctl daemon-reload
    systemctl enable -q --now containerd
    systemctl enable -q kubelet
    for archive in images/*.tar; do ctr -n k8s.io images import --all-platforms "$archive" >/dev/null; done
    # The bundle may have a later patch release of etcd than kubeadm expects. With an external etcd, it expects none.
    etcd=$(ctr -n k8s.io images list -q | grep /etcd:)
    for expected in $(kubeadm config images list --config /root/kubeadm.yaml | grep /etcd:); do
      [ "$etcd" = "$expected" ] || ctr -n k8s.io images tag "$etcd" "$expected"
    done' "$bundle"
}

install_load_balancer() {
  "$engine" cp "$files/haproxy.cfg" "$stack-lb-1:/etc/haproxy/haproxy.cfg"
  on lb-1 systemctl enable -q --now haproxy
}

main() {
  engine=$1 stack=$2 files=$3 bundle=$4 started=$(date +%s%N)
  local node key join pids=() first network
  for node in cp-1 cp-2 cp-3; do
    install_node "$node" &
    pids+=($!)
  done
  install_load_balancer
  first=${pids[0]}
  wait "$first"
  lap "cp-1 is installed"

  on cp-1 kubeadm init --config /root/kubeadm.yaml --upload-certs --ignore-preflight-errors "$IGNORED"
  lap "kubeadm init"
  on cp-1 kubectl --kubeconfig "$KUBECONFIG" apply -f /root/flannel.yaml &
  network=$!
  join=$(on cp-1 kubeadm token create --print-join-command)
  key=$(sed -n 's/^certificateKey: //p' "$files/kubeadm.yaml")
  wait "${pids[@]:1}"

  pids=()
  for node in cp-2 cp-3; do
    # shellcheck disable=SC2086  # $join must be split into words
    on "$node" $join --control-plane --certificate-key "$key" --ignore-preflight-errors "$IGNORED" &
    pids+=($!)
  done
  wait "$network"
  for node in "${pids[@]}"; do wait "$node"; done
  lap "both joins"

  on cp-1 kubectl --kubeconfig "$KUBECONFIG" wait --for=condition=Ready --timeout=300s node --all
  lap "all nodes Ready"
  on cp-1 kubectl --kubeconfig "$KUBECONFIG" wait --for=condition=Ready --timeout=300s pod --all --all-namespaces
  lap "all pods ready"
}

main "$@" </dev/null
