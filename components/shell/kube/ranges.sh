#!/usr/bin/env bash
# The addresses that pods and Services are to have. Sourced, never run.

# ranges_refuse_taken FILE [FIX]: fails where a network of this machine, such as Docker's, has some of those that a
# kubeadm.yaml names: what is sent there would go to either. Without a FIX there is no cluster yet that has them.
ranges_refuse_taken() {
  local option range taken fix=${2:-}
  while read -r option range; do
    taken=$(ranges_routed "$range")
    [ -z "$taken" ] || fail "$option $range has addresses that $(hostname) finds elsewhere: $taken" \
      "a range without a network of the machine in it" \
      "${fix:-choose another $option, which cannot be changed later; 'ip route' there shows what is taken}"
  done < <(sed -nE 's/^ *(pod|service)Subnet: "?([^" ]+)"?$/\1Cidr \2/p' "$1")
}

# ranges_refuse_taken_here NAMESPACES: the same on a machine that joins. Another network than flannel may have routes of
# the cluster itself there.
ranges_refuse_taken_here() {
  [[ ,$1, != *,kube-flannel,* ]] ||
    ranges_refuse_taken "$INPUT/kubeadm.yaml" \
      "take that network off the machine ('ip route' there shows it); a boot does where a former cluster has left it"
}

# ranges_routed RANGE[,RANGE]: prints the first route to a part of it.
ranges_routed() {
  local range family
  for range in ${1//,/ }; do
    family=-4
    [[ $range != *:* ]] || family=-6
    ip "$family" route show root "$range"
  done | awk 'NR == 1 { $1 = $1; print }'
}
