#!/usr/bin/env bash
# The images of a control plane, pulled ahead of kubeadm, and the programs of etcd, which no package brings. Sourced,
# never run.
# Input: software/images.env (IMAGE_REPOSITORY, and ETCD_TAG of etcd's image); without it nothing is pulled.
load shell/software/files

# images_pull VERSION: for a control plane, with etcd's own tools.
images_pull() {
  images_config "$1" >"$INPUT/images.yaml"
  images_pull_missing "$1" "$INPUT/images.yaml"
  images_extract_etcdctl "$(grep '/etcd:' "$INPUT/images")"
}

# images_pull_missing VERSION CONFIGURATION: unless all are there; then no registry is asked.
images_pull_missing() {
  local missing
  (umask 077 && mkdir -p "$LOGS")
  kubeadm config images list --config "$2" 2>>"$LOGS/prepare.log" >"$INPUT/images"
  ctr -n k8s.io images list -q >"$INPUT/images-there"
  missing=$(grep -cvxFf "$INPUT/images-there" "$INPUT/images") || return 0
  begin "pulling $missing images"
  logged prepare kubeadm config images pull --config "$2" ||
    fail "the images of Kubernetes $1 could not be pulled on $(hostname)" "" \
      "see that it reaches the registry; install.proxy, install.registryMirrors and imageRepository name other ways, \
install.registries a CA and a password"
}

# images_of_member: prints the image of the member of etcd that is here.
images_of_member() {
  sed -n 's/^ *image: //p' "$MANIFESTS/etcd.yaml" 2>/dev/null
}

# images_config VERSION: what kubeadm knows its images by.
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

# images_extract_etcdctl IMAGE: by its own etcdctl an etcd is asked best. A member keeps that until it is of this image.
images_extract_etcdctl() {
  [ ! -x /usr/local/bin/etcdctl ] || [ ! -f "$MANIFESTS/etcd.yaml" ] ||
    grep -qF "image: $1" "$MANIFESTS/etcd.yaml" || return 0
  [ ! -x /usr/local/bin/etcdctl ] || [ "$(cat "$STATE/etcdctl" 2>/dev/null)" != "$1" ] || return 0
  images_extract "$1" etcdctl ||
    fail "there is no etcdctl in $1" "" "put one into /usr/local/bin: releases of etcd have it"
  # Where it is, for whoever saves etcd, it is of the same version.
  [ ! -e /usr/local/bin/etcdutl ] || images_extract "$1" etcdutl || true
  software_keep "$STATE/etcdctl"
  echo "$1" >"$STATE/etcdctl"
}

# images_extract_etcdutl: from the image of the member that is here, if that has it.
images_extract_etcdutl() {
  local image
  image=$(images_of_member) || return 1
  images_extract "$image" etcdutl
}

# images_extract IMAGE PROGRAM: out of an image that is there, to where programs are; fails where that has none.
images_extract() {
  local target=/usr/local/bin/$2
  begin "taking $2 out of ${1##*/}"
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
