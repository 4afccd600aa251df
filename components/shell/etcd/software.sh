#!/usr/bin/env bash
# Installs etcd and etcdctl on an external etcd machine, for host/install-etcd.sh and rollout/etcd.sh.
# Sourced, never run.
load shell/software/bundle shell/software/files

ETCD_PROGRAMS=(etcd etcdctl)

# etcd_software_from_bundle SOURCE SHA256
etcd_software_from_bundle() {
  local program
  begin "installing etcd from the bundle"
  bundle_name "$1" "$2"
  bundle_use
  for program in "${ETCD_PROGRAMS[@]}"; do
    bundle_install "bin/$program" "/usr/local/bin/$program"
  done
  bundle_renew_etcdutl
}

# etcd_software_from_archive SOURCE SHA256
etcd_software_from_archive() {
  local archive=$1 marker=$STATE/etcd-archive found program
  if [ "$(cat "$marker" 2>/dev/null)" = "$2" ] && command -v "${ETCD_PROGRAMS[@]}" >/dev/null; then
    say "etcd from $1 is already installed"
    return
  fi
  begin "installing etcd from $1"
  require_programs curl tar
  case $1 in
    http://* | https://*)
      archive=$WORK/archive
      proxied curl -fsSL --retry 3 --max-time 600 -o "$archive" "$1" 2>"$WORK/curl" ||
        fail "cannot download $1: $(tail -n 1 "$WORK/curl")" "" \
          "check that $(hostname) can reach this URL; if it needs a proxy, set install.proxy"
      ;;
    *)
      [ -f "$1" ] || fail "$1 does not exist on $(hostname)" "an etcd release archive" \
        "copy the archive to that path, or set install.etcdArchive to an http(s) URL"
      ;;
  esac
  found=$(bundle_sha256 "$archive")
  [ "$found" = "$2" ] || fail "the archive at $1 has SHA-256 $found; nothing was installed" "$2" \
    "compare both checksums with the SHA256SUMS file of the etcd release"
  for program in "${ETCD_PROGRAMS[@]}"; do
    logged prepare tar -xzf "$archive" -C "$WORK" --no-same-owner --strip-components=1 --wildcards "*/$program" ||
      fail "$1 does not contain $program" "an archive with the layout of an official etcd release"
    software_put "$WORK/$program" "/usr/local/bin/$program" 0755
  done
  # Backups use etcdutl. Official release archives contain it, but it is optional.
  ! tar -xzf "$archive" -C "$WORK" --no-same-owner --strip-components=1 --wildcards "*/etcdutl" 2>/dev/null ||
    software_put "$WORK/etcdutl" /usr/local/bin/etcdutl 0755
  echo "$2" >"$WORK/etcd-archive"
  software_put "$WORK/etcd-archive" "$marker" 0644
}

# etcd_software_install MODE [SOURCE SHA256]: installs the etcd binaries if the install mode MODE is `bundle` or
# `archive`. A running etcd is not restarted.
etcd_software_install() {
  use_work
  case $1 in
    bundle) etcd_software_from_bundle "${2%/}" "$3" ;;
    archive) etcd_software_from_archive "$2" "$3" ;;
  esac
}

# etcd_software_check: prints the installed etcd version. Fails if a binary is missing or etcd is too old.
etcd_software_check() {
  local found
  FIX="install them, or set install.mode: packages and install.etcdArchive to install etcd automatically" \
    require_programs "${ETCD_PROGRAMS[@]}" curl
  # etcd 3.6 renamed some of the flags that the unit uses.
  found=$(etcd --version | awk '/^etcd Version/ { print $3 }')
  [[ $found =~ ^3\.([6-9]|[1-9][0-9]) ]] || fail "etcd on $(hostname) is version $found" "3.6 or later" \
    "install etcd from a bundle, set install.etcdArchive to an etcd release, or copy etcd to /usr/local/bin manually"
  echo "$found"
}
