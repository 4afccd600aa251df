#!/usr/bin/env bash
# Decides whether a CA file belongs to this machine's cluster. Sourced, never run.
# Scripts compare the CA in their input with the installed file. The two also differ within one cluster: by Windows line
# endings, and during a rotation. Loading this library therefore replaces each CA in the input with the installed file,
# if they have a certificate in common.

# The input's original files, where they had different certificates than the installed files.
CA_GIVEN=$INPUT/given
# The checksums of all CA files that rotations have installed or replaced on this machine.
CA_HISTORY=$STATE/cas

# ca_blocks FILE: prints each PEM block of FILE on one line.
ca_blocks() {
  awk '{ sub(/\r$/, "") } /^-----BEGIN / { block = ""; next } /^-----END / { print block } { block = block $0 }' "$1"
}

# ca_use_installed NAME INSTALLED_FILE
ca_use_installed() {
  local file=$INPUT/pki/$1 given installed
  [ -f "$file" ] && [ -r "$2" ] || return 0
  given=$(<"$file") installed=$(<"$2")
  [ "$given" != "$installed" ] || return 0
  if [ "${given//$'\r'/}" != "${installed//$'\r'/}" ]; then
    grep -qxFf <(ca_blocks "$file") <(ca_blocks "$2") || return 0
    [ -f "$CA_GIVEN/$1" ] || install -D -m 0600 "$file" "$CA_GIVEN/$1"
  fi
  cat "$2" >"$file"
}

ca_use_all_installed() {
  local name
  for name in ca.crt front-proxy-ca.crt etcd/ca.crt; do ca_use_installed "$name" "$PKI/$name"; done
  # On an external etcd machine, the input's pki/ca.crt is the etcd CA.
  [ -e "$PKI/ca.crt" ] || ca_use_installed ca.crt "$PKI/etcd/ca.crt"
}

# Puts the original files back into the input, for a script that installs them.
ca_use_given() {
  [ ! -d "$CA_GIVEN" ] || cp -r "$CA_GIVEN/." "$INPUT/pki/"
}

# ca_remember OLD NEW: call this before the CA file OLD is replaced with NEW.
ca_remember() {
  sha256sum "$1" "$2" | cut -d' ' -f1 >>"$CA_HISTORY"
  sync "$CA_HISTORY" "$STATE"
}

# ca_has_checksum FILE SHA256: succeeds if FILE has the checksum with LF, with CRLF, or with CRLF except on its last
# line. Versions up to 0.2 wrote that last form. Also succeeds if FILE is the current CA, and SHA256 an earlier one.
# shellcheck disable=SC2016  # sed scripts
ca_has_checksum() {
  local convert installed=$PKI/ca.crt
  for convert in '' 's/\r$//' 's/\r*$/\r/' 's/\r$//; $!s/$/\r/'; do
    [ "$(sed "$convert" "$1" | sha256sum)" != "$2  -" ] || return 0
  done
  [ -f "$installed" ] || installed=$PKI/etcd/ca.crt
  [ ! -f "$installed" ] || cmp -s "$1" "$installed" || return 1
  grep -qsxF -- "$2" "$CA_HISTORY" && grep -qxF "$(sha256sum <"$1" | cut -d' ' -f1)" "$CA_HISTORY"
}

# ca_require_phase INSTALLED NEW: fails unless each file trusts the signer of the other, which is its first entry.
ca_require_phase() {
  { grep -qxF -- "$(ca_blocks "$1" | sed -n 1p)" <(ca_blocks "$2") &&
    grep -qxF -- "$(ca_blocks "$2" | sed -n 1p)" <(ca_blocks "$1"); } ||
    fail "the stack's key sets do not match $1 on $(hostname)" \
      "key sets that include the current signer, and whose first set the machine already trusts" \
      "put the cluster's current keys into authorities and importedKeys (docs/certificates.md); $1 was not changed"
}

ca_is_bundle() {
  [ "$(grep -cs -- '-----BEGIN ' "$PKI/ca.crt")" -gt 1 ] 2>/dev/null
}

# ca_embedded CA_FILE: copies a kubeconfig from standard input, and makes it trust all certificates in CA_FILE.
ca_embedded() {
  sed -E "s|(certificate-authority-data: )[A-Za-z0-9+/=]+|\1$(base64 -w 0 <"$1")|"
}

# ca_embed KUBECONFIG…: kubeadm embeds only the first CA, but during a rotation an API server may use the second.
ca_embed() {
  local file
  ca_is_bundle || return 0
  for file; do
    (umask 077 && ca_embedded "$PKI/ca.crt" <"$file" >"$INPUT/embedded.conf")
    write_if_changed "$INPUT/embedded.conf" "$file" 0600 || true
  done
}

ca_was_rotated() {
  [ -f "$PKI/etcd/identity.pem" ]
}

# Prints the path of the certificate whose checksum identifies the cluster in its backups.
ca_identity() {
  if ca_was_rotated; then echo "$PKI/etcd/identity.pem"; else echo "$PKI/etcd/ca.crt"; fi
}

ca_use_all_installed
