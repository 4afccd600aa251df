#!/usr/bin/env bash
# Determines the version of a stacked etcd member during an update. Sourced, never run.
load shell/host/rollback shell/kube/node

# upgrade_etcd: prints the configured etcd version, or kubeadm's default if the configuration has no image tag.
upgrade_etcd() {
  local version
  version=$(sed -n 's/^ *imageTag: "\{0,1\}\([0-9.]*\).*/\1/p' "$INPUT/kubeadm.yaml")
  [ -n "$version" ] ||
    version=$(kubeadm config images list --config "$INPUT/kubeadm.yaml" |
      sed -nE 's|.*/etcd:v?([0-9.]+).*|\1|p') || true
  [ -n "$version" ] || fail "kubeadm on $(hostname) does not report its etcd image" \
    "an etcd image in the output of 'kubeadm config images list'" "fix the error that kubeadm printed above"
  echo "$version"
}

# upgrade_etcd_keep_newer MANIFEST: puts the member's current image into the new MANIFEST, if that image is a later
# patch release from the same repository. Either kubeadm's default or the version table can have the later release,
# so switching between the two could otherwise downgrade etcd. An image in a user's patch always applies.
upgrade_etcd_keep_newer() {
  local manifest=$MANIFESTS/etcd.yaml current wanted
  ! grep -qsw image "$INPUT"/patches/etcd* || return 0
  # An interrupted update may have written an image that never became healthy.
  [ ! -f "$ROLLBACK$manifest" ] || manifest=$ROLLBACK$manifest
  current=$(upgrade_etcd_image "$manifest") wanted=$(upgrade_etcd_image "$1")
  [ -n "$current" ] && [ "${current%.*}" = "${wanted%.*}" ] || return 0
  is_older "$wanted" "$current" || upgrade_etcd_is_inherited || return 0
  sed -i "s|image: $wanted$|image: $current|" "$1"
}

# A stack that took over the cluster has no record of its etcd tag, and asks for the tag of the version table. The
# member therefore keeps its patch release until the Kubernetes version changes.
upgrade_etcd_is_inherited() {
  local manifest=$MANIFESTS/kube-scheduler.yaml
  [ ! -f "$ROLLBACK$manifest" ] || manifest=$ROLLBACK$manifest
  [ -e "$STATE/takeovers" ] && grep -qs "/kube-scheduler:v$(node_version)$" "$manifest"
}

upgrade_etcd_image() {
  sed -nE 's|^ *image: ([[:alnum:]._:/-]+/etcd:v?[0-9.-]+)$|\1|p' "$1"
}
