#!/usr/bin/env bash
# Lists this machine's backups by their file names, NAME-TIME-rREVISION[-MARK].tar.gz[.age]. Sourced, never run.
# MARK is `no-leader` (save.sh) or `before-restore` (the data that a restore replaced).
# It loads no other library, because `kubeadm-ha backup --list` includes its text.
# lint: external NAME DIRECTORY  # the machine's settings file

# backup_own: reads file names from standard input, and prints the names of this machine's backups, newest first. A
# backup with a time in the future comes last, because it was taken before the clock was set back.
backup_own() {
  # shellcheck disable=SC2153  # from the settings file
  awk -v name="$NAME-" -v future="$NAME-$(date -u -d '+10 minutes' +%Y%m%dT%H%M%SZ)" 'index($0, name) == 1 &&
    substr($0, length(name) + 1) ~ /^[0-9]+T[0-9]+Z-r[0-9]+(-no-leader|-before-restore)?\.tar\.gz(\.age)?$/ {
      print ($0 < future) " " $0
    }' | LC_ALL=C sort -r | cut -d' ' -f2
}

# backup_revision FILE: prints the etcd revision in the name of a backup.
backup_revision() {
  sed -E 's/.*-r([0-9]+).*/\1/' <<<"$1"
}

# backup_list: prints a table of the backups on this machine, newest first.
backup_list() {
  local name size age
  printf '%-8s %-12s %-9s %s\n' AGE REVISION SIZE FILE
  for name in $(cd "$DIRECTORY" 2>/dev/null && printf '%s\n' * | backup_own); do
    size=$(stat -c %s "$DIRECTORY/$name")
    age=$(($(date +%s) - $(stat -c %Y "$DIRECTORY/$name")))
    printf '%-8s %-12s %-9s %s\n' "$(backup_age "$age")" "$(backup_revision "$name")" \
      "$(numfmt --to=iec "$size")" "$DIRECTORY/$name"
  done
}

# backup_age SECONDS: formats a duration in the largest unit that gives a value of at least 2.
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
