#!/usr/bin/env bash
# Makes comparisons of CA certificates ignore Windows line endings. Sourced, never run.
# Machines and backups identify a cluster by the checksum of a CA file, so an installed file must never be converted.
# Loading this library therefore replaces each CA in the input with the installed file of the same certificate.

# ca_use_installed INPUT_FILE INSTALLED_FILE
ca_use_installed() {
  local given installed
  [ -f "$1" ] && [ -r "$2" ] || return 0
  given=$(<"$1") installed=$(<"$2")
  [ "$given" = "$installed" ] || [ "${given//$'\r'/}" != "${installed//$'\r'/}" ] || cat "$2" >"$1"
}

# ca_has_checksum FILE SHA256: succeeds if FILE has the checksum with LF, with CRLF, or with CRLF except on its last
# line. Versions up to 0.2 wrote that last form.
# shellcheck disable=SC2016  # sed scripts
ca_has_checksum() {
  local convert
  for convert in '' 's/\r$//' 's/\r*$/\r/' 's/\r$//; $!s/$/\r/'; do
    [ "$(sed "$convert" "$1" | sha256sum)" != "$2  -" ] || return 0
  done
  return 1
}

ca_use_installed "$INPUT/pki/ca.crt" "$PKI/ca.crt"
ca_use_installed "$INPUT/pki/front-proxy-ca.crt" "$PKI/front-proxy-ca.crt"
ca_use_installed "$INPUT/pki/etcd/ca.crt" "$PKI/etcd/ca.crt"
# On an external etcd machine, the input's pki/ca.crt is the etcd CA.
[ -e "$PKI/ca.crt" ] || ca_use_installed "$INPUT/pki/ca.crt" "$PKI/etcd/ca.crt"
