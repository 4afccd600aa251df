#!/usr/bin/env bash
# Backups that are there: which are kept, where they are copied to, and what is said of them. Sourced, never run.
# Settings of the machine: DIRECTORY, KEEP, KEEP_DAYS, COPY_TO, MOUNT, METRICS, NAME.
load shell/kube/api

# settings (lines of shell), recipients, rclone.conf, key, known_hosts, proxy.env
BACKUP_SETTINGS=/etc/kubeadm-ha/backup
# What came of the last one, as lines KEY=VALUE: `tried`, when that was (UTC), and `error`, empty where nothing went
# wrong; of the last that was saved here `saved`, when that was, `file`, `revision` and `size` in bytes.
BACKUP_REPORT=$STATE/last-backup
BACKUP_CONDITION=EtcdBackupFailed
# The names of those that this machine has copied elsewhere.
BACKUP_COPIED=$STATE/copied-backups

# backup_value KEY: of lines KEY=VALUE on standard input.
backup_value() {
  sed -n "s/^$1=//p"
}

# backup_own: the names on standard input that are this machine's backups, the newest first.
backup_own() {
  awk -v name="$NAME-" 'index($0, name) == 1 &&
    substr($0, length(name) + 1) ~ /^[0-9]+T[0-9]+Z-r[0-9]+\.tar\.gz(\.age)?$/' | LC_ALL=C sort -r
}

# backup_stale: those of them that are not kept any more: more than KEEP, or older than KEEP_DAYS; the newest always
# is.
backup_stale() {
  local oldest
  oldest=$NAME-$(date -u -d "-$KEEP_DAYS days" +%Y%m%dT%H%M%SZ)
  backup_own | awk -v keep="$KEEP" -v oldest="$oldest" 'NR > 1 && (NR > keep || $0 < oldest)'
}

backup_keep_here() {
  local name
  for name in $(cd "$DIRECTORY" && printf '%s\n' * | backup_stale); do
    rm -f "$DIRECTORY/$name"
  done
}

# backup_copy FILE: off the machine, if that is configured; the same are kept there. What a machine of the same name
# has copied before this one, of a cluster that was lost maybe, is for people to take away.
backup_copy() {
  [ -n "$COPY_TO" ] || return 0
  [ -z "$MOUNT" ] || backup_is_mounted ||
    fail "nothing is mounted at $MOUNT on $NAME; the backup is on the machine alone" \
      "another file system than those of / and $DIRECTORY" "mount it"
  begin "copying it to $COPY_TO"
  # Where fewer are to be kept by now, that makes room; none goes for its age before there is another one.
  KEEP_DAYS=36500 backup_keep_there
  backup_rclone copyto "$1" "$COPY_TO/${1##*/}" ||
    fail "the backup is on $NAME alone: it could not be copied to $COPY_TO: $(backup_rclone_error)" "" \
      "put cluster.backup.copyTo right, then 'pulumi up'"
  echo "${1##*/}" >>"$BACKUP_COPIED"
  backup_keep_there
}

backup_keep_there() {
  local name there
  [ -s "$BACKUP_COPIED" ] || return 0
  there=$(backup_rclone lsf "$COPY_TO" | grep -xF -f "$BACKUP_COPIED") || return 0
  echo "$there" >"$BACKUP_COPIED"
  for name in $(backup_stale <<<"$there"); do
    # Who may write there but not delete loses nothing.
    backup_rclone deletefile "$COPY_TO/$name" || say "note: $COPY_TO/$name stays: $(backup_rclone_error)"
  done
}

# An empty mount point would take the copies to the machine's own disk: that of the backups, or of the system.
backup_is_mounted() {
  local place=$MOUNT
  # rclone makes what is missing below it.
  until [ -d "$place/" ]; do place=${place%/*}; done
  ! stat -c %d "$DIRECTORY" / | grep -qx "$(stat -c %d "$place/")"
}

# Another try is the next backup's.
backup_rclone() {
  proxied rclone --config "$BACKUP_SETTINGS/rclone.conf" --contimeout 20s --timeout 2m --retries 2 \
    --low-level-retries 2 "$@" 2>"$DIRECTORY/.rclone.log"
}

# The last thing that it said, which may be on several lines; each begins with the time.
backup_rclone_error() {
  awk '/^[0-9]+\// { said = "" } { said = said " " $0 } END { print said }' "$DIRECTORY/.rclone.log" |
    sed -E 's/^ [0-9/]+ [0-9:]+ //' | tr -s '\t ' ' ' | cut -c1-300
}

# backup_note_saved FILE
backup_note_saved() {
  local revision=${1##*-r}
  printf 'saved=%s\nfile=%s\nrevision=%s\nsize=%s\n' "$(date -u +%FT%TZ)" "$1" "${revision%%.*}" \
    "$(stat -c %s "$1")" >"$BACKUP_REPORT.saved"
}

# backup_note ERROR: what came of it, empty where nothing went wrong: in a file for who looks at this machine, in one
# for the textfile collector of a node exporter, and at the Node.
backup_note() {
  local saved=0 failed=0 status=False reason=Saved
  [ -z "$1" ] || failed=1 status=True reason=Failed
  touch "$BACKUP_REPORT.saved"
  { printf 'tried=%s\nerror=%s\n' "$(date -u +%FT%TZ)" "$1" && cat "$BACKUP_REPORT.saved"; } >"$BACKUP_REPORT.new"
  mv "$BACKUP_REPORT.new" "$BACKUP_REPORT"
  [ ! -s "$BACKUP_REPORT.saved" ] ||
    saved=$(date -d "$(backup_value saved <"$BACKUP_REPORT")" +%s)
  mkdir -p "$METRICS"
  cat >"$METRICS/.kubeadm-ha-backup" <<METRICS
# HELP kubeadm_ha_backup_failed Whether the last backup of this member of etcd failed.
# TYPE kubeadm_ha_backup_failed gauge
kubeadm_ha_backup_failed $failed
# HELP kubeadm_ha_backup_last_success_timestamp_seconds When one was last saved; 0 for never.
# TYPE kubeadm_ha_backup_last_success_timestamp_seconds gauge
kubeadm_ha_backup_last_success_timestamp_seconds $saved
METRICS
  mv "$METRICS/.kubeadm-ha-backup" "$METRICS/kubeadm-ha-backup.prom"
  [ ! -f "$KUBE_CONFIG" ] || backup_report "$status" "$reason" "${1:-$(backup_value file <"$BACKUP_REPORT")}" ||
    say "note: the cluster could not be told"
}

# backup_report STATUS REASON MESSAGE: the cluster, as a condition of the Node: `kubectl describe node` shows it, and
# whoever watches Nodes. Best effort: without an API server there is nobody to tell.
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

# backup_forget: nobody is told any more what came of the last one.
backup_forget() {
  rm -f "$METRICS/kubeadm-ha-backup.prom"
  [ ! -f "$KUBE_CONFIG" ] || kube patch node "$NAME" --subresource=status --type=strategic --patch \
    "{\"status\":{\"conditions\":[{\"type\":\"$BACKUP_CONDITION\",\"\$patch\":\"delete\"}]}}" >/dev/null 2>&1 || true
}

# backup_list: what is here, the newest first.
backup_list() {
  local name size age
  printf '%-8s %-12s %-9s %s\n' AGE REVISION SIZE FILE
  for name in $(cd "$DIRECTORY" 2>/dev/null && printf '%s\n' * | backup_own); do
    size=$(stat -c %s "$DIRECTORY/$name")
    age=$(($(date +%s) - $(stat -c %Y "$DIRECTORY/$name")))
    printf '%-8s %-12s %-9s %s\n' "$(backup_age "$age")" "$(sed 's/.*-r//; s/\..*//' <<<"$name")" \
      "$(numfmt --to=iec "$size")" "$DIRECTORY/$name"
  done
}

# backup_age SECONDS: in the largest unit that it has two of.
backup_age() {
  if [ "$1" -ge 172800 ]; then
    echo "$(($1 / 86400))d"
  elif [ "$1" -ge 7200 ]; then
    echo "$(($1 / 3600))h"
  elif [ "$1" -ge 120 ]; then
    echo "$(($1 / 60))m"
  else
    echo "$1s"
  fi
}
