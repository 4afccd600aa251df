#!/usr/bin/env bash
# Updates a running node: compares its files with the configuration, backs them up, and installs the new files. Rolls
# back if a component does not become healthy. Sourced, never run.
#
# The work is split into parts, such as `kubelet` and `static_pods`. Each part is a script in this folder that defines:
#   PART_render NODE             renders the desired files; fails if the configuration is invalid
#   PART_differs NODE ADDRESS    succeeds if the node differs from the desired state; prints the difference
#   PART_apply NODE ADDRESS      backs up the current files (shell/host/rollback.sh) and installs the new files;
#                                fails if the component does not become healthy
#   PART_name                    prints the component's name for messages
#   PART_log                     prints the last log lines of the failed component
#   PART_undo NODE ADDRESS       restores the previous files, and waits until the component is healthy
#
# The script that loads this library must define `guard NODE`, which returns when it is safe to change the node.
# lint: requires guard
# shellcheck disable=SC2154  # load.sh sets `attempted`
load shell/host/baseline shell/host/rollback shell/kube/api rollout/upgrade

# The directory into which the desired manifests, certificates and kubelet files are rendered.
# shellcheck disable=SC2034
ROLLOUT_WANTED=$INPUT/wanted
# This file exists while the update waits for the other etcd members. If it exists after a failure, the error message
# does not blame the new settings.
ROLLOUT_WAITS=$INPUT/waits
# The command that retries a failed rollout, for error messages.
ROLLOUT_COMMAND="pulumi up"
# A part that the other parts depend on sets this to its name, and is then rolled back before them.
ROLLOUT_UNDO_FIRST=""

# rollout_kubeadm ARGUMENT…: runs a phase of `kubeadm init` that writes into ROLLOUT_WANTED. If kubeadm rejects the
# configuration, the script fails before anything is changed.
rollout_kubeadm() {
  KUBEADM_INIT_DRYRUN_DIR=$ROLLOUT_WANTED logged rollout kubeadm init phase "$@" ||
    fail "kubeadm rejected the new settings on $(hostname)" "" \
      "see $LOGS/rollout.log on that machine; nothing was changed"
}

# rollout_certificates_in DIRECTORY: prints kubeadm.yaml with certificatesDir set to DIRECTORY.
rollout_certificates_in() {
  sed "s|^kind: ClusterConfiguration|&\ncertificatesDir: $1|" "$INPUT/kubeadm.yaml"
}

# rollout_run NODE ADDRESS PART…: updates each PART of the node (such as `kubelet` or `static_pods`) that differs from
# the configuration, in the given order. A PART that an interrupted update has changed is also updated again.
rollout_run() {
  local part
  (umask 077 && mkdir -p "$ROLLOUT_WANTED")
  for part in "${@:3}"; do "${part}_render" "$1"; done
  rollout_apply "$@"
  baseline_record kubelet static_pods
  # Unless the runtime was installed again, its files were not compared, and may have drifted.
  ! rollback_has "$STATE/started" || baseline_record runtime
  baseline_complete
}

# rollout_apply NODE ADDRESS PART…: like rollout_run, for files that are already in ROLLOUT_WANTED.
rollout_apply() {
  local node=$1 address=$2 part what changed=()
  shift 2
  for part; do
    if what=$("${part}_differs" "$node" "$address"); then
      changed+=("$part")
      say "changes to apply on $node: ${what:-${part//_/ }}"
    fi
  done
  [ "${#changed[@]}" != 0 ] || return 0
  guard "$node"
  for part in "${changed[@]}"; do
    begin "updating the ${part//_/ } on $node"
    attempt "${part}_apply" "$node" "$address"
    [ "$attempted" = 0 ] || rollout_back "$part" "$node" "$address" "$@"
  done
}

# rollout_back FAILED NODE ADDRESS PART…: rolls back every PART of the node (such as `kubelet` or `static_pods`). Then
# exits with an error that shows the last log line of the part FAILED.
rollout_back() {
  local culprit=$1 node=$2 address=$3 part words waits=""
  shift 3
  if [ -e "$ROLLOUT_WAITS" ]; then
    waits=yes
  else
    words=$("${culprit}_log") || true
    say "$node did not become healthy with the new settings; last log lines of the failed component:"
    say "${words:-none}"
  fi
  begin "rolling back $node to its previous settings"
  for part; do [ "$part" != "$ROLLOUT_UNDO_FIRST" ] || "${part}_undo" "$node" "$address"; done
  # Roll back the failed component next, because the other components may not become healthy without it.
  "${culprit}_undo" "$node" "$address"
  for part; do
    [[ $part == "$culprit" || $part == "$ROLLOUT_UNDO_FIRST" ]] || "${part}_undo" "$node" "$address"
  done
  rollback_drop
  upgrade_revert "$node"
  [ -z "$waits" ] ||
    fail "cannot restart the etcd member on $node without risking quorum; the new settings did not cause this" \
      "all other etcd members are healthy, and no member is joining" \
      "check the members with 'kubeadm-ha status', then run '$ROLLOUT_COMMAND' to resume"
  words=$(tail -n 1 <<<"${words:-no log output}")
  fail "$("${culprit}_name") on $node did not become healthy with the new settings: $words" \
    "a healthy component; $node was rolled back to its previous settings, and the remaining nodes were not changed" \
    "correct the configuration, then run '$ROLLOUT_COMMAND'"
}
