#!/usr/bin/env bash
# Applies the manifest of the pod network. Runs on any control-plane node.
#
#   apply.sh NAME POD_CIDR
#
# NAME is the name of the network plugin, for previews and messages. POD_CIDR is the pod CIDR in the manifest.
# Input: manifest.yaml; endpoint and image, which are the values in the manifest; policy-image, if the manifest includes
# kube-router; pki/ca.crt; software/ and proxy.env (see shell/software/install.sh).
# Guarantees: applying the same manifest again changes nothing. The script fails if the pod CIDR or the endpoint differs
# from the value that the cluster was created with. It does not wait for the network's pods; each node's join does.
# If the manifest does not include kube-router, an installed kube-router is removed with its rules.
set -euo pipefail

# shellcheck source=components/shell/load.sh
. "$(dirname "$0")/../shell/load.sh"
load shell/kube/applied-config shell/software/bundle shell/kube/api network/policy

# local_images: lists the images that are on the nodes without a pull from a registry.
local_images() {
  case $(cat "$INPUT/software/way") in
    bundle) bundle_images ;;
    preinstalled) ctr -n k8s.io images list -q ;;
  esac
}

# local_versions IMAGE: lists the local images that differ from IMAGE at most in their version, oldest first.
local_versions() {
  local_images | { grep -xE "${1%:*}:v[0-9.]+" || true; } | sort -V
}

# replace_image OLD NEW
replace_image() {
  sed -i "s|image: $1\$|image: $2|" "$INPUT/manifest.yaml"
}

# use_local_image NAME IMAGE: if the nodes have this image, but not in the default version, puts their version into the
# manifest. Air-gapped nodes could not pull the default version.
use_local_image() {
  local wanted=$2 found fix
  found=$(local_versions "$wanted")
  if [ -z "$found" ] || grep -qxF "$wanted" <<<"$found"; then return; fi
  found=${found##*$'\n'}
  replace_image "$wanted" "$found"
  is_older "$found" "$wanted" || return 0
  fix="add that image to the bundle"
  [ "$(cat "$INPUT/software/way")" = bundle ] ||
    fix="load that image on every node and run 'kubeadm-ha repair --rerun network --yes'"
  warn "using $1 ${found##*:}, because the nodes have that image. To use the default image $wanted, $fix"
}

# prepare_policy IMAGE
prepare_policy() {
  [ "$(cat "$INPUT/software/way")" != bundle ] || [ -n "$(local_versions "$1")" ] ||
    fail "networkPolicy is true, but the bundle has no kube-router image" "$1" \
      "create a new bundle with 'kubeadm-ha bundle' (docs/air-gapped.md), or remove networkPolicy; nothing was applied"
  policy_refuse_other_engine
  use_local_image kube-router "$1"
}

# keep_running_images: a takeover must restart nothing. The new stack has the default images of this release, because
# only the lost state recorded the cluster's images.
keep_running_images() {
  local running images wanted found
  running=$(kube_query get daemonsets --namespace=kube-flannel -o 'jsonpath={..image}' | tr ' ' '\n')
  images=$(awk '/image: / { print $NF }' "$INPUT/manifest.yaml" | sort -u)
  for wanted in $images; do
    found=$(grep -m 1 -xE "${wanted%:*}:[A-Za-z0-9_.-]+" <<<"$running") || continue
    [ "$found" != "$wanted" ] || continue
    replace_image "$wanted" "$found"
    warn "keeping the running image $found. To use $wanted, run 'kubeadm-ha repair --rerun network --yes'"
  done
}

main() {
  kube_require_here
  begin "applying the $1 manifest"
  poll 300 "the API server to return the cluster's kubeadm configuration" applied_read
  applied_refuse_other podSubnet "$2"
  applied_refuse_other controlPlaneEndpoint "$(cat "$INPUT/endpoint")"
  [ "$(cat "$INPUT/software/way")" != bundle ] || bundle_use
  use_local_image flannel "$(cat "$INPUT/image")"
  [ ! -f "$INPUT/policy-image" ] || prepare_policy "$(cat "$INPUT/policy-image")"
  [ ! -f "$STATE/taking-over" ] || keep_running_images
  poll 300 "the API server to accept the $1 manifest" kube_apply -f "$INPUT/manifest.yaml"
  [ -f "$INPUT/policy-image" ] || policy_remove
}

main "$@" </dev/null
