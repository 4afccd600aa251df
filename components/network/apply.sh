#!/usr/bin/env bash
# Applies the manifest of the pod network. Runs on any control-plane node.
#
#   apply.sh NAME POD_CIDR
#
# NAME is the name of the network plugin, for previews and messages. POD_CIDR is the pod CIDR in the manifest.
# Input: manifest.yaml; endpoint and image, which are the values in the manifest; pki/ca.crt; software/ and proxy.env
# (see shell/software/install.sh).
# Guarantees: applying the same manifest again changes nothing. The script fails if the pod CIDR or the endpoint differs
# from the value that the cluster was created with. It does not wait for the network's pods; each node's join does.
set -euo pipefail

# shellcheck source=components/shell/load.sh
. "$(dirname "$0")/../shell/load.sh"
load shell/kube/applied-config shell/software/bundle shell/kube/api

# local_images: lists the images that are on the nodes without a pull from a registry.
local_images() {
  case $(cat "$INPUT/software/way") in
    bundle) bundle_images ;;
    preinstalled) ctr -n k8s.io images list -q ;;
  esac
}

# use_local_image: if the nodes have a flannel image, but not the default version, puts their version into the manifest.
# Air-gapped nodes could not pull the default version.
use_local_image() {
  local wanted found fix
  wanted=$(cat "$INPUT/image")
  [ "$(cat "$INPUT/software/way")" != bundle ] || bundle_use
  found=$(local_images | { grep -xE "${wanted%:*}:v[0-9.]+" || true; } | sort -V)
  if [ -z "$found" ] || grep -qxF "$wanted" <<<"$found"; then return; fi
  found=${found##*$'\n'}
  sed -i "s|image: $wanted\$|image: $found|" "$INPUT/manifest.yaml"
  fix="add that image to the bundle"
  [ "$(cat "$INPUT/software/way")" = bundle ] ||
    fix="load that image on every node and run 'kubeadm-ha repair --rerun network --yes'"
  warn "using flannel ${found##*:}, because the nodes have that image. To use the default image $wanted, $fix"
}

main() {
  kube_require_here
  begin "applying the $1 manifest"
  poll 300 "the API server to return the cluster's kubeadm configuration" applied_read
  applied_refuse_other podSubnet "$2"
  applied_refuse_other controlPlaneEndpoint "$(cat "$INPUT/endpoint")"
  use_local_image
  poll 300 "the API server to accept the $1 manifest" kube_apply -f "$INPUT/manifest.yaml"
}

main "$@" </dev/null
