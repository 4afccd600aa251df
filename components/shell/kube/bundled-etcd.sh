#!/usr/bin/env bash
# Selects the image of a stacked etcd member from the bundle. Sourced, never run.
# Input: kubeadm.yaml and software/ (see shell/software/install.sh).
load shell/kube/applied-config shell/software/bundle shell/kube/node

# Older versions cannot add a member while a member is down.
BUNDLED_ETCD_OLDEST=3.6.16

# bundled_etcd_use: if the bundle lacks the configured etcd image but has a different patch release, puts that release
# into kubeadm.yaml. Air-gapped nodes could not pull the configured image. The bundle's images must be imported already.
bundled_etcd_use() {
  local wanted found images
  [ -n "$NODE_ETCD_DATA" ] && [ "$(cat "$INPUT/software/way")" = bundle ] || return 0
  bundle_use
  images=$(bundle_images)
  wanted=$(kubeadm config images list --config "$INPUT/kubeadm.yaml" 2>/dev/null | grep '/etcd:') || return 0
  ! grep -qxF "$wanted" <<<"$images" || return 0
  found=$(awk -v minor="${wanted%.*}." 'index($0, minor) == 1' <<<"$images" | sort -V | tail -n 1)
  [ -n "$found" ] && ! is_older "${found##*:}" "$BUNDLED_ETCD_OLDEST" || return 0
  cp -p "$INPUT/kubeadm.yaml" "$APPLIED_CONFIGURED"
  sed -i -E "/^etcd:/,/^[^ ]/s/^( *imageTag: ).*/\1${found##*:}/" "$INPUT/kubeadm.yaml"
  ! is_older "$found" "$wanted" ||
    warn "using etcd ${found##*:}, because the bundle has that image. To get the fixes of $wanted, build a new bundle"
}
