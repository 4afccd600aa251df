#!/usr/bin/env bash
# Runs one action of `kubeadm-ha reboot`, or of the resize of an instance, on this machine.
#
#   reboot.sh state|allowed|preview|enqueue|reboot|finish|cancel|stop|resume
#
#   state     prints those of the following words that apply. pending: the machine is part of an unfinished reboot.
#             started: it may be drained. rebooted: it has booted since. needed: an update needs a reboot. holder: it
#             has the virtual IP. standby: it could serve the virtual IP.
#   allowed   fails if a different operation is unfinished
#   preview   like allowed, and prints what a drain would delete or wait for
#   enqueue   marks the machine as pending
#   reboot    drains the machine, runs the command, stops its components gracefully, and starts the reboot
#   finish    waits until the machine and its pod network are healthy, uncordons it, waits until its workloads are
#             available again, and removes the marks
#   cancel    like finish, but does not wait
#   stop      like reboot, but leaves the restart to the cloud provider. It acts once for each input `attempt`.
#   resume    like finish, whether or not the machine has restarted since `stop`
#
# Input: name, timeout (in seconds), and optionally attempt (identifies a change to the VM) and the input of command.sh.
# Guarantees: a working etcd member or API server is stopped only under the etcd lock, and only if etcd keeps quorum and all
# other API servers are ready. A node that was already cordoned stays cordoned.
set -euo pipefail

# shellcheck source=components/shell/load.sh
. "$(dirname "$0")/../../shell/load.sh"
load shell/kube/health shell/kube/pods shell/kube/drain shell/etcd/lock shell/membership/allowlist
load shell/host/virtual-ip shell/host/operation shell/host/boot rollout/reboot/command rollout/reboot/network
load shell/etcd/quorum shell/kube/api shell/kube/disruption shell/kube/expiry shell/kube/node
load shell/etcd/client shell/kube/endpoint

NAME=$(cat "$INPUT/name") TIMEOUT=$(cat "$INPUT/timeout")
MARKS=$STATE/reboot
# A boot deletes this file. The kernel's boot ID would not change in a system container.
SAME_BOOT=/run/kubeadm-ha-reboot

is_needed() {
  local newest
  [ ! -e /run/reboot-required ] || return 0
  ! boot_in_container || return 1
  [[ $(dnf -q -C needs-restarting -r 2>/dev/null) != *"Reboot is required"* ]] || return 0
  # Debian creates /run/reboot-required only if unattended-upgrades is installed.
  newest=$(find /boot -maxdepth 1 -name 'vmlinuz-[1-9]*' -printf '%f\n' 2>/dev/null | sort -V | tail -n 1)
  [ -n "$newest" ] && is_older "vmlinuz-$(uname -r)" "$newest"
}

has_virtual_ip() {
  [[ $(health_services) == *keepalived* ]]
}

has_rebooted() {
  [ -e "$MARKS/stopped" ] && [ ! -e "$SAME_BOOT" ]
}

# A reboot that has not begun after a minute was refused, for example by an inhibitor lock.
is_about_to_reboot() {
  [ -s "$SAME_BOOT" ] && [ -n "$(find "$SAME_BOOT" -mmin -1)" ]
}

action_state() {
  [ ! -d "$MARKS" ] || echo pending
  [ ! -e "$MARKS/started" ] || echo started
  ! has_rebooted || echo rebooted
  ! is_needed || echo needed
  has_virtual_ip || return 0
  ! virtual_ip_is_here "$(virtual_ip_address)" || echo holder
  if virtual_ip_can_serve; then echo standby; fi
}

action_allowed() {
  operation_require reboot
}

action_preview() {
  action_allowed
  [ ! -f "$NODE_MARKER" ] || disruption_list "$NAME"
}

action_enqueue() {
  mkdir -p "$MARKS"
}

# Starts the services that a failed or interrupted run has stopped.
start_services() {
  [ ! -e "$MARKS/started" ] || health_services | xargs -r systemctl start --no-block
}

# Waits until the cluster can do without this machine. The quorum check also moves the etcd leadership away.
await_others() {
  [ -z "$MEMBER" ] ||
    etcd_quorum_await 60 "etcd to have quorum without $NAME" etcd_quorum_during_restart "$MEMBER"
  ! health_is_control_plane ||
    poll 60 "all other API servers to be ready before $NAME stops" allowlist_others_are_ready "$NAME"
}

drain() {
  begin "draining $NAME"
  network_record "$NAME"
  drain_node "$NAME" restarts say cordon
}

cordon() {
  local cordoned
  cordoned=$(kube_query get node "$NAME" -o 'jsonpath={.spec.unschedulable}')
  [ "$cordoned" = true ] || : >"$MARKS/cordoned"
  kube_retry cordon "$NAME"
}

run_command() {
  [ -f "$INPUT/command" ] || return 0
  begin "running the command on $NAME"
  command_run || fail "the command failed on $NAME" "exit status 0" "see $LOGS/reboot.log on that machine"
}

release_virtual_ip() {
  ! has_virtual_ip || systemctl stop keepalived
}

# The shutdown would do the same, but without the etcd lock.
stop_components() {
  [ ! -f "$NODE_MARKER" ] || systemctl stop kubelet
  if health_is_control_plane; then
    endpoint_record
    pods_terminate
    endpoint_check_stopped
  fi
  [ ! -f "$STATE/etcd" ] || systemctl stop etcd
}

# stop_gracefully rebooting|stopping [unhealthy]: with `unhealthy`, an etcd member that does not work may stop without
# a quorum check, which it could not answer.
stop_gracefully() {
  local MEMBER=""
  expiry_refuse
  start_services
  if [ -n "$(pods_data)" ] && { [ -z "${2:-}" ] || etcd_is_healthy "$(etcd_own_url)" >/dev/null; }; then
    MEMBER=$(etcd_member_id "$NAME")
    [ -n "$MEMBER" ] || fail "etcd has no member named $NAME, so quorum cannot be checked" "" "run 'kubeadm-ha status'"
  fi
  await_others
  action_enqueue
  [ "$1" != stopping ] || : >"$MARKS/resize"
  : >"$MARKS/started"
  operation_record
  [ ! -f "$NODE_MARKER" ] || drain
  # Take the lock before the command runs, because a package upgrade may restart services.
  if [ -n "$MEMBER" ]; then
    etcd_lock "$NAME" "$MEMBER"
  elif health_is_control_plane && etcd_use_external; then
    etcd_hold 900
  fi
  trap '[ $? = 0 ] || start_services' EXIT
  # A control-plane node keeps the virtual IP until its API server has stopped; ../protect.sh says why.
  health_is_control_plane || release_virtual_ip
  run_command
  await_others
  etcd_refuse_lost_lock
  begin "$1 $NAME"
  stop_components
  # On a dedicated load balancer, the command may have started keepalived again.
  release_virtual_ip
  etcd_release
  touch "$SAME_BOOT" "$MARKS/stopped"
  sync -f "$MARKS"
}

# shellcheck disable=SC2154  # load.sh sets `attempted`
action_stop() {
  local state=""
  [ -s "$INPUT/attempt" ] && ! cmp -s "$INPUT/attempt" "$STATE/last-resize" || return 0
  operation_claim reboot
  if [ -e "$MARKS/stopped" ]; then
    start_services
    # The last change may have broken the machine, and this change may repair it.
    attempt health_await "$NAME" "$((TIMEOUT / 5))"
    [ "$attempted" = 0 ] || state=unhealthy
    [ -z "$state" ] || say "$NAME has not been healthy since its last restart; continuing with the new settings"
  fi
  stop_gracefully stopping "$state"
  cp "$INPUT/attempt" "$STATE/last-resize"
}

action_resume() {
  if [ ! -e "$MARKS/resize" ]; then
    # A resize that was refused and reverted must not block the update that repairs the machine.
    [ ! -s "$INPUT/attempt" ] || health_await "$NAME" "$TIMEOUT"
    return
  fi
  operation_claim reboot
  start_services
  # The pod network restarts only with the machine.
  has_rebooted || rm -f "$MARKS/stopped"
  action_finish
}

action_reboot() {
  # This run may have waited for an earlier run, which continued after it had lost its SSH connection.
  if has_rebooted || is_about_to_reboot; then return; fi
  operation_claim reboot
  stop_gracefully rebooting
  # The delay lets this SSH command exit first.
  systemd-run --quiet --on-active=2 --timer-property=AccuracySec=100ms systemctl reboot
  echo scheduled >"$SAME_BOOT"
}

action_finish() {
  operation_require reboot
  health_await "$NAME" "$TIMEOUT"
  network_await "$NAME" "$TIMEOUT"
  endpoint_await "$NAME"
  return_to_service
  [ ! -e "$MARKS/started" ] || [ ! -f "$NODE_MARKER" ] || drain_await_workloads "$NAME"
  remove_marks
  say "$NAME is healthy"
}

action_cancel() {
  return_to_service
  # The record of the drain stays, so that the next operation also waits for these workloads.
  [ ! -e "$MARKS/started" ] || [ ! -f "$NODE_MARKER" ] || drain_check evicted "$NAME" >/dev/null 2>&1 || true
  remove_marks
}

return_to_service() {
  [ ! -e "$MARKS/started" ] || operation_claim reboot
  start_services
  [ ! -e "$MARKS/cordoned" ] || kube_retry uncordon "$NAME"
}

remove_marks() {
  operation_end reboot
  rm -rf "$MARKS" "$SAME_BOOT"
}

main() {
  # Do not leave the machine half stopped if the SSH connection is lost.
  trap '' PIPE
  health_use_own_credentials
  "action_$1"
}

main "$@" </dev/null
