#!/usr/bin/env bash
# Collects the settings that a node runs with, for `kubeadm-ha adopt`. Writes only to a temporary directory.
#
# Prints "document NAME BASE64" lines with YAML content. The last line is `end`.
#   kubelet          the kubelet's configuration file
#   kubelet-flags    the names of the running kubelet's flags
#   POD              on a control-plane node: the manifest of each static pod
#   kubeadm-POD      the manifest that kubeadm generates from the kubeadm-config ConfigMap
#   sans             the names and addresses in the API server's certificate
#   encryption       the API server's EncryptionConfiguration, which contains keys
set -euo pipefail

MANIFESTS=/etc/kubernetes/manifests

print_document() {
  echo "document $1 $(base64 -w 0)"
}

render_manifests() {
  local address
  address=$(sed -n 's/^ *- ["'\'']\?--advertise-address=\([0-9a-fA-F.:]*\).*/\1/p' "$MANIFESTS/kube-apiserver.yaml")
  kubectl --kubeconfig /etc/kubernetes/admin.conf --request-timeout=10s -n kube-system get configmap kubeadm-config \
    -o 'jsonpath={.data.ClusterConfiguration}' >"$WORK/cluster"
  cat "$WORK/cluster" - >"$WORK/config" <<CONFIG

---
$(grep '^apiVersion: ' "$WORK/cluster")
kind: InitConfiguration
localAPIEndpoint: {advertiseAddress: "$address"}
nodeRegistration: {criSocket: "unix:///run/containerd/containerd.sock"}
CONFIG
  render control-plane all
  [ ! -f "$MANIFESTS/etcd.yaml" ] || render etcd local
}

# kubeadm copies proxy variables from its environment into the manifests.
render() {
  env -i PATH="$PATH" KUBEADM_INIT_DRYRUN_DIR="$WORK" \
    kubeadm init phase "$@" --config "$WORK/config" --dry-run >/dev/null
}

collect_control_plane() {
  local pod
  WORK=$(mktemp -d)
  trap 'rm -rf "$WORK"' EXIT
  render_manifests
  for pod in kube-apiserver kube-controller-manager kube-scheduler etcd; do
    [ -f "$WORK/$pod.yaml" ] || continue
    print_document "$pod" <"$MANIFESTS/$pod.yaml"
    print_document "kubeadm-$pod" <"$WORK/$pod.yaml"
  done
  openssl x509 -noout -ext subjectAltName -in /etc/kubernetes/pki/apiserver.crt | tr , '\n' |
    sed -nE 's/^ *(DNS|IP Address):(.*)/- "\2"/p' | print_document sans
  collect_encryption
}

# The flag has the path inside the container.
collect_encryption() {
  local process file
  for process in $(pgrep -x kube-apiserver); do
    # A workload may run an API server too, but not in the machine's network namespace.
    [ "/proc/$process/ns/net" -ef /proc/self/ns/net ] || continue
    file=$(tr '\0' ' ' <"/proc/$process/cmdline" | sed -n 's/.* --encryption-provider-config[= ]\([^ ]*\).*/\1/p')
    [ ! -f "/proc/$process/root$file" ] || print_document encryption <"/proc/$process/root$file"
  done
}

main() {
  print_document kubelet </var/lib/kubelet/config.yaml
  tr '\0' '\n' <"/proc/$(systemctl show --property=MainPID --value kubelet)/cmdline" |
    sed -nE 's/^--?([a-z][a-z0-9-]*).*/- "\1"/p' | print_document kubelet-flags
  [ ! -f "$MANIFESTS/kube-apiserver.yaml" ] || collect_control_plane
  echo end
}

main "$@" </dev/null
