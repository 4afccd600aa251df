#!/usr/bin/env bash
# Identifies the keys that encrypt a backup's Secrets by fingerprint, because two keys can have the same name. Sourced,
# never run.
load shell/backup/retention

BACKUP_OWN_KEYS=${PKI%/*}/security/encryption.yaml
# The machines of an external etcd have no keys. recovery/store.sh gives them the output of backup_fingerprints.
BACKUP_STORED_FINGERPRINTS=$STATE/recovery/keys/fingerprints

# backup_fingerprints FILE: prints NAME:FINGERPRINT for each key in an EncryptionConfiguration. `identity` has an empty
# fingerprint. pki/encryption-history.ts computes the same values.
backup_fingerprints() {
  local name secret
  tr -d "\"'" <"$1" | awk '$1 == "-" && $2 == "name:" { name = $3 } $1 == "secret:" { print name, $2 }
    $1 == "-" && $2 == "identity:" { print "identity" }' | while read -r name secret; do
    echo "$name:${secret:+$(printf %s "$secret" | sha256sum | cut -c1-16)}"
  done
}

# Prints the line of `about` that has the fingerprints of the cluster's keys.
backup_about_keys() {
  local found=""
  if [ -f "$BACKUP_OWN_KEYS" ]; then
    found=$(backup_fingerprints "$BACKUP_OWN_KEYS")
  elif [ -f "$BACKUP_STORED_FINGERPRINTS" ]; then
    found=$(cat "$BACKUP_STORED_FINGERPRINTS")
  fi
  echo "encryptionFingerprints=${found//$'\n'/,}"
}

# backup_fingerprint NAME LINES: prints the fingerprint of a key, from the output of backup_fingerprints.
backup_fingerprint() {
  NAME=$1 awk -F: '$1 "" == ENVIRON["NAME"] "" { print $2; exit }' <<<"$2"
}

# backup_check_keys DIRECTORY: fails unless this control-plane node has every key that the Secrets in the unpacked
# backup use.
backup_check_keys() {
  local used own="" saved name names unknown="" former current
  used=$(backup_value encryptionKeys <"$1/about")
  [ ! -f "$BACKUP_OWN_KEYS" ] || own=$(backup_fingerprints "$BACKUP_OWN_KEYS")
  saved=$(backup_value encryptionFingerprints <"$1/about" | tr , '\n')
  # Backups of kubeadm-ha 0.4 and earlier have no fingerprints.
  [ -n "$saved" ] || [ ! -f "$1/encryption.yaml" ] || saved=$(backup_fingerprints "$1/encryption.yaml")
  IFS=, read -ra names <<<"$used"
  for name in "${names[@]}"; do
    [[ $'\n'$own == *$'\n'"$name":* ]] || unknown+=" $name"
  done
  [ -z "$unknown" ] || fail "the backup's Secrets are encrypted with keys that $(hostname) does not have:$unknown" \
    "all of $used" "choose a newer backup; a key that was removed from security.encryption.keys cannot be recovered \
unless you have a copy (docs/security.md#use-a-removed-key-again)"
  for name in "${names[@]}"; do
    [ "$name" != identity ] || continue
    former=$(backup_fingerprint "$name" "$saved") current=$(backup_fingerprint "$name" "$own")
    if [ -z "$former" ]; then
      say "note: the backup has no fingerprint of the encryption key $name, so $(hostname) compared only the name"
    elif [ "$former" != "$current" ]; then
      fail "the backup's Secrets are encrypted with a different key named $name, with the fingerprint ${former:0:16}" \
        "the key $name of $(hostname), with the fingerprint $current" \
        "choose a newer backup, or rebuild the cluster from an encrypted backup (docs/recovery.md); nothing was changed"
    fi
  done
}
