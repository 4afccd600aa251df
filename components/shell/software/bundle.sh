#!/usr/bin/env bash
# Installs software from a bundle, which is a directory on the machine or an http(s) URL. The checksum of every file is
# verified. Sourced, never run.
# Input: software/bundle.env (SOURCE, and SHA256, the checksum of the bundle's SHA256SUMS file),
# software/containerd-3.toml and software/units/.
# lint: external SOURCE SHA256
load shell/software/containerd shell/software/files

# The binaries that a node needs.
BUNDLE_PROGRAMS=(kubeadm kubelet kubectl containerd containerd-shim-runc-v2 ctr runc etcdctl)

# A copy of the SHA256SUMS file of the last installed bundle.
BUNDLE_INSTALLED=$STATE/bundle
# The local directory with the bundle's files, and the expected SHA-256 of each file.
BUNDLE_FILES=
declare -gA BUNDLE_SUMS=()

# bundle_name SOURCE SHA256: writes the bundle's location and checksum to bundle.env, for scripts whose input does not
# include that file.
bundle_name() {
  mkdir -p "$INPUT/software"
  printf 'SOURCE=%q SHA256=%q\n' "$1" "$2" >"$INPUT/software/bundle.env"
}

# bundle_use: locates the bundle, and loads and verifies its checksum list. Call it before reading from the bundle.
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
        fail "no bundle found at $BUNDLE on $(hostname)" "a directory with SHA256SUMS, bin, cni and images"
      ln -sfn "$BUNDLE" "$BUNDLE_FILES"
      ;;
  esac
  bundle_download SHA256SUMS
  found=$(bundle_sha256 "$BUNDLE_FILES/SHA256SUMS")
  [ "$found" = "$SHA256" ] ||
    fail "the bundle at $BUNDLE does not match the configured checksum: its SHA256SUMS has SHA-256 $found" "$SHA256"
  while read -r sum file; do BUNDLE_SUMS[$file]=$sum; done <"$BUNDLE_FILES/SHA256SUMS"
}

# bundle_sums FILE…: prints "SUM FILE" for each file. Prefers openssl, which uses the CPU's SHA instructions. Most
# builds of coreutils do not, and take six times as long for the 500 MB of binaries and images.
bundle_sums() {
  if command -v openssl >/dev/null; then openssl dgst -sha256 -r "$@"; else sha256sum "$@"; fi | sed 's/ [ *]/ /'
}

bundle_sha256() {
  bundle_sums "$1" | cut -d' ' -f1
}

# bundle_download FILE: downloads one file if the bundle is at a URL.
bundle_download() {
  [[ $BUNDLE == http://* || $BUNDLE == https://* ]] || return 0
  proxied curl -fsSL --retry 3 --max-time 600 --create-dirs -o "$BUNDLE_FILES/$1" "$BUNDLE/$1" ||
    fail "cannot download $BUNDLE/$1" "" \
      "check that $(hostname) can reach this URL; if it needs a proxy, set install.proxy"
}

# bundle_fetch FILE…: downloads the files if necessary, and verifies their checksums.
bundle_fetch() {
  local file wanted=""
  for file; do
    bundle_download "$file"
    wanted+="${BUNDLE_SUMS[$file]} $BUNDLE_FILES/$file"$'\n'
  done
  [ "$(bundle_sums "${@/#/$BUNDLE_FILES/}")" = "${wanted%$'\n'}" ] || bundle_blame "$@"
}

bundle_has() {
  [ -n "${BUNDLE_SUMS[$1]:-}" ]
}

# bundle_blame FILE…: fails with the name of the first file whose checksum is wrong.
bundle_blame() {
  local file
  for file; do
    [ "$(bundle_sha256 "$BUNDLE_FILES/$file")" = "${BUNDLE_SUMS[$file]}" ] || break
  done
  fail "$file in the bundle does not match its checksum" "the checksum in $BUNDLE/SHA256SUMS" "rebuild the bundle"
}

# bundle_install FILE TARGET…: installs each FILE as its TARGET, unless TARGET already has the right checksum. Accepts
# any number of pairs.
bundle_install() {
  local i files=() targets=()
  bundle_use
  while [ "$#" != 0 ]; do
    bundle_has "$1" || fail "the bundle at $BUNDLE does not contain $1"
    [ -f "$2" ] && [ "$(bundle_sha256 "$2")" = "${BUNDLE_SUMS[$1]}" ] || files+=("$1") targets+=("$2")
    shift 2
  done
  [ "${#files[@]}" != 0 ] || return 0
  bundle_fetch "${files[@]}"
  for i in "${!files[@]}"; do software_put "$BUNDLE_FILES/${files[i]}" "${targets[i]}" 0755; done
}

# bundle_renew_etcdutl: if etcdutl is installed for backups, keeps it at the same version as etcd.
bundle_renew_etcdutl() {
  [ ! -e /usr/local/bin/etcdutl ] || ! bundle_has bin/etcdutl ||
    bundle_install bin/etcdutl /usr/local/bin/etcdutl
}

# bundle_install_node: installs a node's binaries, CNI plugins, systemd units and containerd configuration.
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
  # The CIS benchmark requires mode 0600. systemd logs a harmless warning that this mode does not hide the unit.
  software_put "$units/kubelet.service" $unit/kubelet.service 0600
  software_put "$units/10-kubeadm.conf" $unit/kubelet.service.d/10-kubeadm.conf 0600
  containerd_place "$INPUT/software/containerd-3.toml"
  software_put "$BUNDLE_FILES/SHA256SUMS" "$BUNDLE_INSTALLED" 0644
}

# bundle_is_installed: succeeds if the configured bundle is the bundle that was installed last. Call bundle_use first.
# Compares the whole SHA256SUMS file, because bundle_runtime omits binaries that are not services, such as runc.
bundle_is_installed() {
  cmp -s "$BUNDLE_FILES/SHA256SUMS" "$BUNDLE_INSTALLED"
}

# Prints the checksums and configuration whose change requires a restart of containerd and the kubelet.
bundle_runtime() {
  bundle_use
  grep -E ' bin/(containerd|kubelet)' "$BUNDLE_FILES/SHA256SUMS"
  cat "$INPUT/software/containerd-3.toml" "$INPUT"/software/units/*
  [ ! -f "$INPUT/software/proxy.conf" ] || cat "$INPUT/software/proxy.conf"
}

# A directory with one file per imported image archive. Each file lists the names of the images in that archive.
BUNDLE_IMPORTED=$CONTAINERD_DATA/kubeadm-ha

# bundle_missing_archives: prints "SUM FILE" for each archive with an image that containerd does not have. Call
# bundle_use first. An imported image can disappear if it is not pinned, or if somebody deletes it.
bundle_missing_archives() {
  local file sum there
  there=$([ ! -d "$BUNDLE_IMPORTED" ] || ctr -n k8s.io images list -q)
  while read -r sum file; do
    if [ -f "$BUNDLE_IMPORTED/$sum" ] && ! grep -qvxF "$there" "$BUNDLE_IMPORTED/$sum"; then continue; fi
    echo "$sum $file"
  done < <(awk '$2 ~ /^images\// { print $1, $2 }' "$BUNDLE_FILES/SHA256SUMS")
}

# bundle_images: prints the names of the images that were imported from this bundle. Call bundle_use first.
bundle_images() {
  local file
  for file in "${!BUNDLE_SUMS[@]}"; do
    [[ $file != images/* ]] || cat "$BUNDLE_IMPORTED/${BUNDLE_SUMS[$file]}" 2>/dev/null || true
  done
}

# bundle_import: imports the bundle's missing images into containerd.
bundle_import() {
  local file sum marker missing
  bundle_use
  missing=$(bundle_missing_archives)
  [ -n "$missing" ] || return 0
  while read -r sum file; do
    marker=$BUNDLE_IMPORTED/$sum
    begin "importing ${file#images/}"
    bundle_fetch "$file"
    logged prepare bundle_unpack "$BUNDLE_FILES/$file" || fail "containerd could not import $file from the bundle"
    mkdir -p "${marker%/*}"
    sed -n 's/^unpacking \([^ ]*\) .*/\1/p' "$WORK/unpacked" >"$marker"
    bundle_label_images pinned "$marker"
  done <<<"$missing"
}

# bundle_label_images pinned|"" FILE: pins or releases those images in FILE that containerd has. The kubelet's garbage
# collection skips a pinned image.
bundle_label_images() {
  local image there
  [ -s "$2" ] || return 0
  there=$(ctr -n k8s.io images list -q)
  while read -r image; do
    ctr -n k8s.io images label "$image" "io.cri-containerd.pinned=$1" >/dev/null </dev/null
  done < <(grep -xFf "$2" <<<"$there")
}

# bundle_unpack FILE: imports an archive with --local, which is twice as fast as containerd's default transfer service.
bundle_unpack() {
  ctr -n k8s.io images import --local --all-platforms "$1" | copy_lines "$WORK/unpacked"
}
