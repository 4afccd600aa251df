#!/usr/bin/env bash
# Pulls the control-plane images before kubeadm runs, and extracts etcdctl and etcdutl from the etcd image, because no
# package provides them. Sourced, never run.
# Input: software/images.env (IMAGE_REPOSITORY and ETCD_TAG). Without it, nothing is pulled.
# lint: external IMAGE_REPOSITORY ETCD_TAG
load shell/software/files

# images_pull VERSION: pulls the images of a control-plane node, and installs etcdctl.
images_pull() {
  images_config "$1" >"$INPUT/images.yaml"
  images_pull_missing "$1" "$INPUT/images.yaml"
  images_extract_etcdctl "$(grep '/etcd:' "$INPUT/images")"
}

# images_pull_missing VERSION CONFIGURATION: pulls the images. Contacts no registry if all images are already present.
images_pull_missing() {
  local missing
  (umask 077 && mkdir -p "$LOGS")
  kubeadm config images list --config "$2" 2>>"$LOGS/prepare.log" >"$INPUT/images"
  ctr -n k8s.io images list -q >"$INPUT/images-there"
  missing=$(grep -cvxFf "$INPUT/images-there" "$INPUT/images") || return 0
  begin "pulling $missing images"
  logged prepare kubeadm config images pull --config "$2" ||
    fail "cannot pull the Kubernetes $1 images on $(hostname)" "" \
      "check that the machine can reach the registry. To use a proxy, a mirror or a different registry, set \
install.proxy, install.registryMirrors or imageRepository. For a private CA or credentials, set install.registries."
}

# images_of_member: prints the image of this node's etcd member.
images_of_member() {
  sed -n 's/^ *image: //p' "$MANIFESTS/etcd.yaml" 2>/dev/null
}

# images_config VERSION: prints a minimal kubeadm configuration that determines the image names.
images_config() {
  # shellcheck source=/dev/null
  . "$INPUT/software/images.env"
  cat <<CONFIG
apiVersion: kubeadm.k8s.io/v1beta4
kind: InitConfiguration
nodeRegistration:
  criSocket: unix:///run/containerd/containerd.sock
---
apiVersion: kubeadm.k8s.io/v1beta4
kind: ClusterConfiguration
kubernetesVersion: v$1
imageRepository: $IMAGE_REPOSITORY
etcd:
  local:
    imageTag: $ETCD_TAG
CONFIG
}

# images_extract_etcdctl IMAGE: installs etcdctl from IMAGE. etcdctl should match the version of the local member, so an
# existing etcdctl is kept until the member runs IMAGE.
images_extract_etcdctl() {
  [ ! -x /usr/local/bin/etcdctl ] || [ ! -f "$MANIFESTS/etcd.yaml" ] ||
    grep -qF "image: $1" "$MANIFESTS/etcd.yaml" || return 0
  [ ! -x /usr/local/bin/etcdctl ] || [ "$(cat "$STATE/etcdctl" 2>/dev/null)" != "$1" ] || return 0
  images_extract "$1" etcdctl ||
    fail "cannot extract etcdctl from the image $1" "" "copy etcdctl from an etcd release to /usr/local/bin"
  # If etcdutl is installed for backups, keep it at the same version.
  [ ! -e /usr/local/bin/etcdutl ] || images_extract "$1" etcdutl || true
  software_keep "$STATE/etcdctl"
  echo "$1" >"$STATE/etcdctl"
}

# images_extract_etcdutl: installs etcdutl from the image of this node's etcd member, if the image contains it.
images_extract_etcdutl() {
  local image
  image=$(images_of_member) || return 1
  images_extract "$image" etcdutl
}

# images_extract IMAGE PROGRAM: copies a binary from a local image to /usr/local/bin. Fails if the image lacks it.
images_extract() {
  local target=/usr/local/bin/$2
  begin "extracting $2 from ${1##*/}"
  save_original "$target"
  images_copy "$1" "$2" "$target.new" || return 1
  software_keep "$target"
  chmod 0755 "$target.new" && mv -f "$target.new" "$target"
}

# images_copy IMAGE PROGRAM FILE
images_copy() {
  local root=$WORK/$2-image
  mkdir -p "$root" && rm -f "$3"
  logged prepare ctr -n k8s.io images mount "$1" "$root" || return 1
  cp "$root/usr/local/bin/$2" "$3" 2>/dev/null || true
  logged prepare ctr -n k8s.io images unmount --rm "$root" && [ -s "$3" ]
}
