#!/usr/bin/env bash
# Manages the keys that encrypt Secrets in etcd, on a running control-plane node. Sourced, never run.
# Input: security/, and etcd-endpoints if etcd is external.
#
# Key rotation has two rules. Every API server must load a key before any API server encrypts with it. No API server may
# lose a key that any API server encrypts with, or that still encrypts a Secret. To keep these rules, new nodes join
# first, existing nodes are updated next, and all Secrets are rewritten last (rollout.ts). These functions also check
# which file each API server has loaded, and which keys the data in etcd uses. API servers reload a changed file within
# a minute, so no restart is needed.
load shell/kube/node shell/etcd/client shell/etcd/secrets shell/kube/api shell/membership/allowlist

ENCRYPTION_FILE=$NODE_SECURITY/encryption.yaml
# ENCRYPTION_TARGET is the desired EncryptionConfiguration. If it has several keys, ENCRYPTION_BEFORE is the same file
# with the second key first. With that file, an API server can decrypt with the new key but does not encrypt with it
# yet.
ENCRYPTION_TARGET=$INPUT/security/encryption.yaml
ENCRYPTION_BEFORE=$INPUT/security/encryption-before.yaml
ENCRYPTION_IN_USE=$INPUT/keys-in-use
# The output of secrets_list.
ENCRYPTION_SECRETS=$INPUT/secrets

# encryption_keys FILE: prints the key names in order. The first key is the write key, which encrypts new data.
encryption_keys() {
  awk '$1 == "-" && $2 == "name:" { print $3 } $1 == "-" && $2 == "identity:" { print "identity" }' "$1" | tr -d '"'
}

# encryption_without A B: prints the lines of string A that are not in string B.
encryption_without() {
  grep -vxF -f <(echo "$2") <<<"$1" || true
}

# Writes the names of the keys that encrypt the stored Secrets to $ENCRYPTION_IN_USE.
encryption_read_in_use() {
  encryption_read_secrets
  awk '!seen[$1]++ { print $1 }' "$ENCRYPTION_SECRETS" >"$ENCRYPTION_IN_USE"
}

encryption_read_secrets() {
  # `poll` captures standard error, so descriptor 3 passes the progress lines around it.
  CAUSE="cause_in etcd" poll 60 "etcd to return the key names of the stored Secrets" encryption_try_read 3>&2
}

encryption_try_read() {
  secrets_list encryption_etcd >"$ENCRYPTION_SECRETS" 2>&3
}

# Runs etcdctl against the etcd cluster that the API servers use.
encryption_etcd() {
  if [ -n "$NODE_ETCD_DATA" ]; then
    etcd_ctl "$@"
  else
    etcdctl --endpoints="$(cat "$INPUT/etcd-endpoints")" --cacert="$PKI/etcd/ca.crt" \
      --cert="$PKI/apiserver-etcd-client.crt" \
      --key="$PKI/apiserver-etcd-client.key" --dial-timeout=3s "$@"
  fi
}

# encryption_sum FILE: prints the hash that an API server reports after it has loaded FILE.
encryption_sum() {
  sha256sum "$1" | cut -d' ' -f1
}

# encryption_loaded_at ADDRESS: prints the hash of the encryption configuration that this API server has loaded.
encryption_loaded_at() {
  kube --server "https://$(url_host "$1"):6443" --tls-server-name kubernetes get --raw /metrics |
    sed -n 's/^apiserver_encryption_config_controller_last_config_info{.*,hash="sha256:\([0-9a-f]*\)".*/\1/p'
}

# encryption_loaded ADDRESS SUM…: succeeds if the API server at ADDRESS has loaded a file with one of these hashes.
encryption_loaded() {
  local address=$1 now
  shift
  now=$(encryption_loaded_at "$address") || return 1
  case " $* " in
    *" ${now:-none} "*) ;;
    *) echo "the API server at $address has loaded the configuration with hash ${now:0:12}" && return 1 ;;
  esac
}

# encryption_loaded_everywhere SUM…: succeeds if every API server has loaded an encryption configuration with one of
# these hashes. Skips nodes that are being removed.
encryption_loaded_everywhere() {
  local known address
  known=$(allowlist_control_planes) || return 1
  while read -r _ address; do
    encryption_loaded "$address" "$@" </dev/null || return 1
  done <<<"$known"
}

# encryption_secrets FILE: prints the name and the secret of each key.
encryption_secrets() {
  awk '$1 == "-" && $2 == "name:" { name = $3 } $1 == "secret:" { print name, $2 }' "$1" | sort
}

# Fails if a key in the Pulumi state has the name of a key on the node but a different secret. This happens if the state
# is older than the key. Writing that key could overwrite the last copy of the real key, and make Secrets unreadable.
encryption_refuse_others() {
  local others
  others=$(join <(encryption_secrets "$ENCRYPTION_FILE") <(encryption_secrets "$ENCRYPTION_TARGET") |
    awk '$2 != $3 { print $1 }' | paste -sd,)
  [ -z "$others" ] || encryption_refuse "the key $others differs between the Pulumi state and $(hostname)" \
    "the key that encrypts the stored Secrets" \
    "the state is older than this key, so import a newer state with 'pulumi stack import'"
}

encryption_refuse() {
  fail "security.encryption.keys is $(encryption_keys "$ENCRYPTION_TARGET" | paste -sd,), but $1" "$2" \
    "$3; no key was changed"
}

# encryption_begin: writes the first encryption configuration of an adopted cluster, unless the node has keys already.
# Only `identity` (no encryption) is allowed, because the other API servers could not read encrypted Secrets.
encryption_begin() {
  [ ! -f "$ENCRYPTION_FILE" ] || return 0
  [ "$(encryption_keys "$ENCRYPTION_TARGET")" = identity ] ||
    encryption_refuse "this cluster was created without encryption keys" "only identity in the first update" \
      "set 'keys: [identity]'; docs/adopt.md explains how to enable encryption later"
  node_place_security
  write_if_changed "$ENCRYPTION_TARGET" "$ENCRYPTION_FILE" 0600 || true
}

# Writes the encryption configuration of a joining node. The node must encrypt with a key that all other API servers
# have, and must have every key that they encrypt with. To find those keys, reads the key names from the Secrets in
# etcd.
encryption_place() {
  local in_use first file=$ENCRYPTION_TARGET missing
  encryption_read_in_use
  [ -s "$ENCRYPTION_IN_USE" ] || [ ! -f "$ENCRYPTION_BEFORE" ] || encryption_probe
  in_use=$(cat "$ENCRYPTION_IN_USE")
  first=$(encryption_keys "$ENCRYPTION_TARGET" | head -n 1)
  missing=$(encryption_without "$in_use" "$(encryption_keys "$ENCRYPTION_TARGET")")
  [ -z "$missing" ] ||
    encryption_refuse "stored Secrets use the key $(paste -sd, <<<"$missing")" \
      "a list with every key that is in use" \
      "keep the old key at the end of the list, and remove it in a later update"
  if [ -n "$in_use" ] && [ -f "$ENCRYPTION_BEFORE" ] && ! grep -qxF -- "$first" <<<"$in_use"; then
    file=$ENCRYPTION_BEFORE
    first=$(encryption_keys "$file" | head -n 1)
    grep -qxF -- "$first" <<<"$in_use" ||
      encryption_refuse "no stored Secret uses the key $first" \
        "one new key at a time, directly before the key that the Secrets use" \
        "put the new key directly before $(head -n 1 <<<"$in_use")"
  fi
  write_if_changed "$file" "$ENCRYPTION_FILE" 0600 || true
}

# Like encryption_read_in_use, in a cluster without Secrets: a temporary Secret shows a key that all API servers have.
encryption_probe() {
  local name
  name=kubeadm-ha-key-probe-$(hostname | sha256sum | cut -c1-10)
  poll 60 "the API server to store the Secret kube-system/$name" encryption_create_probe "$name"
  encryption_read_in_use
  poll 60 "the Secret kube-system/$name to be deleted" encryption_delete_probe "$name"
}

# A request that timed out may have created the Secret.
encryption_create_probe() {
  encryption_delete_probe "$1" && kube -n kube-system create secret generic "$1"
}

encryption_delete_probe() {
  kube -n kube-system delete secret "$1" --ignore-not-found --wait=false
}

# Succeeds if this node's API server uses $ENCRYPTION_FILE. On an adopted node, it does not until the first change.
encryption_is_read() {
  [ ! -f "$MANIFESTS/kube-apiserver.yaml" ] ||
    grep -qF -- "--encryption-provider-config=$ENCRYPTION_FILE" "$MANIFESTS/kube-apiserver.yaml"
}

# encryption_require_read NODE
encryption_require_read() {
  encryption_is_read ||
    encryption_refuse "the API server on $1 does not read kubeadm-ha's encryption configuration yet" \
      "the keys that the cluster was adopted with, until a different change has been rolled out to this node" \
      "set 'keys: [$(encryption_keys "$ENCRYPTION_FILE" | paste -sd,)]' and roll out a different change first \
(see docs/adopt.md)"
}

# encryption_read_new NODE ADDRESS: the first phase of a key rotation. Adds the new key for decryption only, and waits
# until this node's API server has loaded it.
encryption_read_new() {
  local now wanted first dropped file=$ENCRYPTION_BEFORE
  encryption_refuse_others
  now=$(encryption_keys "$ENCRYPTION_FILE")
  wanted=$(encryption_keys "$ENCRYPTION_TARGET")
  first=${wanted%%$'\n'*}
  dropped=$(encryption_without "$now" "$wanted")
  if [ "${now%%$'\n'*}" = "$first" ]; then
    [ -z "$dropped" ] && [ "$now" != "$wanted" ] || return 0
    # If a rotation is being reverted, other API servers may encrypt with a key that this node lacks.
    file=$ENCRYPTION_TARGET
  fi
  encryption_require_read "$1"
  [ -z "$dropped" ] ||
    encryption_refuse "stored Secrets may still use the key $(paste -sd, <<<"$dropped")" \
      "$first, followed by the existing keys" \
      "put the new key first and keep the existing keys; remove the old keys in a later update"
  [ "$(encryption_keys "$file" | head -n 1)" = "${now%%$'\n'*}" ] ||
    encryption_refuse "the current write key is ${now%%$'\n'*}" "$first, then ${now%%$'\n'*}" \
      "put the new key directly before the current write key"
  write_if_changed "$file" "$ENCRYPTION_FILE" 0600 || true
  begin "waiting for the API server on $1 to load the encryption keys"
  CAUSE="cause_in kube-apiserver" \
    PAUSE=3 poll 200 "the API server on $1 to load the encryption keys" encryption_loaded "$2" \
    "$(encryption_sum "$file")"
}

# Fails if this node's write key is being removed. An API server keeps encrypting with that key until it reloads the
# file, so Secrets can use the key even if none uses it now.
encryption_refuse_write_key() {
  local now wanted writer
  now=$(encryption_keys "$ENCRYPTION_FILE") wanted=$(encryption_keys "$ENCRYPTION_TARGET")
  writer=${now%%$'\n'*}
  grep -qxF -- "$writer" <<<"$wanted" ||
    encryption_refuse "the API server on $(hostname) encrypts with the key $writer" "a list with every write key" \
      "first complete 'pulumi up' with 'keys: [$(printf '%s\n' "${wanted%%$'\n'*}" "$now" | awk '!seen[$0]++' |
        paste -sd, | sed 's/,/, /g')]', and remove $writer in a later update"
}

# The second phase of a key rotation: writes the desired encryption configuration, so that this API server encrypts with
# the new key. First waits until every API server has loaded the new key, and checks that no Secret uses a key that is
# being removed. Each API server may have loaded this node's current file, ENCRYPTION_TARGET or ENCRYPTION_BEFORE.
# None of these files starts with a key that is being removed, so no Secret can get such a key after the check.
encryption_write_first() {
  local now dropped left first file loaded=()
  ! cmp -s "$ENCRYPTION_TARGET" "$ENCRYPTION_FILE" || return 0
  encryption_refuse_others
  encryption_require_read "$(hostname)"
  first=$(encryption_keys "$ENCRYPTION_TARGET" | head -n 1)
  encryption_keys "$ENCRYPTION_FILE" | grep -qxF -- "$first" ||
    encryption_refuse "no API server has loaded $first yet" "$first, followed by the existing keys" \
      "put the new key first and keep the existing keys; remove them in a later update"
  encryption_refuse_write_key
  for file in "$ENCRYPTION_FILE" "$ENCRYPTION_TARGET" "$ENCRYPTION_BEFORE"; do
    [ ! -f "$file" ] || loaded+=("$(encryption_sum "$file")")
  done
  PAUSE=3 poll 200 "every API server to load the key $first" encryption_loaded_everywhere "${loaded[@]}"
  now=$(encryption_keys "$ENCRYPTION_FILE")
  dropped=$(encryption_without "$now" "$(encryption_keys "$ENCRYPTION_TARGET")")
  if [ -n "$dropped" ]; then
    encryption_read_in_use
    left=$(grep -xF -f <(echo "$dropped") "$ENCRYPTION_IN_USE" | paste -sd,) || true
    [ -z "$left" ] ||
      encryption_refuse "stored Secrets still use the key $left" "a list with every key that is in use" \
        "add the key back at the end of the list, then run 'kubeadm-ha repair --rerun secrets --yes'"
  fi
  write_if_changed "$ENCRYPTION_TARGET" "$ENCRYPTION_FILE" 0600 || true
}
