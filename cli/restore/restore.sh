#!/usr/bin/env bash
# One machine's part in rolling a cluster back to a backup; `kubeadm-ha restore` has every machine go through the phases
# together, in this order:
#
#   restore.sh room BYTES         whether there is room for the backup
#   restore.sh check              whether the backup is whole and of this cluster; prints NAME=PEER_URL of its member
#   restore.sh remember           on control planes: what the cluster knows of its machines now
#   restore.sh answered           prints whether it has answered with a backup: what was before that then goes first
#   restore.sh begin              what is there now is what there is a way back to
#   restore.sh stop               the control plane's pods and etcd
#   restore.sh put CLUSTER TOKEN REVISION
#                                 the backup takes the place of the member's data; CLUSTER as etcd's --initial-cluster,
#                                 REVISION what it goes on from
#   restore.sh serve              etcd
#   restore.sh answer             the API server; with nothing that acts by what it reads there
#   restore.sh seen               once an API server has answered: what was there before goes
#   restore.sh recall             on one that remembers: the cluster knows of its machines what it knew before
#   restore.sh act                controller-manager, scheduler and kubelet, all of them anew
#   restore.sh undoable           whether what was there before still is; prints "stopped" where a restore was begun
#   restore.sh undo               instead, as long as no API server has answered: all as it was
#   restore.sh forget             after check alone: the backup goes, which may have keys in it
#
# The backup is /var/lib/kubeadm-ha/restore/backup.tar.gz. Guarantees: check changes nothing; the former data stay on
# the machine until seen; each phase can be run again, and so can all of them after a run that was interrupted.
set -euo pipefail

# shellcheck source=components/shell/load.sh
. "$(dirname "$0")/../../shell/load.sh"
load shell/backup/save shell/kube/pods shell/kube/encryption shell/etcd/member cli/restore/node-state

RESTORE=$STATE/restore
# Is there from the moment on when the API server here has answered with a backup, until the next one is put in place.
ANSWERED=$STATE/restored

# refuse_other WHAT FOUND WANTED
refuse_other() {
  [ "$2" = "$3" ] ||
    fail "the backup is of another $1: $2" "$3, as on $(hostname)" "name another backup; nothing was changed"
}

about() {
  backup_value "$1" <"$RESTORE/backup/about"
}

# about_number KEY: to be counted with, whoever has written the file.
about_number() {
  about "$1" | tr -cd 0-9.
}

minor() {
  cut -d. -f1,2 <<<"$1"
}

phase_room() {
  refuse_full "$RESTORE" "$1"
}

phase_check() {
  local unknown version
  begin "looking at the backup"
  unpack
  check_format
  refuse_other "cluster, whose etcd CA has SHA-256" "$(about ca)" "$(sha256sum <"$ETCD_PKI/ca.crt" | cut -d' ' -f1)"
  if [ -n "$(pods_data)" ]; then
    check_snapshot
    echo "$(pods_etcd_flag name)=$(pods_etcd_flag initial-advertise-peer-urls)"
  fi
  [ -f "$KUBE_CONFIG" ] || return 0
  version=$(kubelet --version | sed 's/^Kubernetes v//')
  [ -z "$(about kubernetes)" ] || refuse_other "Kubernetes" "$(minor "$(about kubernetes)")" "$(minor "$version")"
  unknown=$(encryption_without "$(about encryptionKeys | tr , '\n')" "$(encryption_keys "$ENCRYPTION_FILE")" | xargs)
  [ -z "$unknown" ] || fail "Secrets of the backup are under keys that $(hostname) has not: $unknown" \
    "all of $(about encryptionKeys)" "name a backup of later: a key that was taken off security.encryption.keys is gone"
}

unpack() {
  local size archive=$RESTORE/backup.tar.gz
  rm -rf "$RESTORE/backup"
  mkdir "$RESTORE/backup"
  size=$(tar -tvzf "$archive" 2>"$INPUT/tar" | awk '{ sum += $3 } END { printf "%.0f", sum }') || refuse_damaged
  refuse_full "$RESTORE" "$size"
  { tar -xzf "$archive" -C "$RESTORE/backup" 2>"$INPUT/tar" && [ -f "$RESTORE/backup/about" ]; } || refuse_damaged
}

refuse_damaged() {
  fail "the backup is damaged, or none of ours: $(head -n 1 "$INPUT/tar")" "a file that kubeadm-ha-backup made" \
    "name another one; nothing was changed"
}

# Runs before the other checks, because a newer format may give the other keys a different meaning.
check_format() {
  local format
  format=$(about format)
  # Archives of version 0.2 have format 1 and do not record it.
  [[ ${format:=1} =~ ^[1-9][0-9]{0,8}$ && $format -le $BACKUP_FORMAT ]] ||
    fail "the backup has archive format ${format:0:20}, which this version of kubeadm-ha cannot read" \
      "format $BACKUP_FORMAT or older" \
      "restore it with the version of kubeadm-ha that created it, or a later version; nothing was changed"
}

check_snapshot() {
  local status written own
  require_programs etcdutl
  status=$(backup_check "$RESTORE/backup/snapshot.db")
  [ -z "$(about hash)" ] || refuse_other "snapshot, by its hash" "$(backup_value hash <<<"$status")" "$(about hash)"
  # An upgrade that went back leaves a later etcd, which reads what the one before it has written.
  written=$(about_number version) own=$(etcdctl version | sed -n 's/^etcdctl version: //p')
  written=$(minor "${written:-$(about_number etcd)}")
  case $(($(minor "$own" | cut -d. -f2) - ${written#*.})) in
    0 | 1) ;;
    *) refuse_other "etcd" "$written" "$(minor "$own"), or the version before it" ;;
  esac
  refuse_full "$(pods_data)" "$(stat -c %s "$RESTORE/backup/snapshot.db")"
}

# refuse_full DIRECTORY BYTES: as much stays free there as comes, for a living etcd may be on the same disk.
refuse_full() {
  local free
  free=$(df --block-size=1 --output=avail "$1" | tail -n 1)
  [ "$free" -gt $((2 * $2)) ] || fail "$1 on $(hostname) has $((free >> 20)) MiB free" \
    "$((2 * $2 >> 20)), twice what comes there" "make room; nothing was changed"
}

phase_remember() {
  if [ -f "$PODS_STOPPED/kube-controller-manager.yaml" ]; then
    # An earlier try has stopped this control plane, and what the API tells by now, if anything, is the backup's.
    [ -s "$RESTORE/nodes.yaml" ]
    return
  fi
  begin "noting what the cluster knows of its machines"
  node_state_save
}

phase_answered() { [ ! -e "$ANSWERED" ] || echo answered; }

# An earlier try that has answered has not told the cluster of its machines yet, if it stopped here.
phase_begin() {
  [ ! -e "$ANSWERED" ] || [ ! -f "$PODS_STOPPED/kube-controller-manager.yaml" ] || : >"$RESTORE/owed"
  rm -f "$ANSWERED"
}

phase_stop() {
  begin "stopping the control plane on $(hostname)"
  pods_stop kube-controller-manager kube-scheduler kube-apiserver
  pods_stop_etcd
}

# What etcd writes from now on has higher revisions than any that clients may have seen, of an earlier restore as well,
# so that none takes what is old for new: https://etcd.io/docs/v3.6/op-guide/recovery/
phase_put() {
  local data name url bump
  data=$(pods_data)
  [ -n "$data" ] || return 0
  name=$(pods_etcd_flag name) url=$(pods_etcd_flag initial-advertise-peer-urls) bump=$(($3 - $(about_number revision)))
  begin "putting the backup in the place of etcd's data on $name"
  rm -rf "$data/restored"
  logged restore etcdutl snapshot restore "$RESTORE/backup/snapshot.db" --data-dir "$data/restored" --name "$name" \
    --initial-cluster "$1" --initial-cluster-token "$2" --initial-advertise-peer-urls "$url" \
    --bump-revision "$bump" --mark-compacted || fail "etcdutl could not restore the snapshot on $name"
  # The first of several tries has what was there before.
  if [ -e "$data/member" ] && [ ! -e "$data/former" ]; then mv "$data/member" "$data/former"; fi
  rm -rf "$data/member"
  mv "$data/restored/member" "$data/member"
  rm -rf "$data/restored"
}

phase_serve() {
  begin "starting etcd on $(hostname) with the backup"
  pods_start_etcd
  # API servers of then; one of another address would stay for ever among the endpoints of the Service `kubernetes`.
  [ -z "$(pods_data)" ] || etcd_ctl del --prefix /registry/masterleases/ >/dev/null
}

phase_answer() {
  begin "starting the API server of $(hostname)"
  pods_start kube-apiserver
  poll 300 "the API server of $(hostname) to be ready" pods_api_ready
  : >"$ANSWERED"
}

# Nothing goes back from here on: clients have seen revisions that the former data are far below, and would wait for
# news that never come (https://github.com/kubernetes/kubernetes/issues/107457). What a later try goes back to is what
# they have seen by then.
phase_seen() {
  [ -z "$(pods_data)" ] || rm -rf "$(pods_data)/former"
}

phase_recall() {
  begin "telling the cluster of its machines"
  node_state_restore
}

phase_act() {
  begin "starting what acts by the API on $(hostname)"
  pods_start kube-controller-manager kube-scheduler
  ! systemctl is-enabled --quiet kubelet 2>/dev/null || systemctl restart kubelet
  rm -rf "$RESTORE"
}

phase_undoable() {
  [ ! -e "$ANSWERED" ] ||
    fail "the API server of $(hostname) has answered with the backup, and there is no way back" "" \
      "run the same 'kubeadm-ha restore' again; what is stopped on a machine that was away is made anew"
  ! ls "$PODS_STOPPED"/*.yaml >/dev/null 2>&1 || echo stopped
}

phase_undo() {
  local data
  begin "going back to what was there on $(hostname)"
  pods_stop kube-controller-manager kube-scheduler kube-apiserver
  pods_stop_etcd
  data=$(pods_data)
  if [ -n "$data" ] && [ -e "$data/former" ]; then
    rm -rf "$data/member"
    mv "$data/former" "$data/member"
  fi
  pods_start_etcd
  pods_start kube-apiserver
  if [ -e "$RESTORE/owed" ]; then
    poll 300 "the API server of $(hostname) to be ready" pods_api_ready
    phase_recall
  fi
  pods_start kube-controller-manager kube-scheduler
  # It may have read of the backup.
  ! systemctl is-enabled --quiet kubelet 2>/dev/null || systemctl restart kubelet
  rm -rf "$RESTORE"
  [ -f "$(pods_manifest kube-apiserver)" ] || return 0
  attempt poll 60 "the API server of $(hostname) to be ready" pods_api_ready 2>/dev/null
  # shellcheck disable=SC2154  # of load.sh
  [ "$attempted" = 0 ] ||
    say "note: the API server of $(hostname) is not ready yet, and will not be without a majority of etcd's members"
}

phase_forget() {
  rm -rf "$RESTORE/backup.tar.gz" "$RESTORE/backup"
  rmdir "$RESTORE" 2>/dev/null || true
}

main() {
  (umask 077 && mkdir -p "$RESTORE")
  "phase_$1" "${@:2}"
}

main "$@" </dev/null
