#!/usr/bin/env bash
# Applies the pod network's manifest from a control plane.
#
#   apply.sh NAME POD_CIDR
#
# NAME: the network's, for the reader of a preview. POD_CIDR: the addresses that the manifest gives to pods.
# Input: manifest.yaml; endpoint and image, which it names; pki/ca.crt; software/ and proxy.env, as
# shell/software/install.sh reads them. Run on any control plane.
# Guarantees: the same manifest again changes nothing; one with other addresses or another endpoint than the cluster was
# made with is refused. What became of it is seen where it matters: a node is waited for when it joins.
set -euo pipefail

# shellcheck source=components/shell/load.sh
. "$(dirname "$0")/../shell/load.sh"
load shell/kube/applied-config shell/software/bundle

# local_images: the images that nodes have without a registry.
local_images() {
  case $(cat "$INPUT/software/way") in
    bundle) bundle_images ;;
    preinstalled) ctr -n k8s.io images list -q ;;
  esac
}

# use_local_image: if the nodes were given a different flannel version than the default, the manifest names that
# version. They may have no registry to pull the default from.
use_local_image() {
  local wanted found fix
  wanted=$(cat "$INPUT/image")
  [ "$(cat "$INPUT/software/way")" != bundle ] || bundle_use
  found=$(local_images | { grep -xE "${wanted%:*}:v[0-9.]+" || true; } | sort -V)
  if [ -z "$found" ] || grep -qxF "$wanted" <<<"$found"; then return; fi
  found=${found##*$'\n'}
  sed -i "s|image: $wanted\$|image: $found|" "$INPUT/manifest.yaml"
  fix="put that image into the bundle"
  [ "$(cat "$INPUT/software/way")" = bundle ] ||
    fix="load that image on every node and run: pulumi up --replace '**-network-flannel'"
  warn "flannel runs in version ${found##*:}, which the nodes have. To use the default, $wanted, $fix"
}

main() {
  kube_require_here
  begin "applying $1"
  poll 300 "the API server to tell what the cluster was made with" applied_read
  applied_refuse_other podSubnet "$2"
  applied_refuse_other controlPlaneEndpoint "$(cat "$INPUT/endpoint")"
  use_local_image
  poll 300 "the API server to take the manifest of $1" kube_apply -f "$INPUT/manifest.yaml"
}

main "$@" </dev/null
