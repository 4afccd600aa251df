#!/usr/bin/env bash
# Takes a backup of this machine's member of etcd, with what a restore needs besides. Sourced, never run.
#
# It is one file, NAME-TIME-rREVISION.tar.gz, or .tar.gz.age where it is encrypted. In it:
#   about          what it is of, as lines KEY=VALUE (backup_about)
#   snapshot.db    etcd's own snapshot, checked
#   kubeadm.yaml   the cluster's configuration as kubeadm has it, where this is a control plane and the API answers
#   pki/           what control planes share, where this is one and they alone have the keys of the CAs
load shell/etcd/client shell/kube/api shell/backup/retention

# The archive format, recorded as `format` in `about`. Increase it when an earlier release would restore a new archive
# incorrectly. Every earlier format must stay restorable (docs/package.md).
BACKUP_FORMAT=1

# backup_save: saves, copies, and lets go of old ones. Fails with what went wrong, having noted what was saved.
backup_save() {
  local work=$DIRECTORY/.new about file began
  began=$(date -u +%Y%m%dT%H%M%SZ)
  (umask 077 && mkdir -p "$DIRECTORY")
  backup_clear
  # Where fewer are to be kept by now, that makes room; none goes for its age before there is another one.
  KEEP_DAYS=36500 backup_keep_here
  backup_refuse_full
  (umask 077 && mkdir "$work")
  begin "saving etcd of $NAME"
  etcd_ctl --command-timeout=30m snapshot save "$work/snapshot.db" >"$work/log" 2>&1 ||
    fail "etcd on $NAME gives no snapshot: $(tail -n 1 "$work/log" | cut -c1-300)" "a member that answers" \
      "see that its etcd is healthy"
  about=$(backup_check "$work/snapshot.db")
  backup_about "$about" >"$work/about"
  backup_add_configuration "$work"
  file=$DIRECTORY/$NAME-$began-r$(backup_value revision <<<"$about").tar.gz
  [ ! -f "$BACKUP_SETTINGS/recipients" ] || file+=.age
  (umask 077 && backup_pack "$work" >"$work.part")
  sync "$work.part"
  mv "$work.part" "$file"
  rm -rf "$work"
  backup_note_saved "$file"
  say "saved $file"
  backup_keep_here
  backup_copy "$file"
}

# What a backup that failed has left: the snapshot in plain, and keys beside it, which take room as well.
backup_clear() {
  rm -rf "$DIRECTORY"/.new{,.part}
}

# What the member here says of itself.
backup_query() {
  etcd_ctl endpoint status --write-out=json >"$DIRECTORY/.etcd"
}

# A backup is not worth a disk that etcd cannot write to any more: a tenth stays free, below which the kubelet evicts
# pods. Until it is packed, the database is there twice.
backup_refuse_full() {
  local size total free
  attempt poll "${PATIENCE:-5}" "etcd on $NAME" backup_query
  # shellcheck disable=SC2154  # of load.sh
  [ "$attempted" = 0 ] || fail "etcd on $NAME does not answer" "a member that does" "see that its etcd is healthy"
  size=$(grep -oE '"dbSize":[0-9]+' "$DIRECTORY/.etcd" | head -n 1)
  read -r total free < <(df --block-size=1 --output=size,avail "$DIRECTORY" | tail -n 1)
  [ $((free - 2 * ${size#*:})) -ge $((total / 10)) ] ||
    fail "$DIRECTORY on $NAME has $((free >> 20)) MiB free of $((total >> 20)), and the database has \
$((${size#*:} >> 20))" "room for it twice, and a tenth free after that" \
      "make room, keep fewer (backup.keep), or name another directory (backup.directory)"
}

# backup_check FILE: prints what etcd says of it, as lines KEY=VALUE; fails where it is not whole. Its last 32 bytes
# are the SHA-256 of what comes before them.
backup_check() {
  local size status key expected found
  size=$(stat -c %s "$1")
  expected=$(tail -c 32 "$1" | od -An -v -tx1 | tr -d ' \n')
  found=$(head -c -32 "$1" | sha256sum | cut -d' ' -f1)
  [ "$((size % 512)) $found" = "32 $expected" ] ||
    fail "the snapshot is damaged: its SHA-256 is ${found:0:16}…" "${expected:0:16}…" "take another one"
  command -v etcdutl >/dev/null || {
    say "note: it is checked by its checksum alone, for there is no etcdutl on $(hostname)"
    echo "revision=$(grep -oE '"revision":[0-9]+' "$DIRECTORY/.etcd" | head -n 1 | cut -d: -f2)"
    return
  }
  status=$(etcdutl snapshot status "$1" --write-out=json 2>&1) ||
    fail "the snapshot is damaged: $(tail -n 1 <<<"$status" | cut -c1-300)" "one that etcdutl reads" "take another one"
  for key in hash revision totalKey totalSize version; do
    echo "$key=$(grep -oE "\"$key\":\"?[^,\"}]*" <<<"$status" | sed 's/^[^:]*:"\{0,1\}//')"
  done
}

# backup_about LINES: those, and whose etcd it is. A restore goes by them.
backup_about() {
  echo "format=$BACKUP_FORMAT"
  echo "$1"
  echo "machine=$NAME"
  echo "time=$(date -u +%FT%TZ)"
  echo "ca=$(sha256sum <"$ETCD_PKI/ca.crt" | cut -d' ' -f1)"
  echo "etcd=$(grep -oE '"version":"[^"]*' "$DIRECTORY/.etcd" | head -n 1 | cut -d'"' -f4)"
  echo "kubernetes=$(etcd_kubernetes)"
  # Without them Secrets cannot be read.
  echo "encryptionKeys=$(etcd_encryption_keys etcd_ctl | paste -sd,)"
}

backup_add_configuration() {
  local file
  [ -f "$KUBE_CONFIG" ] || return 0
  # No restore needs it, and it may be the API's being away that a backup is wanted for.
  kube -n kube-system get configmap kubeadm-config -o 'jsonpath={.data.ClusterConfiguration}' >"$1/kubeadm.yaml" ||
    { say "note: without kubeadm's configuration, for the API does not answer on $NAME" && rm -f "$1/kubeadm.yaml"; }
  [ -z "$WITH_PKI" ] || for file in {ca,front-proxy-ca,etcd/ca}.{crt,key} sa.{key,pub}; do
    mkdir -p "$1/pki/etcd"
    cp -p "$PKI/$file" "$1/pki/$file"
  done
}

# backup_pack DIRECTORY: to standard output.
backup_pack() {
  rm -f "$1/log"
  if [ -f "$BACKUP_SETTINGS/recipients" ]; then
    tar -C "$1" --owner=0 --group=0 -c . | gzip -1 | age --recipients-file "$BACKUP_SETTINGS/recipients"
  else
    tar -C "$1" --owner=0 --group=0 -c . | gzip -1
  fi
}
