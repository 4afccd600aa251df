#!/usr/bin/env bash
# Saves this member's data as a backup archive before a restore replaces it, so that a second restore can undo the
# first. Sourced, never run. The caller sets RESTORE to the working directory of the restore.
# shellcheck disable=SC2154,SC2030,SC2031  # load.sh sets `attempted`; each subshell reads the settings itself
# lint: requires RESTORE
load shell/backup/save shell/backup/keys shell/kube/pods shell/kube/encryption shell/backup/retention shell/etcd/client
load shell/host/ca shell/kube/api shell/progress

# The path of the archive that the unfinished restore has saved.
CURRENT_ARCHIVE=$RESTORE/archive
# This file exists while the member has restored data that no API server has served. It identifies the backup.
# shellcheck disable=SC2034  # used by restore.sh
CURRENT_REPLACED=$RESTORE/replaced
# The new name of that file after an API server has served the data.
CURRENT_SERVED=$RESTORE/served

# shellcheck disable=SC2034  # used by backup/save.sh
current_settings() {
  NAME=$(pods_etcd_flag name) DIRECTORY=/var/backups/kubeadm-ha WITH_PKI=""
  # shellcheck source=/dev/null
  [ ! -f "$BACKUP_SETTINGS/settings" ] || . "$BACKUP_SETTINGS/settings"
}

current_database() {
  echo "$(pods_data)/member/snap/db"
}

# Prints the member's revision, or nothing if it is unknown. etcdutl would wait for the file lock of a running etcd.
current_revision() {
  local status
  if status=$(etcd_ctl --command-timeout=3s endpoint status --write-out=json 2>/dev/null) ||
    status=$([ -f "$(current_database)" ] && flock -n -s "$(current_database)" \
      timeout 120 etcdutl snapshot status "$(current_database)" --write-out=json 2>/dev/null); then
    [[ ! $status =~ \"revision\":([0-9]+) ]] || echo "${BASH_REMATCH[1]}"
  else
    current_revision_in_metrics
  fi
}

# A member that has started without a quorum answers no client, but serves its metrics.
current_revision_in_metrics() {
  local urls
  urls=$(pods_etcd_flag listen-metrics-urls)
  [ -z "$urls" ] || curl -q -fsS --noproxy '*' --max-time 3 "${urls%%,*}/metrics" 2>/dev/null |
    awk '$1 == "etcd_debugging_mvcc_current_revision" { printf "%.0f\n", $2 }' || true
}

# Prints the directory of the archives, or its nearest parent that exists.
current_directory() (
  current_settings
  until [ -d "$DIRECTORY/" ]; do DIRECTORY=${DIRECTORY%/*}; done
  echo "${DIRECTORY:-/}"
)

# current_save: writes the archive. Unreadable data is not an error, because it is the usual reason for a restore.
current_save() (
  local directory work began revision earlier file
  current_settings
  began=$(date -u +%Y%m%dT%H%M%SZ) directory=$DIRECTORY
  # A scheduled backup may still be using the working files in the backup directory.
  DIRECTORY=$directory/.before-restore work=$directory/.before-restore/archive
  rm -rf "$DIRECTORY"
  trap 'rm -rf "$DIRECTORY"' EXIT
  (umask 077 && mkdir -p "$work")
  attempt_logged "$INPUT/read" current_read_member "$work"
  if [ "$attempted" != 0 ]; then
    pods_stop_etcd
    attempt_logged "$INPUT/read" current_read_file "$work"
  fi
  if [ "$attempted" != 0 ]; then
    say "note: the current data on $NAME is unreadable: $(sed -n 's/^error: //p' "$INPUT/read" | tail -n 1)"
    return 0
  fi
  revision=$(backup_value revision <"$work/about") earlier=$(current_redundant_archive)
  [[ ! $earlier =~ -r([0-9]+)-before-restore\.[a-z.]+$ ]] || [ "${BASH_REMATCH[1]}" -lt "$revision" ] || return 0
  backup_add_keys "$work"
  file=$directory/$NAME-$began-r$revision-before-restore.tar.gz
  [ ! -f "$BACKUP_SETTINGS/recipients" ] || file+=.age
  PROGRESS="progress_written $work.part" progress_run "the archive on $NAME" "$work/log" backup_pack "$work" ||
    fail "cannot save the current data on $NAME: $(tail -n 1 "$work/log")" "" "check the free space in $directory"
  mv "$work.part" "$file"
  echo "$file" >"$CURRENT_ARCHIVE"
  sync "$directory" "$CURRENT_ARCHIVE"
  rm -f "$CURRENT_SERVED" ${earlier:+"$earlier"}
)

# current_read_member DIRECTORY: takes a snapshot of the running member, which needs no quorum.
current_read_member() {
  local status
  ! pods_ended etcd >/dev/null && backup_query 2>/dev/null || return 1
  PROGRESS="progress_written $1 $(backup_size)" progress_run "the snapshot on $NAME" "$1/log" \
    etcd_ctl --command-timeout=24h snapshot save "$1/snapshot.db" >/dev/null
  status=$(backup_check "$1/snapshot.db")
  if etcd_is_healthy "$(etcd_own_url)" >/dev/null; then
    backup_about "$status" >"$1/about"
  else
    current_about "$status" "$1/snapshot.db" >"$1/about"
  fi
  echo "kubeconfigs=$(backup_kubeconfigs | sort -u | paste -sd' ')" >>"$1/about"
}

# current_read_file DIRECTORY: copies the database of the stopped member. A snapshot is that file and its SHA-256.
current_read_file() {
  local sum status
  [ -s "$(current_database)" ] || fail "$(current_database) is missing or empty"
  PROGRESS="progress_written $1" progress_run "the copy of the etcd data on $NAME" "$1/log" \
    cp --reflink=auto "$(current_database)" "$1/snapshot.db" || fail "$(tail -n 1 "$1/log")"
  sum=$(sha256sum <"$1/snapshot.db" | cut -c1-64 | sed 's/../\\x&/g')
  printf '%b' "$sum" >>"$1/snapshot.db"
  status=$(backup_check "$1/snapshot.db")
  [[ $(backup_value revision <<<"$status") == [1-9]* ]] || fail "$(current_database) contains no keys"
  current_about "$status" "$1/snapshot.db" >"$1/about"
}

# current_about LINES SNAPSHOT: like backup_about, for a member that is stopped or has no quorum. The file also has
# deleted values, so only the keys that this node still has are listed.
current_about() {
  local key keys=""
  echo "format=$BACKUP_FORMAT"
  echo "$1"
  echo "machine=$NAME"
  echo "time=$(date -u +%FT%TZ)"
  echo "ca=$(sha256sum <"$(ca_identity)" | cut -d' ' -f1)"
  echo "etcd=$(etcdctl version | sed -n 's/^etcdctl version: //p')"
  echo "leader=no"
  [ ! -f "$KUBE_CONFIG" ] || echo "kubernetes=$(kubelet --version | sed 's/^Kubernetes v//')"
  [ ! -f "$ENCRYPTION_FILE" ] || for key in $(encryption_keys "$ENCRYPTION_FILE"); do
    ! grep -qaF ":v1:$key:" "$2" || keys+=,$key
  done
  echo "encryptionKeys=${keys#,}"
  backup_about_keys
}

# Prints the path of the archive that the unfinished restore has saved, if there is one.
current_archive() {
  local file
  file=$(cat "$CURRENT_ARCHIVE" 2>/dev/null) || return 0
  [ ! -f "$file" ] || echo "$file"
}

# Prints that path only while the member still has the same data, or can roll back to it.
current_redundant_archive() {
  [ -e "$CURRENT_SERVED" ] || current_archive
}

# Deletes the oldest archives. This runs last, because the restore may be resumed from one of them.
current_prune() (
  [ -f "$CURRENT_ARCHIVE" ] || return 0
  current_settings
  printf '%s\n' "$DIRECTORY/$NAME"-????????T??????Z-r*-before-restore.tar.gz* | sort -r |
    tail -n "+$((BACKUP_KEEP_MARKED + 1))" | xargs -r -d '\n' rm -f
)
