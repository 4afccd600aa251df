#!/usr/bin/env bash
# Sets up scheduled etcd backups on a machine that runs an etcd member: the systemd timer, its settings and the binaries
# it needs. Sourced, never run.
# Input: backup.sh, and snapshots/ (see backup/files.ts) unless backups are disabled; awaits-restore, in an empty cluster
# that is created for a restore.
load shell/software/bundle shell/host/packages shell/software/images shell/backup/save shell/host/unit
load shell/backup/retention

BACKUP_UNITS=/etc/systemd/system
BACKUP_TIMER=kubeadm-ha-backup.timer
# A transient unit.
BACKUP_FIRST=kubeadm-ha-first-backup.service
# The directory for the backup script and its shell libraries. It keeps their relative paths, so that `load` works.
BACKUP_HOME=/usr/local/lib/kubeadm-ha
BACKUP_PROGRAM=$BACKUP_HOME/snapshots/backup.sh

# backup_configure NAME: installs or updates the backup timer, or removes it if backups are disabled.
backup_configure() {
  local file problem changed=0
  if [ ! -d "$INPUT/snapshots" ]; then
    backup_remove
    return
  fi
  unit_refuse_idle "$INPUT/snapshots/$BACKUP_TIMER" backup.schedule
  backup_install_tools
  { cat "$INPUT/snapshots/settings" && printf 'NAME=%q\n' "$1"; } >"$INPUT/snapshots-settings"
  write_if_changed "$INPUT/snapshots-settings" "$BACKUP_SETTINGS/settings" 0600 || true
  for file in snapshots/{recipients,rclone.conf,key,known_hosts,ca.crt} proxy.env; do
    if [ -f "$INPUT/$file" ]; then
      write_if_changed "$INPUT/$file" "$BACKUP_SETTINGS/${file##*/}" 0600 || true
    else
      rm -f "$BACKUP_SETTINGS/${file##*/}"
    fi
  done
  if problem=$(backup_rclone_problem); then
    warn "backups will not be copied, because $problem; $BACKUP_RCLONE_FIX"
  elif [ -f "$BACKUP_SETTINGS/rclone.conf" ]; then
    backup_try_upload
  fi
  backup_install_script
  for file in "$INPUT"/snapshots/kubeadm-ha-backup.*; do
    if unit_install "$file" "$BACKUP_UNITS/${file##*/}"; then changed=1; fi
  done
  if [ "$changed" != 0 ] || ! systemctl is-active --quiet "$BACKUP_TIMER"; then
    save_original "$BACKUP_UNITS/timers.target.wants/$BACKUP_TIMER"
    systemctl enable --quiet "$BACKUP_TIMER"
    systemctl restart "$BACKUP_TIMER"
  fi
  backup_start_first
}

# Starts a member's first backup in the background. Otherwise, a rollout could replace every member before its timer.
backup_start_first() {
  [ ! -f "$BACKUP_REPORT" ] && [ ! -e "$INPUT/awaits-restore" ] && ! systemctl is-active --quiet "$BACKUP_FIRST" ||
    return 0
  systemd-run --quiet --collect "--unit=$BACKUP_FIRST" /bin/bash "$BACKUP_PROGRAM" first
}

# Uploads a small file, unless that has already succeeded with this destination. A failure is only a warning, because an
# outage of the destination must not block the replacement of a machine.
backup_try_upload() (
  local destination file tested=$BACKUP_SETTINGS/tested
  # shellcheck source=/dev/null
  . "$BACKUP_SETTINGS/settings"
  destination=$(cat - "$BACKUP_SETTINGS"/{rclone.conf,key,known_hosts,ca.crt} <<<"$COPY_TO" 2>/dev/null | sha256sum) ||
    true # most of these files are optional
  ! grep -qsxF "$destination" "$tested" || return 0
  # The backup directory may not exist yet.
  [ -d "$DIRECTORY" ] || DIRECTORY=$INPUT
  file=$COPY_TO/.kubeadm-ha-upload-test-$NAME
  date -u >"$INPUT/upload-test"
  if [ -n "$MOUNT" ] && ! backup_is_mounted; then
    warn "backups will not be copied, because nothing is mounted at $MOUNT on $NAME"
  elif backup_upload "$INPUT/upload-test" "$file"; then
    [ -n "${WRITE_ONLY:-}" ] || backup_rclone deletefile "$file" || true
    (umask 077 && echo "$destination" >"$tested")
  else
    warn "backups will not be copied, because a test upload from $NAME failed: $(backup_rclone_error); correct \
cluster.backup.copyTo or the destination, then verify with 'kubeadm-ha backup'"
  fi
)

# Installs the backup script and the shell libraries that it needs.
backup_install_script() {
  install_library shell/backup/save "$BACKUP_HOME"
  write_if_changed "$INPUT/backup.sh" "$BACKUP_PROGRAM" 0755 || true
  # Delete the libraries that kubeadm-ha 0.2 installed under different names.
  rm -f "$BACKUP_HOME"/shell/{etcd,kube,snapshots-keep,snapshots-save}.sh
}

# backup_install_tools: installs etcdutl, which verifies snapshots, and age and rclone if the settings need them. In
# packages mode etcdutl is optional, because the etcd image may not contain it.
backup_install_tools() {
  local programs=(tar) mode source sha256
  [ ! -f "$INPUT/snapshots/recipients" ] || programs+=(age)
  [ ! -f "$INPUT/snapshots/rclone.conf" ] || programs+=(rclone)
  read -r mode source sha256 <"$INPUT/snapshots/way"
  [ "$mode" != bundle ] || [ -f "$INPUT/software/bundle.env" ] || bundle_name "$source" "$sha256"
  backup_install "$mode" etcdutl "${programs[@]}"
  [ "$mode" = packages ] || programs+=(etcdutl)
  require_programs "${programs[@]}"
}

# backup_install MODE PROGRAM…: installs each missing PROGRAM. MODE is the install mode. No service is restarted.
# shellcheck disable=SC2034  # used by software/files.sh
backup_install() {
  local program software_keeps=""
  for program in "${@:2}"; do
    command -v "$program" >/dev/null || case $1 in
      bundle) bundle_install "bin/$program" "/usr/local/bin/$program" ;;
      packages)
        use_work
        if [ "$program" = etcdutl ]; then images_extract_etcdutl || true; else packages_install "$program"; fi
        ;;
    esac
  done
}

# backup_now NAME MODE: backs up this machine's etcd member now. Uses the defaults if backups are not configured.
backup_now() {
  if [ -f "$BACKUP_SETTINGS/settings" ]; then
    bash "$BACKUP_PROGRAM"
    return
  fi
  backup_install "$2" etcdutl tar
  # shellcheck disable=SC2034  # used by backup/save.sh and backup/retention.sh
  NAME=$1 DIRECTORY=/var/backups/kubeadm-ha KEEP=28 KEEP_DAYS=30 WITH_PKI="" COPY_TO="" MOUNT=""
  backup_save
}

backup_cancel_first() {
  ! systemctl is-active --quiet "$BACKUP_FIRST" || systemctl stop "$BACKUP_FIRST"
}

# backup_remove: disables scheduled backups. Existing backups are kept.
backup_remove() {
  [ -f "$BACKUP_UNITS/$BACKUP_TIMER" ] || return 0
  systemctl disable --quiet --now "$BACKUP_TIMER"
  backup_cancel_first
  # shellcheck source=/dev/null
  (. "$BACKUP_SETTINGS/settings" && backup_forget)
  rm -rf "$BACKUP_UNITS"/kubeadm-ha-backup.* "$BACKUP_SETTINGS" "$BACKUP_HOME/snapshots" \
    "$BACKUP_HOME/shell" "$BACKUP_REPORT" "$BACKUP_SUCCEEDED"
  systemctl daemon-reload
}
