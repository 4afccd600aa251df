#!/usr/bin/env bash
# Downloads and verifies the signing keys of package repositories. Sourced, never run. Use it through
# software/packages.sh.

# software_keys_fetch NAME URL FINGERPRINT FILE: installs the key at URL as FILE, if URL holds that key and no other.
software_keys_fetch() {
  software_keys_verify "$@"
  write_if_changed "$WORK/key.asc" "$4" || true
}

# software_keys_verify NAME URL FINGERPRINT FILE: downloads and verifies the key, and leaves it in $WORK/key.asc. FILE
# is the installed copy, which is not changed.
software_keys_verify() {
  local found
  proxied curl -fsSL --retry 3 --max-time 60 -o "$WORK/key" "$2" 2>"$WORK/curl" ||
    fail "cannot download the signing key of $1 from $2: $(tail -n 1 "$WORK/curl")" "" \
      "check that $(hostname) can reach this URL; if it needs a proxy, set install.proxy"
  found=$(software_keys_fingerprint "$WORK/key")
  [ "$found" = "$3" ] ||
    fail "the signing key of $1 at $2 has an unexpected fingerprint: ${found:-no key found}; nothing was installed" \
      "$3" \
      "verify who owns this key; if the repository has changed its key, set the new fingerprint in the configuration"
  # Import both the installed key and the downloaded key. gpg merges them and keeps the later expiry date, even if the
  # repository serves an outdated copy.
  [ ! -f "$4" ] || software_keys_gpg --import "$4" || true
  software_keys_gpg --import "$WORK/key" || true
  # Export only the key whose fingerprint was checked. The download may contain other data that gpg ignores but apt
  # would accept.
  software_keys_gpg --armor --export "$3" >"$WORK/key.asc" || true
  [ -s "$WORK/key.asc" ] || fail "gpg on $(hostname) cannot import the signing key of $1: $(tail -n 1 "$WORK/gpg")"
  software_keys_check_expiry "$1" "$2" "$WORK/key.asc"
}

# software_keys_check_expiry NAME URL FILE: checks whether the signing key in FILE has expired. With apt, an expired key
# is an error. With dnf it is only a warning, because some versions of rpm accept expired keys.
software_keys_check_expiry() {
  local date found fix setting=install.keyUrl example=", such as Release.key in the newest minor version's repository"
  date=$(software_keys_expired "$3")
  [ -n "$date" ] || return 0
  [[ $1 != Docker* ]] || setting=install.containerdKeyUrl example=""
  found="the signing key of $1 at $2 expired on $date"
  fix="set $setting to the URL of a copy with a later expiry date$example"
  [ "$PACKAGES" != apt ] || fail "$found" "a key that is valid on $(date -u +%F), the date on $(hostname)" "$fix"
  warn "$found. If dnf rejects the packages, $fix."
}

# software_keys_gpg ARG…: runs gpg with a temporary keyring that is removed when the script exits.
software_keys_gpg() {
  GNUPGHOME=$WORK gpg --batch --quiet --no-autostart "$@" 2>"$WORK/gpg"
}

# software_keys_fingerprint FILE: prints the fingerprints of the primary keys in FILE.
software_keys_fingerprint() {
  software_keys_gpg --show-keys --with-colons "$1" |
    awk -F: '$1 == "pub" { primary = 1 } $1 == "fpr" && primary { print $10; primary = 0 }' | xargs || true
}

# software_keys_expired FILE: prints the date on which the key, or its last signing subkey, expired. Prints nothing for
# a key that can sign.
software_keys_expired() {
  local seconds
  seconds=$(software_keys_gpg --show-keys --with-colons "$1" |
    awk -F: '$1 == "pub" { usable = $2 != "e" && $12 ~ /S/ }
      !usable && $2 == "e" && $1 ~ /^[ps]ub$/ && !printed++ { print $7 }') || true
  [ -z "$seconds" ] || date -u -d "@$seconds" +%F
}
