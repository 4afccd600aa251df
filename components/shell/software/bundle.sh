#!/usr/bin/env bash
# Software from a bundle: a directory on the machine or an http(s) address, every file of it checked.
# Sourced, never run.
# Input: software/bundle.env (SOURCE and SHA256, that of the bundle's SHA256SUMS), software/containerd-3.toml and
# software/units/.
load shell/software/containerd

# All that a node needs.
BUNDLE_PROGRAMS=(kubeadm kubelet kubectl containerd containerd-shim-runc-v2 ctr runc etcdctl)

# The list of the one that was installed last.
BUNDLE_INSTALLED=$STATE/bundle
# Where its files are in this step, and the SHA-256 that it says each has.
BUNDLE_FILES=
declare -gA BUNDLE_SUMS=()

# bundle_name SOURCE SHA256: for steps whose input does not say where it is.
bundle_name() {
  mkdir -p "$INPUT/software"
  printf 'SOURCE=%q SHA256=%q\n' "$1" "$2" >"$INPUT/software/bundle.env"
}

# bundle_use: reads where the bundle is, and its list of checksums. Whoever takes something out of it does so first.
bundle_use() {
  local found sum file
  [ -z "$BUNDLE_FILES" ] || return 0
  use_work
  # shellcheck source=/dev/null
  . "$INPUT/software/bundle.env"
  BUNDLE=$SOURCE BUNDLE_FILES=$WORK/bundle
  case $BUNDLE in
    http://* | https://*) mkdir -p "$BUNDLE_FILES" ;;
    *)
      [ -f "$BUNDLE/SHA256SUMS" ] ||
        fail "no bundle at $BUNDLE on $(hostname)" "a directory with SHA256SUMS, bin, cni and images"
      ln -sfn "$BUNDLE" "$BUNDLE_FILES"
      ;;
  esac
  bundle_download SHA256SUMS
  found=$(bundle_sha256 "$BUNDLE_FILES/SHA256SUMS")
  [ "$found" = "$SHA256" ] ||
    fail "the bundle at $BUNDLE is another one: its SHA256SUMS has SHA-256 $found" "$SHA256"
  while read -r sum file; do BUNDLE_SUMS[$file]=$sum; done <"$BUNDLE_FILES/SHA256SUMS"
}

# bundle_sums FILE…: a line "SUM FILE" for each. By openssl where there is one, which has the CPU's own instructions for
# it; coreutils, mostly built without, takes six times as long for half a gigabyte of programs and images.
bundle_sums() {
  if command -v openssl >/dev/null; then openssl dgst -sha256 -r "$@"; else sha256sum "$@"; fi | sed 's/ [ *]/ /'
}

bundle_sha256() {
  bundle_sums "$1" | cut -d' ' -f1
}

# bundle_download FILE: one file of the bundle, if that is elsewhere.
bundle_download() {
  [[ $BUNDLE == http://* || $BUNDLE == https://* ]] || return 0
  proxied curl -fsSL --retry 3 --max-time 600 --create-dirs -o "$BUNDLE_FILES/$1" "$BUNDLE/$1" ||
    fail "could not fetch $BUNDLE/$1" "" "see that $(hostname) reaches it; install.proxy names a proxy"
}

# bundle_fetch FILE…: brings files of the bundle, and checks them.
bundle_fetch() {
  local file wanted=""
  for file; do
    bundle_download "$file"
    wanted+="${BUNDLE_SUMS[$file]} $BUNDLE_FILES/$file"$'\n'
  done
  [ "$(bundle_sums "${@/#/$BUNDLE_FILES/}")" = "${wanted%$'\n'}" ] || bundle_blame "$@"
}

# bundle_has FILE
bundle_has() {
  [ -n "${BUNDLE_SUMS[$1]:-}" ]
}

# bundle_blame FILE…: names the first that is another one than it should be.
bundle_blame() {
  local file
  for file; do
    [ "$(bundle_sha256 "$BUNDLE_FILES/$file")" = "${BUNDLE_SUMS[$file]}" ] || break
  done
  fail "$file of the bundle does not match its checksum" "what $BUNDLE/SHA256SUMS says" "make the bundle again"
}

# bundle_install FILE TARGET…: from the bundle, unless TARGET is this very file already; any number of both.
bundle_install() {
  local i files=() targets=()
  bundle_use
  while [ "$#" != 0 ]; do
    bundle_has "$1" || fail "the bundle at $BUNDLE has no $1"
    [ -f "$2" ] && [ "$(bundle_sha256 "$2")" = "${BUNDLE_SUMS[$1]}" ] || files+=("$1") targets+=("$2")
    shift 2
  done
  [ "${#files[@]}" != 0 ] || return 0
  bundle_fetch "${files[@]}"
  for i in "${!files[@]}"; do software_put "$BUNDLE_FILES/${files[i]}" "${targets[i]}" 0755; done
}

# bundle_renew_etcdutl: where it is, for whoever saves etcd, it is of etcd's version.
bundle_renew_etcdutl() {
  [ ! -e /usr/local/bin/etcdutl ] || ! bundle_has bin/etcdutl ||
    bundle_install bin/etcdutl /usr/local/bin/etcdutl
}

# bundle_install_node: all programs of a node, CNI plugins, units and containerd's configuration.
bundle_install_node() {
  local program file units=$INPUT/software/units unit=/etc/systemd/system all=()
  bundle_use
  for program in "${BUNDLE_PROGRAMS[@]}"; do all+=("bin/$program" "/usr/local/bin/$program"); done
  for file in "${!BUNDLE_SUMS[@]}"; do
    [[ $file != cni/* ]] || all+=("$file" "/opt/cni/bin/${file#cni/}")
  done
  bundle_install "${all[@]}"
  bundle_renew_etcdutl
  software_put "$units/containerd.service" $unit/containerd.service 0644
  # The CIS benchmark asks for the mode; systemd notes that it hides nothing.
  software_put "$units/kubelet.service" $unit/kubelet.service 0600
  software_put "$units/10-kubeadm.conf" $unit/kubelet.service.d/10-kubeadm.conf 0600
  containerd_place "$INPUT/software/containerd-3.toml"
  software_put "$BUNDLE_FILES/SHA256SUMS" "$BUNDLE_INSTALLED" 0644
}

# bundle_is_installed, after bundle_use: whether it is that one. Some of it runs in no service, as runc does.
bundle_is_installed() {
  cmp -s "$BUNDLE_FILES/SHA256SUMS" "$BUNDLE_INSTALLED"
}

# What the services run with.
bundle_runtime() {
  bundle_use
  grep -E ' bin/(containerd|kubelet)' "$BUNDLE_FILES/SHA256SUMS"
  cat "$INPUT/software/containerd-3.toml" "$INPUT"/software/units/*
  [ ! -f "$INPUT/software/proxy.conf" ] || cat "$INPUT/software/proxy.conf"
}

# A file for each archive of images that was imported, with their names.
BUNDLE_IMPORTED=$CONTAINERD_DATA/kubeadm-ha

# bundle_missing_archives, after bundle_use: a line "SUM FILE" for each image archive that containerd lacks images of.
# The kubelet removes unused images when the disk fills.
bundle_missing_archives() {
  local file sum there
  there=$([ ! -d "$BUNDLE_IMPORTED" ] || ctr -n k8s.io images list -q)
  while read -r sum file; do
    if [ -f "$BUNDLE_IMPORTED/$sum" ] && ! grep -qvxF "$there" "$BUNDLE_IMPORTED/$sum"; then continue; fi
    echo "$sum $file"
  done < <(awk '$2 ~ /^images\// { print $1, $2 }' "$BUNDLE_FILES/SHA256SUMS")
}

# bundle_images, after bundle_use: the names of the images that were imported from this bundle.
bundle_images() {
  local file
  for file in "${!BUNDLE_SUMS[@]}"; do
    [[ $file != images/* ]] || cat "$BUNDLE_IMPORTED/${BUNDLE_SUMS[$file]}" 2>/dev/null || true
  done
}

# bundle_import: the bundle's images, unless they are there.
bundle_import() {
  local file sum marker missing
  bundle_use
  missing=$(bundle_missing_archives)
  [ -n "$missing" ] || return 0
  while read -r sum file; do
    marker=$BUNDLE_IMPORTED/$sum
    begin "importing ${file#images/}"
    bundle_fetch "$file"
    logged prepare bundle_unpack "$BUNDLE_FILES/$file" || fail "containerd could not import $file of the bundle"
    mkdir -p "${marker%/*}"
    sed -n 's/^unpacking \([^ ]*\) .*/\1/p' "$WORK/unpacked" >"$marker"
  done <<<"$missing"
}

# bundle_unpack FILE: by ctr itself (--local), in half the time of the transfer service that it asks otherwise.
bundle_unpack() {
  ctr -n k8s.io images import --local --all-platforms "$1" | tee "$WORK/unpacked"
}
