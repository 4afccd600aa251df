#!/usr/bin/env bash
# Retention, remote copies and status reporting of etcd backups. Sourced, never run.
# Uses these variables from the machine's settings file. WRITE_ONLY may be unset.
# lint: external DIRECTORY KEEP KEEP_DAYS COPY_TO MOUNT METRICS NAME WITH_PKI WRITE_ONLY
load shell/kube/api shell/progress shell/backup/listing

# The backup configuration directory. Its files are `settings` (shell variables), `recipients`, `rclone.conf`, `key`,
# `known_hosts`, `ca.crt` and `proxy.env`.
BACKUP_SETTINGS=/etc/kubeadm-ha/backup
# The backup status, as KEY=VALUE lines. `tried` (UTC) and `error` (empty on success) describe the last attempt. `saved`
# (UTC), `file`, `revision` and `size` (bytes) describe the last unmarked backup that was saved on this machine.
BACKUP_REPORT=$STATE/last-backup
# The last backup that was saved and, if configured, copied. The keys are `saved` (UTC), and `copied` and `complete`
# (backup_is_complete), which are "yes" or empty.
BACKUP_SUCCEEDED=$STATE/last-successful-backup
BACKUP_RCLONE_FIX="install rclone 1.54 or later in /usr/local/bin"
BACKUP_CONDITION=EtcdBackupFailed
# A file that lists the backups that this machine has copied to the remote destination, COPY_TO.
BACKUP_COPIED=$STATE/copied-backups
# This many good backups never expire by age, so that an outage or a wrong clock cannot leave only the newest backup.
BACKUP_KEEP_LAST=3
# The number of backups to keep of each mark. They do not count towards KEEP.
BACKUP_KEEP_MARKED=3

# backup_value KEY: prints the value of KEY from the KEY=VALUE lines on standard input.
backup_value() {
  sed -n "s/^$1=//p"
}

# backup_stale: reads file names from standard input, and prints this machine's backups that should be deleted. A good
# backup is deleted if it is not among the newest KEEP, or is older than KEEP_DAYS. A backup without a leader expires by
# age only if a newer good backup exists.
backup_stale() {
  local oldest
  # shellcheck disable=SC2153  # from the settings file
  oldest=$NAME-$(date -u -d "-$KEEP_DAYS days" +%Y%m%dT%H%M%SZ)
  backup_own | awk -v keep="$KEEP" -v oldest="$oldest" -v last="$BACKUP_KEEP_LAST" -v marked="$BACKUP_KEEP_MARKED" '
    /-before-restore\.tar\.gz(\.age)?$/ { if (++replaced > marked) print; next }
    /-no-leader\.tar\.gz(\.age)?$/ { if (++leaderless > marked || (good && $0 < oldest)) print; next }
    ++good > keep || (good > last && $0 < oldest)'
}

backup_keep_here() {
  local name
  for name in $(cd "$DIRECTORY" && printf '%s\n' * | backup_stale); do
    rm -f "$DIRECTORY/$name"
  done
}

# backup_copy FILE: copies the backup to COPY_TO, if that is set, and applies the same retention there. Copies from an
# earlier machine with the same name are never deleted, because they may be the only backups of a lost cluster.
backup_copy() {
  local problem
  [ -n "$COPY_TO" ] || return 0
  ! problem=$(backup_rclone_problem) ||
    fail "the backup exists only on $NAME, because $problem" "" "$BACKUP_RCLONE_FIX"
  [ -z "$MOUNT" ] || backup_is_mounted ||
    fail "nothing is mounted at $MOUNT on $NAME; the backup exists only on this machine" \
      "a file system other than those of / and $DIRECTORY" "mount the file system at $MOUNT"
  begin "copying the backup to $COPY_TO"
  # Delete the copies beyond KEEP first, to free space if KEEP was lowered. The huge KEEP_DAYS prevents deletion by age
  # until the new copy exists.
  KEEP_DAYS=36500 backup_keep_there
  PROGRESS=progress_elapsed progress_run "the copy of $(progress_written "$1") from $NAME" /dev/null \
    backup_upload "$1" "$COPY_TO/${1##*/}" ||
    fail "the backup exists only on $NAME, because the copy to $COPY_TO failed: $(backup_rclone_error)" "" \
      "correct cluster.backup.copyTo, then run 'pulumi up'"
  [ -n "${WRITE_ONLY:-}" ] || echo "${1##*/}" >>"$BACKUP_COPIED"
  backup_keep_there
}

backup_keep_there() {
  local name there
  [ -s "$BACKUP_COPIED" ] && [ -z "${WRITE_ONLY:-}" ] || return 0
  there=$(backup_rclone lsf "$COPY_TO" | grep -xF -f "$BACKUP_COPIED") || return 0
  echo "$there" >"$BACKUP_COPIED"
  for name in $(backup_stale <<<"$there"); do
    # A failed deletion is not an error, because the credentials may allow writing but not deleting.
    backup_rclone deletefile "$COPY_TO/$name" || say "note: cannot delete $COPY_TO/$name: $(backup_rclone_error)"
  done
}

# Succeeds if $MOUNT, the destination for backup copies, is on a separate file system. If nothing is mounted there, the
# copies would go to the root file system or to the disk that already holds the backups.
backup_is_mounted() {
  local place=$MOUNT
  # Check the nearest existing parent, because rclone creates missing directories.
  until [ -d "$place/" ]; do place=${place%/*}; done
  ! stat -c %d "$DIRECTORY" / | grep -qx "$(stat -c %d "$place/")"
}

# Succeeds, and prints the reason, if the installed rclone is too old for the settings.
backup_rclone_problem() {
  local lack version
  if [ -f "$BACKUP_SETTINGS/known_hosts" ]; then
    lack="ignores the host key of the SFTP server"
  elif grep -qs '^WRITE_ONLY=' "$BACKUP_SETTINGS/settings"; then
    lack="cannot use write-only credentials"
  else
    return 1
  fi
  version=$(rclone version 2>/dev/null | sed -n 's/^rclone v\{0,1\}\([0-9.]*\).*/\1/p')
  is_older "${version:-0}" 1.54 && echo "rclone ${version:-of an unknown version} on $(hostname) $lack"
}

# Runs rclone with few retries and short timeouts, because the next scheduled backup tries again.
backup_rclone() {
  local ca=()
  [ ! -f "$BACKUP_SETTINGS/ca.crt" ] || ca=(--ca-cert "$BACKUP_SETTINGS/ca.crt")
  proxied rclone --config "$BACKUP_SETTINGS/rclone.conf" --contimeout 20s --timeout 2m --retries 2 \
    --low-level-retries 2 "${ca[@]}" "$@" 2>"$DIRECTORY/.rclone.log"
}

# backup_upload FILE DESTINATION
backup_upload() {
  backup_rclone copyto ${WRITE_ONLY:+--no-check-dest --s3-no-head} "$1" "$2"
}

# Prints rclone's last log message. A message starts with a timestamp and may span several lines.
backup_rclone_error() {
  awk '/^[0-9]+\// { said = "" } { said = said " " $0 } END { print said }' "$DIRECTORY/.rclone.log" |
    sed -E 's/^ [0-9/]+ [0-9:]+ //' | tr -s '\t ' ' ' | cut -c1-300
}

# backup_note_saved FILE: saves the time, path, etcd revision and size of the new backup FILE for the status report.
backup_note_saved() {
  printf 'saved=%s\nfile=%s\nrevision=%s\nsize=%s\n' "$(date -u +%FT%TZ)" "$1" "$(backup_revision "$1")" \
    "$(stat -c %s "$1")" >"$BACKUP_REPORT.saved"
}

# backup_note_succeeded COMPLETE
backup_note_succeeded() {
  printf 'saved=%s\ncopied=%s\ncomplete=%s\n' "$(date -u +%FT%TZ)" "${COPY_TO:+yes}" "$1" >"$BACKUP_SUCCEEDED.new"
  mv "$BACKUP_SUCCEEDED.new" "$BACKUP_SUCCEEDED"
}

# backup_note ERROR: writes the result of a backup to the status file $BACKUP_REPORT, to a metrics file for the
# Prometheus node exporter, and to a Node condition. ERROR is empty on success.
backup_note() {
  local saved=0 failed=0 status=False reason=Saved
  [ -z "$1" ] || failed=1 status=True reason=Failed
  touch "$BACKUP_REPORT.saved"
  # Releases up to 0.3 recorded a success only in the report.
  [ -f "$BACKUP_SUCCEEDED" ] || ! grep -qsx 'error=' "$BACKUP_REPORT" || cp "$BACKUP_REPORT" "$BACKUP_SUCCEEDED"
  { printf 'tried=%s\nerror=%s\n' "$(date -u +%FT%TZ)" "$1" && cat "$BACKUP_REPORT.saved"; } >"$BACKUP_REPORT.new"
  mv "$BACKUP_REPORT.new" "$BACKUP_REPORT"
  [ ! -s "$BACKUP_SUCCEEDED" ] || saved=$(date -d "$(backup_value saved <"$BACKUP_SUCCEEDED")" +%s)
  mkdir -p "$METRICS"
  cat >"$METRICS/.kubeadm-ha-backup" <<METRICS
# HELP kubeadm_ha_backup_failed Whether the last backup of this member of etcd failed.
# TYPE kubeadm_ha_backup_failed gauge
kubeadm_ha_backup_failed $failed
# HELP kubeadm_ha_backup_last_success_timestamp_seconds When a backup was last saved and, if configured, copied; 0 for never.
# TYPE kubeadm_ha_backup_last_success_timestamp_seconds gauge
kubeadm_ha_backup_last_success_timestamp_seconds $saved
METRICS
  mv "$METRICS/.kubeadm-ha-backup" "$METRICS/kubeadm-ha-backup.prom"
  [ ! -f "$KUBE_CONFIG" ] || backup_report "$status" "$reason" "${1:-$(backup_value file <"$BACKUP_REPORT")}" ||
    say "note: cannot update the Node condition $BACKUP_CONDITION"
}

# backup_report STATUS REASON MESSAGE: sets the Node condition EtcdBackupFailed, for kubectl and monitoring tools.
# Best effort: it returns 1 if no API server responds.
backup_report() {
  local now before changed=""
  now=$(date -u +%FT%TZ)
  before=$(kube get node "$NAME" \
    -o "jsonpath={.status.conditions[?(@.type==\"$BACKUP_CONDITION\")].status}" 2>/dev/null) || return 1
  [ "$before" = "$1" ] || changed=",\"lastTransitionTime\":\"$now\""
  kube patch node "$NAME" --subresource=status --type=strategic --patch "$(printf \
    '{"status":{"conditions":[{"type":"%s","status":"%s","reason":"%s","message":"%s","lastHeartbeatTime":"%s"%s}]}}' \
    "$BACKUP_CONDITION" "$1" "$2" "$(tr -d '"\\\000-\037' <<<"$3")" "$now" "$changed")" >/dev/null 2>&1
}

# backup_forget: removes the backup metrics and the Node condition.
backup_forget() {
  rm -f "$METRICS/kubeadm-ha-backup.prom"
  [ ! -f "$KUBE_CONFIG" ] || kube patch node "$NAME" --subresource=status --type=strategic --patch \
    "{\"status\":{\"conditions\":[{\"type\":\"$BACKUP_CONDITION\",\"\$patch\":\"delete\"}]}}" >/dev/null 2>&1 || true
}
