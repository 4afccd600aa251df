#!/usr/bin/env bash
# Measures a minor upgrade with `kubeadm upgrade` and with `pulumi up`, and then a CA rotation of the same cluster.
# Sourced after ways.sh, never run.
# shellcheck disable=SC2154  # here, files, engine: set by ways.sh and by the script that sources it

UPGRADE_FROM=1.36.8

# use_version VERSION: rewrites the input files of both methods for this Kubernetes version.
use_version() {
  export KUBERNETES=$1
  "$LAB/setup"
  load_environment
  rm -r "$files/hand"
  script files.ts "$files" "$PREFIX" "$1"
}

upgrade_by_hand() {
  bounded 1800 "$here/upgrade-by-hand.sh" "$engine" bench "$(basename "$(fact bundle.path)")" "$KUBERNETES"
}

upgrade_by_pulumi() {
  cp "$files/stack.yaml" "$STACK_FILE"
  by_pulumi
}

# rotate SECONDS: runs the three phases of a CA rotation, and compares their time with the upgrade's SECONDS.
rotate() {
  local sets start begun=$SECONDS log=$LOGS/rotation.log
  for sets in "initial, next" "next, initial" next; do
    sed "s/^  kubeadm-ha:cluster:/&\n    certificates: { keySets: [$sets] }/" "$files/stack.yaml" >"$STACK_FILE"
    start=$SECONDS
    by_pulumi >"$log" 2>&1 || die "the rotation to [$sets] failed; last lines of $log: $(tail -n 15 "$log")"
    echo "CA rotation to [$sets]: $((SECONDS - start)) s"
  done
  awk -v all=$((SECONDS - begun)) -v upgrade="$1" 'BEGIN { printf "CA rotation: %.2f upgrades\n", all / upgrade }'
}

upgrade() {
  local way log start target=$KUBERNETES
  local -A took
  [[ -v engine ]] || setup
  for way in hand pulumi; do
    use_version "$UPGRADE_FROM"
    cluster_up "$way"
    use_version "$target"
    log=$LOGS/upgrade-$way.log start=$SECONDS
    "upgrade_by_$way" >"$log" 2>&1 || die "method '$way' failed; last lines of $log: $(tail -n 15 "$log")"
    took[$way]=$((SECONDS - start))
    [[ $("$engine" exec bench-cp-1 kubectl --kubeconfig /etc/kubernetes/admin.conf get nodes |
      grep -c " Ready .* v$target$") == 3 ]] || die "method '$way' finished, but not all nodes run $target"
    echo "upgrade from $UPGRADE_FROM to $target, $way: ${took[$way]} s"
    [[ $way != pulumi ]] || rotate "${took[pulumi]}"
    remove
  done
  awk -v ours="${took[pulumi]}" -v hand="${took[hand]}" 'BEGIN { printf "ratio: %.2f\n", ours / hand }'
}
