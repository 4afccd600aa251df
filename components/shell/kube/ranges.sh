#!/usr/bin/env bash
# Checks that the pod and Service CIDRs do not overlap the machine's networks. Sourced, never run.

# ranges_refuse_taken FILE [FIX]: fails if a network of this machine, such as Docker's, is inside the pod or Service
# CIDR in the kubeadm configuration FILE. Routing to those addresses would be ambiguous. FIX is the advice in the error.
# The default advice is to choose a different CIDR, which is possible only for a new cluster.
ranges_refuse_taken() {
  local option range taken fix=${2:-}
  while read -r option range; do
    taken=$(ranges_routed "$range")
    [ -z "$taken" ] || fail "$option $range overlaps an existing route on $(hostname): $taken" \
      "a CIDR that contains none of the machine's networks" \
      "${fix:-choose a different $option (it cannot be changed later); 'ip route' shows the networks in use}"
  done < <(sed -nE 's/^ *(pod|service)Subnet: "?([^" ]+)"?$/\1Cidr \2/p' "$1")
}

# ranges_refuse_taken_here NAMESPACES: fails if a joining machine has a network inside the pod or Service CIDR. Checks
# only if NAMESPACES includes kube-flannel. With other CNIs, the machine may already have valid routes to those CIDRs.
ranges_refuse_taken_here() {
  [[ ,$1, != *,kube-flannel,* ]] ||
    ranges_refuse_taken "$INPUT/kubeadm.yaml" \
      "remove that network from the machine (see 'ip route'); if a previous cluster left it behind, reboot the machine"
}

# ranges_routed CIDR[,CIDR]: prints the first route whose destination is inside one of the CIDRs.
ranges_routed() {
  local range family
  for range in ${1//,/ }; do
    family=-4
    [[ $range != *:* ]] || family=-6
    ip "$family" route show root "$range"
  done | awk 'NR == 1 { $1 = $1; print }'
}
