#!/usr/bin/env bash
# Downloads and verifies the signing keys of package repositories. Sourced, never run. Use it through
# software/packages.sh.
# lint: external KUBERNETES_KEY_URL  # software/sources.env
load shell/host/packages

# The number of newer Kubernetes repositories that are searched for a valid key. Nine minor versions take three years,
# and upstream extends the key by about two years at a time.
SOFTWARE_KEYS_NEWER=9

# software_keys_kubernetes_urls REPOSITORY PATH: prints the URLs of the Kubernetes key, one per line, in the order in
# which they are tried. REPOSITORY ends in the minor version, such as v1.37. Upstream's repositories share one key, but
# each gets the extended key only with its next release: https://github.com/kubernetes/release/issues/3818
software_keys_kubernetes_urls() {
  local minor
  [ -z "${KUBERNETES_KEY_URL:-}" ] || echo "$KUBERNETES_KEY_URL"
  for ((minor = ${1##*.}; minor <= ${1##*.} + SOFTWARE_KEYS_NEWER; minor++)); do echo "${1%.*}.$minor/$2"; done
}

# software_keys_fetch NAME URLS FINGERPRINT FILE: verifies the key like software_keys_verify, and installs it as FILE.
software_keys_fetch() {
  software_keys_verify "$@"
  write_if_changed "$WORK/key.asc" "$4" || true
}

# software_keys_verify NAME URLS FINGERPRINT FILE: downloads and verifies the key, and leaves it in $WORK/key.asc. URLS
# has one URL per line. The first URL must hold that key and no other. The other URLs are tried only while the key is
# expired. FILE is the installed copy, which is not changed.
software_keys_verify() {
  local found urls
  mapfile -t urls <<<"$2"
  proxied curl -fsSL --retry 3 --max-time 60 -o "$WORK/key" "${urls[0]}" 2>"$WORK/curl" ||
    fail "cannot download the signing key of $1 from ${urls[0]}: $(tail -n 1 "$WORK/curl")" "" \
      "check that $(hostname) can reach this URL; if it needs a proxy, set install.proxy"
  found=$(software_keys_fingerprint "$WORK/key")
  [ "$found" = "$3" ] ||
    fail "the signing key of $1 at ${urls[0]} has an unexpected fingerprint: ${found:-no key found}; \
nothing was installed" "$3" \
      "verify who owns this key; if the repository has changed its key, set the new fingerprint in the configuration"
  [ ! -f "$4" ] || software_keys_gpg --import "$4" || true
  software_keys_merge "$1" "$3"
  software_keys_extend "$1" "$3" "${urls[@]:1}"
  software_keys_check_expiry "$1" "${urls[@]}"
}

# software_keys_merge NAME FINGERPRINT: imports the download $WORK/key, and exports the key to $WORK/key.asc. gpg merges
# all imported copies of a key, and keeps the latest expiry date.
software_keys_merge() {
  software_keys_gpg --import "$WORK/key" || true
  # Export only the pinned key. The download may contain other data that gpg ignores but apt would accept.
  software_keys_gpg --armor --export "$2" >"$WORK/key.asc" || true
  [ -s "$WORK/key.asc" ] || fail "gpg on $(hostname) cannot import the signing key of $1: $(tail -n 1 "$WORK/gpg")"
}

# software_keys_extend NAME FINGERPRINT URL…: merges the copy at each URL until the key is valid. A failed download is
# skipped, because a repository may not exist yet, and a mirror may have only some versions.
software_keys_extend() {
  local url
  for url in "${@:3}"; do
    [ -n "$(software_keys_expired "$WORK/key.asc")" ] || return 0
    proxied curl -fsL --retry 3 --retry-max-time 20 --max-time 20 -o "$WORK/key" "$url" || continue
    software_keys_merge "$1" "$2"
  done
}

# software_keys_check_expiry NAME URL…: checks whether the key in $WORK/key.asc has expired. With apt, an expired key is
# an error. With dnf it is only a warning, because some versions of rpm accept expired keys.
software_keys_check_expiry() {
  local date found fix setting=install.keyUrl searched=""
  date=$(software_keys_expired "$WORK/key.asc")
  [ -n "$date" ] || return 0
  [[ $1 != Docker* ]] || setting=install.containerdKeyUrl
  [ $# = 2 ] || searched=", because no repository from $3 to ${*: -1} has such a copy"
  found="the signing key of $1 at $2 expired on $date"
  fix="set $setting to the URL of a copy with a later expiry date$searched"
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
