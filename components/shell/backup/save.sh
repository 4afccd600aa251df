#!/usr/bin/env bash
# Backs up this machine's etcd member, together with the other data that a restore needs. Sourced, never run.
#
# A backup is one file, NAME-TIME-rREVISION.tar.gz, or .tar.gz.age if it is encrypted (listing.sh). It contains:
#   about          metadata, as KEY=VALUE lines (backup_about)
#   snapshot.db    the verified etcd snapshot
#   kubeadm.yaml   kubeadm's ClusterConfiguration, if this is a control-plane node and the API responds
#   pki/           the shared CAs and keys, on a control-plane node. An unencrypted archive has them only if they are
#                  not in the Pulumi state
# An encrypted archive also contains:
#   encryption.yaml  the keys of the Secrets, on a control-plane node
#   recovery/        the settings, and the secrets that this machine may not read (recovery/store.sh)
load shell/etcd/client shell/kube/api shell/backup/retention shell/etcd/secrets shell/progress shell/host/operation
load shell/backup/keys shell/host/ca

# The version of the backup format, stored in the metadata file `about` in each backup. Increase it if an earlier
# release would restore a new backup incorrectly. Every earlier format must stay restorable (docs/releases.md).
BACKUP_FORMAT=1

# backup_save: saves a backup, copies it to the remote destination, and deletes old backups. The backup status shows the
# local file even if the copy fails. Without an etcd leader, the backup may be outdated. It is still saved, because it
# may have the last data of a lost cluster, but it is marked and counts as a failure.
backup_save() {
  local work=$DIRECTORY/.new about file began size issued complete="" mark=""
  operation_require backup
  began=$(date -u +%Y%m%dT%H%M%SZ)
  (umask 077 && mkdir -p "$DIRECTORY")
  backup_clear
  # Delete the backups beyond KEEP first, to free space if KEEP was lowered. The huge KEEP_DAYS prevents deletion by age
  # until the new backup exists.
  KEEP_DAYS=36500 backup_keep_here
  backup_refuse_full
  (umask 077 && mkdir "$work")
  begin "backing up etcd on $NAME"
  size=$(backup_size)
  issued=$(backup_kubeconfigs)
  backup_has_leader || mark=-no-leader
  PROGRESS="progress_written $work $size" progress_run "the snapshot on $NAME" "$work/log" \
    etcd_ctl --command-timeout=24h snapshot save "$work/snapshot.db" >/dev/null ||
    fail "cannot take an etcd snapshot on $NAME: $(tail -n 1 "$work/log" | cut -c1-300)" \
      "an etcd member that responds" "check the health of etcd on $NAME"
  [ -n "$mark" ] || backup_has_leader || mark=-no-leader
  about=$(backup_check "$work/snapshot.db")
  backup_about "$about" >"$work/about"
  [ -z "$mark" ] || echo leader=no >>"$work/about"
  # A kubeconfig may be issued or revoked while the snapshot is taken.
  issued+=" $(backup_kubeconfigs)"
  echo "kubeconfigs=$(tr ' ' '\n' <<<"$issued" | sort -u | paste -sd' ')" >>"$work/about"
  backup_add_configuration "$work"
  backup_add_keys "$work"
  ! backup_is_complete "$work" || complete=yes
  file=$DIRECTORY/$NAME-$began-r$(backup_value revision <<<"$about")$mark.tar.gz
  [ ! -f "$BACKUP_SETTINGS/recipients" ] || file+=.age
  PROGRESS="progress_written $work.part" progress_run "the archive on $NAME" "$work/log" backup_pack "$work" ||
    fail "cannot write the backup on $NAME: $(tail -n 1 "$work/log")" "" "check the free space in $DIRECTORY"
  mv "$work.part" "$file"
  rm -rf "$work"
  [ -n "$mark" ] || backup_note_saved "$file"
  say "saved $file"
  backup_keep_here
  backup_copy "$file"
  [ -z "$mark" ] || fail "etcd on $NAME has no leader, so $file may lack recent writes" \
    "a member that is part of a quorum" "run 'kubeadm-ha status', repair etcd, then take a new backup"
  backup_note_succeeded "$complete"
}

# Succeeds if this member has every write that the cluster has acknowledged. Only a linearizable read proves that: a
# member that lags, or was just cut off, still reports a leader. The retries outlast an election.
backup_has_leader() {
  (poll 10 "an etcd leader" etcd_ctl get health --consistency=l --command-timeout=5s) 2>/dev/null
}

# Removes what a failed backup leaves behind: an unencrypted snapshot and keys, which also use disk space.
backup_clear() {
  rm -rf "$DIRECTORY"/.new{,.part}
}

backup_query() {
  etcd_ctl endpoint status --write-out=json >"$DIRECTORY/.etcd"
}

backup_size() {
  grep -oE '"dbSize":[0-9]+' "$DIRECTORY/.etcd" | head -n 1 | cut -d: -f2
}

# Fails if the backup could fill the disk that etcd writes to. 10% must stay free, because the kubelet evicts pods below
# that. The snapshot and the archive exist at the same time, so a backup needs twice the database size.
backup_refuse_full() {
  local size total free
  attempt poll "${PATIENCE:-5}" "etcd on $NAME" backup_query
  # shellcheck disable=SC2154  # set in load.sh
  [ "$attempted" = 0 ] ||
    fail "etcd on $NAME does not respond" "an etcd member that responds" "check the health of etcd on $NAME"
  size=$(backup_size)
  read -r total free < <(df --block-size=1 --output=size,avail "$DIRECTORY" | tail -n 1)
  [ $((free - 2 * size)) -ge $((total / 10)) ] ||
    fail "$DIRECTORY on $NAME has $((free >> 20)) MiB free of $((total >> 20)) MiB, and the etcd database is \
$((size >> 20)) MiB" "free space for twice the database size, plus 10% of the file system" \
      "free disk space, keep fewer backups (backup.keep), or use a different directory (backup.directory)"
}

# backup_check FILE: verifies a snapshot and prints its status as KEY=VALUE lines. Fails if the snapshot is corrupt. The
# last 32 bytes of a snapshot are the SHA-256 of the bytes before them.
backup_check() {
  local size status key expected found
  size=$(stat -c %s "$1")
  expected=$(tail -c 32 "$1" | od -An -v -tx1 | tr -d ' \n')
  found=$(PROGRESS=progress_elapsed progress_run "the checksum on $(hostname)" /dev/null backup_checksum "$1")
  [ "$((size % 512)) $found" = "32 $expected" ] ||
    fail "the snapshot is corrupt: its SHA-256 is ${found:0:16}…" "${expected:0:16}…" "take a new backup"
  command -v etcdutl >/dev/null || {
    say "note: only the snapshot's checksum was verified, because etcdutl is not installed on $(hostname)"
    echo "revision=$(grep -oE '"revision":[0-9]+' "$DIRECTORY/.etcd" | head -n 1 | cut -d: -f2)"
    return
  }
  status=$(etcdutl snapshot status "$1" --write-out=json 2>&1) ||
    fail "the snapshot is corrupt: $(tail -n 1 <<<"$status" | cut -c1-300)" \
      "a snapshot that etcdutl can read" "take a new backup"
  for key in hash revision totalKey totalSize version; do
    echo "$key=$(grep -oE "\"$key\":\"?[^,\"}]*" <<<"$status" | sed 's/^[^:]*:"\{0,1\}//')"
  done
}

# OpenSSL is several times as fast as sha256sum, but an etcd machine may not have it.
backup_checksum() {
  local sum=(sha256sum)
  ! command -v openssl >/dev/null || sum=(openssl dgst -sha256 -r)
  head -c -32 "$1" | "${sum[@]}" | cut -d' ' -f1
}

# backup_about LINES: prints the backup's metadata file, `about`, which is validated before a restore. It contains LINES
# (the snapshot status) and values that identify the cluster.
backup_about() {
  local kubernetes keys
  # These reads need no quorum, like the snapshot itself.
  { kubernetes=$(etcd_kubernetes --consistency=s) && keys=$(SECRETS_CONSISTENCY=s secrets_keys etcd_ctl); } ||
    fail "cannot read the Kubernetes version and the encryption keys from etcd on $NAME" \
      "an etcd member that responds" "check the health of etcd on $NAME"
  echo "format=$BACKUP_FORMAT"
  echo "$1"
  echo "machine=$NAME"
  echo "time=$(date -u +%FT%TZ)"
  echo "ca=$(sha256sum <"$(ca_identity)" | cut -d' ' -f1)"
  echo "etcd=$(grep -oE '"version":"[^"]*' "$DIRECTORY/.etcd" | head -n 1 | cut -d'"' -f4)"
  echo "kubernetes=$kubernetes"
  # A restored cluster needs these keys to decrypt its Secrets.
  echo "encryptionKeys=$(paste -sd, <<<"$keys")"
  backup_about_keys
}

# Prints the names of the bindings that `kubeadm-ha kubeconfig issue` has created. This needs no quorum.
backup_kubeconfigs() {
  local prefix
  for prefix in clusterrolebindings/kubeadm-ha: rolebindings/; do
    etcd_ctl get --prefix --keys-only --consistency=s "/registry/$prefix" |
      sed -n 's|.*/\(kubeadm-ha:[a-z0-9@._:-]*\)$|\1|p' ||
      fail "cannot read the role bindings from etcd on $(hostname)" "an etcd member that responds"
  done
}

backup_add_configuration() {
  [ -f "$KUBE_CONFIG" ] || return 0
  # The kubeadm configuration is optional. A restore does not need it, and a backup must work while the API is down.
  kube -n kube-system get configmap kubeadm-config -o 'jsonpath={.data.ClusterConfiguration}' >"$1/kubeadm.yaml" ||
    { say "note: the backup omits the kubeadm configuration, because the API does not respond on $NAME" &&
      rm -f "$1/kubeadm.yaml"; }
}

backup_add_keys() {
  # shellcheck disable=SC2153  # from the settings file
  local file with_pki=$WITH_PKI
  if [ -f "$BACKUP_SETTINGS/recipients" ]; then
    with_pki=yes
    for file in "$STATE/recovery" "${PKI%/*}/security/encryption.yaml"; do [ ! -e "$file" ] || cp -pr "$file" "$1/"; done
  fi
  [ -n "$with_pki" ] && [ -f "$KUBE_CONFIG" ] || return 0
  mkdir -p "$1/pki/etcd"
  for file in {ca,front-proxy-ca,etcd/ca}.{crt,key} sa.{key,pub}; do cp -p "$PKI/$file" "$1/pki/$file"; done
  ! ca_was_rotated || cp -p "$(ca_identity)" "$1/pki/etcd/"
}

# backup_is_complete DIRECTORY: succeeds if the archive and its key can rebuild the cluster without the Pulumi state.
backup_is_complete() {
  local key
  cmp -s "$BACKUP_SETTINGS/recipients" "$1/recovery/settings/recipients" || return 1
  [ ! -f "$1/pki/ca.key" ] || return 0
  cmp -s "$BACKUP_SETTINGS/recipients" "$1/recovery/keys/recipients" || return 1
  # This file is empty if no control-plane node could encrypt its keys.
  [ ! -f "$1/recovery/keys/nodes.age" ] || grep -q . "$1/recovery/keys/nodes.age" || return 1
  for key in $(backup_value encryptionKeys <"$1/about" | tr , ' '); do
    grep -qxF -- "$key" "$1/recovery/keys/names" || return 1
  done
}

# backup_pack DIRECTORY: writes the archive to DIRECTORY.part.
backup_pack() {
  local encrypt=(cat)
  [ ! -f "$BACKUP_SETTINGS/recipients" ] || encrypt=(age --recipients-file "$BACKUP_SETTINGS/recipients")
  (umask 077 && tar -C "$1" --owner=0 --group=0 --exclude=./log -c . | gzip -1 | "${encrypt[@]}" >"$1.part") &&
    sync "$1.part"
}
