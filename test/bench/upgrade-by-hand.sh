#!/usr/bin/env bash
# The upgrade benchmark's baseline: upgrades the cluster of by-hand.sh as kubeadm's documentation describes. It imports
# the images on all nodes in parallel, and takes no backup.
#
#   upgrade-by-hand.sh ENGINE STACK BUNDLE VERSION
set -euo pipefail

IGNORED=--ignore-preflight-errors=SystemVerification

on() { "$engine" exec "$stack-$1" "${@:2}"; }

kube() { on cp-1 kubectl --kubeconfig /etc/kubernetes/admin.conf "$@"; }

import_images() {
  # shellcheck disable=SC2016  # expanded by the shell in the container
  on "$1" bash -euc '
    for archive in "$0"/images/*.tar; do ctr -n k8s.io images import --local --all-platforms "$archive"; done
    # The bundle may have a later patch release of etcd than kubeadm expects.
    etcd=$(ctr -n k8s.io images list -q | grep /etcd: | sort -V | tail -n 1)
    expected=$("$0/bin/kubeadm" config images list --kubernetes-version "$1" | grep /etcd:)
    [ "$etcd" = "$expected" ] || ctr -n k8s.io images tag "$etcd" "$expected"' "$bundle" "$version"
}

# upgrade_node NODE KUBEADM-ARGUMENT…
upgrade_node() {
  on "$1" install -m 755 "$bundle/bin/kubeadm" /usr/local/bin/
  on "$1" kubeadm upgrade "${@:2}" "$IGNORED"
  kube drain "$1" --ignore-daemonsets --timeout=300s
  on "$1" install -m 755 "$bundle"/bin/{kubelet,kubectl} /usr/local/bin/
  on "$1" systemctl restart kubelet
  # The new kubelet restarts the static pods, so requests can fail. The caller limits the time.
  until is_upgraded "$1" && kube uncordon "$1"; do sleep 0.5; done
  echo "$SECONDS s: $1 is upgraded"
}

is_upgraded() {
  kube wait "node/$1" "--for=jsonpath={.status.nodeInfo.kubeletVersion}=v$version" &&
    kube wait "node/$1" --for=condition=Ready &&
    kube -n kube-system wait pods --selector=tier=control-plane --for=condition=Ready &&
    on "$1" curl -fsSk --max-time 5 https://127.0.0.1:6443/readyz
}

main() {
  engine=$1 stack=$2 bundle=/opt/kubeadm-ha/bundles/$3 version=$4
  local node pids=()
  for node in cp-1 cp-2 cp-3; do
    import_images "$node" &
    pids+=($!)
  done
  for node in "${pids[@]}"; do wait "$node"; done
  upgrade_node cp-1 apply --yes "v$version"
  for node in cp-2 cp-3; do upgrade_node "$node" node; done
  kube -n kube-system rollout status daemonset/kube-proxy deployment/coredns --timeout=300s
}

main "$@" </dev/null
