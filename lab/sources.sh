# shellcheck shell=bash
# The two sources of binaries: upstream downloads, verified with upstream's checksums, and Go modules. Sourced.

declare -A SILENT=()

# reachable URL: succeeds if the URL can be downloaded. A host that does not respond is tried only once per run.
reachable() {
  local origin status=0
  origin=$(grep -oE '^https?://[^/]+' <<<"$1")
  [[ -z ${SILENT[$origin]:-} ]] || return 1
  curl -fsSIL -o /dev/null --connect-timeout 3 --max-time 10 "$1" 2>>"$LOG" || status=$?
  # curl's exit status 22 is an HTTP error, which means that the host did respond.
  ((status == 0 || status == 22)) || SILENT[$origin]=yes
  ((status == 0))
}

# registry HOST: succeeds if HOST is a reachable image registry. A registry that requires authentication returns 401.
registry() {
  local limits=(--connect-timeout 3 --max-time 10)
  [[ $(curl -sSL -o /dev/null -w '%{http_code}' "${limits[@]}" "https://$1/v2/" 2>>"$LOG") == @(200|401) ]]
}

# download DIR URL CHECKSUM_URL: downloads URL into DIR. Returns 1 if the download fails, and exits if the checksum does
# not match.
download() {
  local dir=$1 url=$2 file=${2##*/} sums
  reachable "$url" || return 1
  say "downloading $url"
  if ! curl -fsSL --retry 2 --connect-timeout 10 --max-time 900 -o "$dir/$file" "$url" 2>>"$LOG" ||
    ! sums=$(curl -fsSL --retry 2 --connect-timeout 10 --max-time 60 "$3" 2>>"$LOG"); then
    say "cannot download $file or its checksum; see the end of $LOG"
    rm -f "$dir/$file"
    return 1
  fi
  checksum_verify "$dir/$file" "$3" "$sums"
}

# checksum_verify FILE CHECKSUM_URL SUMS: exits unless SUMS has the checksum of FILE. SUMS is only the checksum, or the
# output of sha256sum or shasum. Pulumi's tls provider publishes only SHA-1 sums, under names that start with "./".
checksum_verify() {
  local file=${1##*/} expected actual bits
  expected=$(awk -v file="$file" '{ name = $2; sub(/^[*]?([.]\/)?/, "", name) }
    $1 ~ /^[0-9a-f]+$/ && (NF == 1 || name == file) { print $1; exit }' <<<"$3")
  case ${#expected} in
    40) bits=1 ;;
    64) bits=256 ;;
    *) die "$2 lists no SHA-256 or SHA-1 checksum for $file; the file was not used" ;;
  esac
  actual=$("sha${bits}sum" <"$1" | cut -d' ' -f1)
  [[ $actual == "$expected" ]] ||
    die "checksum mismatch: the SHA-$bits of $file is $actual, but $2 lists $expected; the file was not used"
}

# unpack DIR URL CHECKSUM_URL MEMBER...: downloads a tar archive and moves the named members into DIR. Handles errors
# like `download`.
unpack() {
  local dir=$1 work member
  work=$(mktemp -d "$CACHE/tmp/XXXXXX") || return
  download "$work" "$2" "$3" || return
  logged tar -C "$work" --no-same-owner -xf "$work/${2##*/}"
  for member in "${@:4}"; do
    mv "$work/$member" "$dir/" || die "$2 does not contain $member"
  done
}

# plain_go ARGUMENT...: runs go without the user's own settings (vendor directory, workspace, pinned toolchain). It also
# skips debug information, which the linker would drop, and collects garbage less often. Together these two settings
# save a seventh of the build time.
plain_go() {
  env GOFLAGS=-gcflags=all=-dwarf=false GOGC=300 GOWORK=off GOTOOLCHAIN=auto CGO_ENABLED=0 go "$@"
}

# go_compile ARGUMENT...: plain_go for a build. Only one runs at a time, because each uses all CPUs and much memory.
go_compile() {
  {
    flock 8
    logged plain_go "$@"
  } 8>"$CACHE/compile.lock"
}

# go_module_file MODULE VERSION: prints the path of the module's go.mod.
go_module_file() {
  (cd / && plain_go list -m -f '{{.GoMod}}' "$1@$2" 2>>"$LOG") || die "cannot download the Go module $1 $2; see $LOG"
}

# go_toolchain GO_MOD: prints the oldest toolchain that can build the module, and that knows the `tool` directive. The
# version has three parts, because Go 1.21 and 1.22 download a toolchain with exactly this name.
go_toolchain() {
  { echo 1.24.0 && sed -nE 's/^go ([0-9]+\.[0-9]+)$/\1.0/p; s/^go //p' "$1"; } | sort -V | tail -n 1
}

# go_build DIR MODULE VERSION NAME=PACKAGE...: builds static binaries into DIR. Optional variables: GO_LDFLAGS,
# GO_REPLACE (lines for go.mod), GO_MAIN (a source file that becomes the package ".") and GO_TEST (a package whose test
# binary is also built). The build uses a temporary module that requires only MODULE, so Go selects exactly the
# dependency versions of that release.
go_build() {
  local dir=$1 work module_file target package names=("${@:4}") packages=("${@:4}")
  names=("${names[@]%%=*}") packages=("${packages[@]#*=}")
  go_suits ||
    die "Go is ${GO_FOUND:-not installed}, but the lab must build binaries that it cannot download:" \
      "install Go $GO_MINIMUM or later (go.dev/dl)"
  module_file=$(go_module_file "$2" "$3")
  work=$(mktemp -d "$CACHE/tmp/XXXXXX")
  {
    printf 'module build\n\ngo %s\n\nrequire %s %s\n' "$(go_toolchain "$module_file")" "$2" "$3"
    [[ -n ${GO_MAIN:-} ]] || printf 'tool %s\n' "${packages[@]}"
    printf '%s\n' "${GO_REPLACE:-}"
  } >"$work/go.mod"
  [[ -z ${GO_MAIN:-} ]] || cp "$GO_MAIN" "$work"
  # Download the dependencies while another build compiles. `go mod tidy` would also need those of their tests.
  logged plain_go -C "$work" list -mod=mod -deps -f '{{""}}' "${packages[@]}"
  # Build all packages in one call, so that Go links one binary while it compiles the next.
  go_compile -C "$work" build -trimpath -ldflags "-s -w ${GO_LDFLAGS:-}" -o "$work/out/" "${packages[@]}"
  for target in "${@:4}"; do
    # Go names a binary after the last part of its package that is not a major version.
    package=$(plain_go -C "$work" list "${target#*=}" | sed -E 's#/v[0-9]+$##')
    mv "$work/out/${package##*/}" "$dir/${target%%=*}"
  done
  [[ -z ${GO_TEST:-} ]] ||
    go_compile -C "$work" test -c -mod=mod -vet=off -trimpath -ldflags "-s -w ${GO_LDFLAGS:-}" -o "$dir/" "$GO_TEST"
  printf '%s\n' "${names[@]}" >>"$dir/.built"
  say "built ${names[*]} after $SECONDS s"
}

# go_source MODULE VERSION: prints the path of a temporary copy of the module's source, which the caller may edit.
go_source() {
  local copy
  copy=$(mktemp -d "$CACHE/tmp/XXXXXX")
  logged plain_go -C "$copy" mod download "$1@$2"
  cp -r --no-preserve=mode "$(plain_go -C "$copy" list -m -f '{{.Dir}}' "$1@$2")/." "$copy"
  echo "$copy"
}

# built_here DIR...: prints one line for each binary in these directories that go_build built.
built_here() {
  local dir
  for dir; do
    [[ ! -f $dir/.built ]] || sed 's/$/: built from Go modules/' "$dir/.built"
  done
}
