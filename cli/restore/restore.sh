#!/usr/bin/env bash
# Runs one phase of a restore on this machine. `kubeadm-ha restore` runs each phase on the machines that it applies to
# before it starts the next phase. The phases, in order:
#
#   restore.sh inspect ROLE COMPONENT…
#                                 print "complete" if the machine has these components, or "absent" if it has never
#                                 joined the cluster; otherwise print "incomplete" and fail
#   restore.sh check-space BYTES  check that there is disk space for the backup
#   restore.sh check [VERSION]    validate the backup for this cluster, whose stack has the Kubernetes version VERSION;
#                                 print NAME=PEER_URL of the local etcd member
#   restore.sh compare            print "backup KEY VALUE" for the backup's time, revision and leader, "revision N" for
#                                 this member, and "resumed" if the member already has this backup's data
#   restore.sh list-revoked       print the bindings of issued kubeconfigs that the backup has and this member lacks
#   restore.sh save-nodes         on control-plane nodes: save the current Nodes and cluster configuration; print
#                                 "upgraded" instead if the backup is from an earlier Kubernetes minor version
#   restore.sh has-served         print "served" if the API server has served the data of an earlier restore;
#                                 the caller then runs "commit" and "start-over"
#   restore.sh start-over         make the current data the state that "undo" returns to
#   restore.sh quiesce            stop the control-plane pods, so that nothing writes to etcd
#   restore.sh save [resumed]     save the member's current data as a backup; print "archive NAME" or "unreadable"
#   restore.sh stop               stop the control-plane pods and etcd
#   restore.sh replace-data CLUSTER TOKEN REVISION
#                                 replace the member's data with the backup; CLUSTER and TOKEN are etcd's
#                                 --initial-cluster and --initial-cluster-token, REVISION is the new etcd revision
#   restore.sh start-etcd         start etcd
#   restore.sh start-api          start the API server, but not yet the controller manager or the scheduler
#   restore.sh commit             delete the previous etcd data, once an API server has served the restored data
#   restore.sh reapply-nodes      on one node that ran "save-nodes": reapply the saved Nodes and configuration
#   restore.sh start-controllers  start the controller manager and the scheduler, and restart the kubelet
#   restore.sh verify             wait until the controller manager and the scheduler are healthy and have a leader
#   restore.sh list-addons        print "addon NAME REVISION" for each add-on, and "flannel REVISION"
#
# Other phases:
#
#   restore.sh revision           print the etcd revision of this member, if it can be read
#   restore.sh check-undo ROLE COMPONENT…
#                                 fail if the restore can no longer be undone; print "stopped" if a restore was started
#   restore.sh undo               return to the state before the restore, if no API server has served the restored data
#   restore.sh clean-up           delete the uploaded backup if no restore follows "check", because it may contain keys
#
# The backup is /var/lib/kubeadm-ha/restore/backup.tar.gz. Guarantees: "check" does not change the cluster. The previous
# etcd data stays on the machine until "commit". Each phase is idempotent, and the whole sequence can be repeated after
# an interruption.
set -euo pipefail

# shellcheck source=components/shell/load.sh
. "$(dirname "$0")/../../shell/load.sh"
RESTORE=$STATE/restore
load shell/backup/save shell/kube/pods shell/kube/encryption shell/etcd/member cli/restore/node-state shell/kube/trust
load cli/restore/components cli/restore/current-data shell/backup/keys shell/backup/retention shell/etcd/client
load shell/host/ca shell/host/operation shell/kube/api shell/progress

# This file is created when the local API server becomes ready with restored data. The next restore deletes it.
SERVED=$STATE/restored

# refuse_other WHAT FOUND WANTED: rejects the backup if its value FOUND differs from the cluster's value WANTED.
refuse_other() {
  [ "$2" = "$3" ] ||
    fail "the backup has a different $1: $2" "$3 (checked on $(hostname))" \
      "choose a different backup; nothing was changed"
}

about() {
  backup_value "$1" <"$RESTORE/backup/about"
}

# about_number KEY: prints a value from the backup's metadata file. Keeps only digits and dots, because untrusted text
# is unsafe in shell arithmetic.
about_number() {
  about "$1" | tr -cd 0-9.
}

minor() {
  cut -d. -f1,2 <<<"$1"
}

own_minor() {
  minor "$(kubelet --version | sed 's/^Kubernetes v//')"
}

phase_inspect() {
  ! components_are_absent || { echo absent && return; }
  components_require "$@"
  echo complete
}

phase_check_space() {
  refuse_full "$RESTORE" "$1"
}

phase_check() {
  begin "validating the backup on $(hostname)"
  unpack
  check_format
  ca_has_checksum "$(ca_identity)" "$(about ca)" || lost_its_etcd_ca ||
    refuse_other "etcd CA, so it belongs to another cluster; SHA-256 of its CA" "$(about ca)" \
      "$(sha256sum <"$(ca_identity)" | cut -d' ' -f1)"
  if [ -n "$(pods_data)" ]; then
    check_snapshot
    echo "$(pods_etcd_flag name)=$(pods_etcd_flag initial-advertise-peer-urls)"
  fi
  [ -f "$KUBE_CONFIG" ] || return 0
  [ -z "$(about kubernetes)" ] || check_kubernetes "${1:-}"
  backup_check_keys "$RESTORE/backup"
}

# check_kubernetes CONFIGURED: accepts the data that an API server also reads during an upgrade. That is the data of the
# previous minor version, and of the next one if the stack is upgrading to it.
check_kubernetes() {
  local written own
  written=$(minor "$(about_number kubernetes)") own=$(own_minor)
  case $written in "$own" | "1.$((${own#*.} - 1))") return 0 ;; esac
  [[ $written == "1.$((${own#*.} + 1))" && $written == "$(minor "$1")" ]] ||
    refuse_other "Kubernetes version" "$written" "$own or the previous minor version"
}

# Succeeds if the backup is from this cluster, whose etcd got a new CA because the old CA key was lost.
lost_its_etcd_ca() {
  local keys=$RESTORE/backup/recovery/keys own=$PKI/ca.crt
  [ -f "$own" ] || own=$STATE/recovery/keys/ca.crt
  [ -f "$keys/etcd-key-lost" ] && cmp -s "$keys/ca.crt" "$own"
}

unpack() {
  local size archive=$RESTORE/backup.tar.gz
  rm -rf "$RESTORE/backup"
  mkdir "$RESTORE/backup"
  size=$(PROGRESS=progress_elapsed progress_run "the archive to be read on $(hostname)" "$INPUT/tar" \
    tar -tvzf "$archive" | awk '{ sum += $3 } END { printf "%.0f", sum }') || refuse_damaged
  refuse_full "$RESTORE" "$size"
  PROGRESS="progress_written $RESTORE/backup $size" \
    progress_run "the archive to be unpacked on $(hostname)" "$INPUT/tar" tar -xzf "$archive" -C "$RESTORE/backup" ||
    refuse_damaged
  [ -f "$RESTORE/backup/about" ] || refuse_damaged
}

refuse_damaged() {
  fail "the file is damaged or is not a kubeadm-ha backup: $(head -n 1 "$INPUT/tar")" \
    "an archive created by kubeadm-ha-backup" "choose a different backup; nothing was changed"
}

# Checks the format version of the backup archive. This check runs first, because a newer format may change the meaning
# of the other metadata.
check_format() {
  local format
  format=$(about format)
  # Backups created by kubeadm-ha 0.2 have format 1, but contain no "format" value.
  [[ ${format:=1} =~ ^[1-9][0-9]{0,8}$ && $format -le $BACKUP_FORMAT ]] ||
    fail "the backup has archive format ${format:0:20}, which this version of kubeadm-ha cannot read" \
      "format $BACKUP_FORMAT or older" \
      "restore it with the version of kubeadm-ha that created it, or a later version; nothing was changed"
}

check_snapshot() {
  local status written own
  components_require_etcdutl
  status=$(backup_check "$RESTORE/backup/snapshot.db")
  [ -z "$(about hash)" ] || refuse_other "snapshot hash" "$(backup_value hash <<<"$status")" "$(about hash)"
  # Also accept a snapshot from the previous etcd minor version. After an upgrade is rolled back, the machine keeps the
  # newer etcd, which can read older data.
  written=$(about_number version) own=$(etcdctl version | sed -n 's/^etcdctl version: //p')
  written=$(minor "${written:-$(about_number etcd)}")
  case $(($(minor "$own" | cut -d. -f2) - ${written#*.})) in
    0 | 1) ;;
    *) refuse_other "etcd version" "$written" "$(minor "$own") or the previous minor version" ;;
  esac
  refuse_full "$(pods_data)" "$(stat -c %s "$RESTORE/backup/snapshot.db")"
}

# refuse_full DIRECTORY BYTES: requires twice BYTES of free space, because a running etcd may use the same disk.
refuse_full() {
  local free
  free=$(df --block-size=1 --output=avail "$1" | tail -n 1)
  [ "$free" -gt $((2 * $2)) ] || fail "$1 on $(hostname) has $((free >> 20)) MiB free" \
    "more than $((2 * $2 >> 20)) MiB, twice the size of the data" "free disk space; nothing was changed"
}

backup_identity() {
  sha256sum <"$RESTORE/backup/about"
}

phase_compare() {
  local key
  for key in time revision leader; do echo "backup $key $(about "$key" | tr -cd '[:alnum:]:-')"; done
  ! grep -qsxF "$(backup_identity)" "$CURRENT_REPLACED" "$CURRENT_SERVED" || { echo resumed && return; }
  [ ! -e "$CURRENT_REPLACED" ] || return 0
  echo "revision $(current_revision)"
  [ ! -f "$(current_database)" ] || refuse_full "$(current_directory)" "$(stat -c %s "$(current_database)")"
}

phase_list_revoked() {
  local saved current binding
  saved=$(about kubeconfigs | tr -cd 'a-z0-9@._: -')
  [ -n "$saved" ] || return 0
  current=$(backup_kubeconfigs 2>/dev/null) || echo unknown
  for binding in $saved; do grep -qxF -- "$binding" <<<"$current" || echo "binding $binding"; done
}

phase_save_nodes() {
  if [ -n "$(about kubernetes)" ] && is_older "$(minor "$(about_number kubernetes)")" "$(own_minor)"; then
    echo upgraded
    return
  fi
  if [ -f "$PODS_STOPPED/kube-controller-manager.yaml" ]; then
    # An earlier restore attempt stopped this node's pods, so the API may already serve the backup's data. Do not
    # overwrite the Nodes that were saved before that attempt.
    [ -s "$RESTORE/nodes.yaml" ]
    return
  fi
  begin "saving the current Nodes and cluster configuration"
  node_state_save
}

phase_has_served() { [ ! -e "$SERVED" ] || echo served; }

# An earlier restore attempt may have started the API server, but stopped before it reapplied the saved Nodes. In that
# case, create the file "owed", which makes the "undo" phase reapply the Nodes.
phase_start_over() {
  [ ! -e "$SERVED" ] || [ ! -f "$PODS_STOPPED/kube-controller-manager.yaml" ] || : >"$RESTORE/owed"
  rm -f "$SERVED"
}

phase_quiesce() {
  operation_claim restore
  operation_record
  begin "stopping the control-plane pods on $(hostname)"
  pods_stop kube-controller-manager kube-scheduler kube-apiserver
}

# A resumed restore keeps the archive of its first attempt, because the member now has the backup's data.
phase_save() {
  local file
  operation_claim restore
  operation_record
  if [ -z "${1:-}" ] && [ ! -e "$CURRENT_REPLACED" ]; then
    begin "saving the current data on $(hostname)"
    current_save
  fi
  file=$(current_archive)
  if [ -n "$file" ]; then echo "archive ${file##*/}"; else echo unreadable; fi
}

phase_stop() {
  phase_quiesce
  begin "stopping etcd on $(hostname)"
  pods_stop_etcd
}

# Replaces the etcd member's data with the backup. The new etcd revision is higher than any revision that clients have
# seen, so that clients discard their cached data. See https://etcd.io/docs/v3.6/op-guide/recovery/
phase_replace_data() {
  local data name url bump
  data=$(pods_data)
  [ -n "$data" ] || fail "the etcd manifest or unit on $(hostname) was removed during the restore"
  name=$(pods_etcd_flag name) url=$(pods_etcd_flag initial-advertise-peer-urls) bump=$(($3 - $(about_number revision)))
  begin "replacing the etcd data with the backup on $name"
  rm -rf "$data/restored"
  PROGRESS=progress_elapsed progress_run "etcdutl to restore the snapshot on $name" "$INPUT/etcdutl" \
    etcdutl snapshot restore "$RESTORE/backup/snapshot.db" --data-dir "$data/restored" --name "$name" \
    --initial-cluster "$1" --initial-cluster-token "$2" --initial-advertise-peer-urls "$url" \
    --bump-revision "$bump" --mark-compacted >/dev/null ||
    fail "etcdutl could not restore the snapshot on $name: $(tail -n 1 "$INPUT/etcdutl" | cut -c1-300)"
  backup_identity >"$CURRENT_REPLACED"
  sync "$CURRENT_REPLACED"
  # Keep the original etcd data in "former" for a rollback. A repeated restore must not overwrite that directory,
  # because "member" then already contains restored data.
  if [ -e "$data/member" ] && [ ! -e "$data/former" ]; then mv "$data/member" "$data/former"; fi
  rm -rf "$data/member"
  mv "$data/restored/member" "$data/member"
  rm -rf "$data/restored"
}

phase_start_etcd() {
  begin "starting etcd on $(hostname) with the restored data"
  pods_start_etcd
  # Delete the backup's API server leases. An old address would otherwise stay an endpoint of the `kubernetes` Service.
  [ -z "$(pods_data)" ] || etcd_ctl del --prefix /registry/masterleases/ >/dev/null
  [ -z "$(pods_data)" ] || ! ca_was_rotated || delete_stored_cas
}

# The backup may have retired CAs. They must be gone before a pod or an aggregated API server can read them. The control
# plane creates these ConfigMaps again.
delete_stored_cas() {
  local namespaces key
  etcd_ctl del /registry/configmaps/kube-system/extension-apiserver-authentication >/dev/null
  namespaces=$(etcd_ctl get --prefix --keys-only /registry/namespaces/)
  for key in $namespaces; do etcd_ctl del "/registry/configmaps/${key##*/}/kube-root-ca.crt" >/dev/null; done
}

phase_start_api() {
  begin "starting the API server on $(hostname)"
  pods_start kube-apiserver
  pods_await_api
  : >"$SERVED"
}

# Deletes the etcd data from before the restore, so the restore can no longer be undone. Clients have now seen much
# higher revisions, and with the old data their watches would never receive events. See
# https://github.com/kubernetes/kubernetes/issues/107457. A later attempt can roll back only to the restored data.
phase_commit() {
  [ ! -e "$CURRENT_REPLACED" ] || mv "$CURRENT_REPLACED" "$CURRENT_SERVED"
  [ -z "$(pods_data)" ] || rm -rf "$(pods_data)/former"
}

phase_reapply_nodes() {
  begin "reapplying the saved Nodes and cluster configuration"
  node_state_restore
}

phase_start_controllers() {
  begin "starting kube-controller-manager, kube-scheduler and kubelet on $(hostname), if it has them"
  pods_start kube-controller-manager kube-scheduler
  ! systemctl is-enabled --quiet kubelet 2>/dev/null || systemctl restart kubelet
  current_prune
  rm -rf "$RESTORE"
  operation_end restore
}

phase_verify() {
  local pod started
  rm -rf "$RESTORE"
  started=$(date -u +%FT%T)
  for pod in kube-controller-manager kube-scheduler; do
    CAUSE="cause_in $pod" poll 120 "$pod on $(hostname) to be healthy" \
      pods_is_healthy "$pod"
    CAUSE="cause_in $pod" poll 120 "$pod to elect a leader" lease_renewed_since "$pod" "$started"
  done
  ! ca_was_rotated || trust_publish
}

# lease_renewed_since NAME TIME: a restored Lease still names the old leader, so only a renewal proves a running leader.
lease_renewed_since() {
  [[ $(kube -n kube-system get lease "$1" -o 'jsonpath={.spec.renewTime}') > $2 ]]
}

phase_list_addons() {
  rm -rf "$RESTORE"
  kube_query -n kube-system get configmaps -l kubeadm-ha/addon \
    -o 'jsonpath={range .items[*]}addon {.metadata.labels.kubeadm-ha/addon} {.data.revision}{"\n"}{end}'
  kube_query -n kube-flannel get daemonset flannel --ignore-not-found \
    -o 'jsonpath=flannel {.metadata.annotations.kubeadm-ha/revision}{"\n"}'
}

phase_revision() {
  current_revision
}

phase_check_undo() {
  [ ! -e "$SERVED" ] ||
    fail "the restore cannot be undone, because the API server on $(hostname) has served the restored data" "" \
      "run the same 'kubeadm-ha restore' command again; replace any machine that was unreachable and is still stopped"
  [[ $(operation_unfinished) == restore* ]] || return 0
  components_require "$@"
  echo stopped
}

phase_undo() {
  local data
  operation_claim restore
  operation_record
  begin "rolling $(hostname) back to its state before the restore"
  pods_stop kube-controller-manager kube-scheduler kube-apiserver
  pods_stop_etcd
  data=$(pods_data)
  if [ -n "$data" ] && [ -e "$data/former" ]; then
    rm -rf "$data/member"
    mv "$data/former" "$data/member"
    rm -f "$CURRENT_REPLACED"
  fi
  pods_start_etcd
  pods_start kube-apiserver
  if [ -e "$RESTORE/owed" ] && [ -s "$RESTORE/nodes.yaml" ]; then
    pods_await_api
    phase_reapply_nodes
  fi
  pods_start kube-controller-manager kube-scheduler
  # The kubelet may have cached objects from the restored data.
  ! systemctl is-enabled --quiet kubelet 2>/dev/null || systemctl restart kubelet
  # The archives of failed attempts must not displace those of completed restores.
  current_redundant_archive | xargs -r -d '\n' rm -f
  rm -rf "$RESTORE"
  operation_end
  [ -f "$(pods_manifest kube-apiserver)" ] || return 0
  attempt poll 60 "the API server on $(hostname) to be ready" pods_api_ready 2>/dev/null
  # shellcheck disable=SC2154  # set in load.sh
  [ "$attempted" = 0 ] ||
    say "note: the API server on $(hostname) is not ready yet; it needs a majority of the etcd members to be running"
}

phase_clean_up() {
  rm -rf "$RESTORE/backup.tar.gz" "$RESTORE/backup" "${RESTORE:?}/bin"
  rmdir "$RESTORE" 2>/dev/null || true
}

main() {
  [[ $1 == inspect || $1 == revision ]] || (umask 077 && mkdir -p "$RESTORE")
  PATH+=:$RESTORE/bin
  "phase_${1//-/_}" "${@:2}"
}

main "$@" </dev/null
