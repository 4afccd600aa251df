#!/usr/bin/env bash
# Determines the version of a stacked etcd member during an update. Sourced, never run.
load shell/host/rollback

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
  [ "${current%.*}" = "${wanted%.*}" ] && is_older "$wanted" "$current" || return 0
  sed -i "s|image: $wanted$|image: $current|" "$1"
}

upgrade_etcd_image() {
  sed -nE 's|^ *image: ([[:alnum:]._:/-]+/etcd:v?[0-9.-]+)$|\1|p' "$1"
}
