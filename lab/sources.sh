# shellcheck shell=bash
# The two places that binaries come from: the vendor's download, held against the vendor's checksum, or Go modules.
# Sourced.

declare -A SILENT=()

# reachable URL: whether it can be had. A host that does not answer at all is asked once a run.
reachable() {
  local origin status=0
  origin=$(grep -oE '^https?://[^/]+' <<<"$1")
  [[ -z ${SILENT[$origin]:-} ]] || return 1
  curl -fsSIL -o /dev/null --connect-timeout 3 --max-time 10 "$1" 2>>"$LOG" || status=$?
  # 22 is an answer, if not the one that was hoped for.
  ((status == 0 || status == 22)) || SILENT[$origin]=yes
  ((status == 0))
}

# registry HOST: whether a registry of images is there; one that wants to know who asks says 401.
registry() {
  local limits=(--connect-timeout 3 --max-time 10)
  [[ $(curl -sSL -o /dev/null -w '%{http_code}' "${limits[@]}" "https://$1/v2/" 2>>"$LOG") == @(200|401) ]]
}

# download DIR URL CHECKSUM_URL: fetches URL into DIR. Fails where it cannot be had; stops everything where it is not
# what the checksum says. The checksum file is a list in the format of sha256sum, or holds the sum alone.
download() {
  local dir=$1 url=$2 file=${2##*/} sums expected actual
  reachable "$url" || return 1
  say "downloading $url"
  if ! curl -fsSL --retry 2 --connect-timeout 10 --max-time 900 -o "$dir/$file" "$url" 2>>"$LOG" ||
    ! sums=$(curl -fsSL --retry 2 --connect-timeout 10 --max-time 60 "$3" 2>>"$LOG"); then
    say "this, or its checksum, could not be downloaded (the end of $LOG says why)"
    rm -f "$dir/$file"
    return 1
  fi
  expected=$(awk -v file="$file" 'NF == 1 || $2 == file || $2 == "*" file { print $1; exit }' <<<"$sums")
  actual=$(sha256sum "$dir/$file" | cut -d' ' -f1)
  [[ $actual == "$expected" ]] ||
    die "$file: its sha256 is $actual, $3 says '${expected:-nothing about it}'; nothing of it was used"
}

# unpack DIR URL CHECKSUM_URL MEMBER...: downloads a tar archive and moves the named members into DIR. Fails as download
# does.
unpack() {
  local dir=$1 work member
  work=$(mktemp -d "$CACHE/tmp/XXXXXX") || return
  download "$work" "$2" "$3" || return
  logged tar -C "$work" -xf "$work/${2##*/}"
  for member in "${@:4}"; do
    mv "$work/$member" "$dir/" || die "$2 does not hold $member"
  done
}

# plain_go ARGUMENT...: go without the settings of the caller's own projects (a vendor directory, a workspace, a fixed
# toolchain). The compiler writes nothing for debuggers, which the linker would drop, and tidies its memory less often:
# together a seventh of a build's time.
plain_go() {
  env GOFLAGS=-gcflags=all=-dwarf=false GOGC=300 GOWORK=off GOTOOLCHAIN=auto CGO_ENABLED="${GO_CGO:-0}" go "$@"
}

# go_compile ARGUMENT...: plain_go for a build. Only one runs at a time, because each uses all CPUs and much memory.
go_compile() {
  {
    flock 8
    logged plain_go "$@"
  } 8>"$CACHE/compile.lock"
}

# go_build DIR MODULE VERSION NAME=PACKAGE...: static binaries into DIR. Optional: GO_LDFLAGS, GO_CGO=1, GO_REPLACE
# (lines of go.mod) and GO_MAIN (a source file, which is the package "."). The build has a module of its own that
# requires this module alone: version selection then gives the dependencies of its release and no newer ones.
go_build() {
  local dir=$1 work target package names=("${@:4}") packages=("${@:4}")
  names=("${names[@]%%=*}") packages=("${packages[@]#*=}")
  go_suits ||
    die "Go is ${GO_FOUND:-not installed}, and builds what cannot be downloaded here:" \
      "install Go $GO_MINIMUM or later (go.dev/dl)"
  work=$(mktemp -d "$CACHE/tmp/XXXXXX")
  {
    # With its patch: Go 1.21 and 1.22 look for a toolchain of just this name.
    printf 'module build\n\ngo 1.24.0\n\nrequire %s %s\n' "$2" "$3"
    [[ -n ${GO_MAIN:-} ]] || printf 'tool %s\n' "${packages[@]}"
    printf '%s\n' "${GO_REPLACE:-}"
  } >"$work/go.mod"
  [[ -z ${GO_MAIN:-} ]] || cp "$GO_MAIN" "$work"
  logged plain_go -C "$work" mod tidy
  # All in one call, so that one binary is linked while the next is compiled.
  go_compile -C "$work" build -trimpath -ldflags "-s -w ${GO_LDFLAGS:-}" -o "$work/out/" "${packages[@]}"
  for target in "${@:4}"; do
    # Go names a binary after the last part of its package that is not a major version.
    package=$(plain_go -C "$work" list "${target#*=}" | sed -E 's#/v[0-9]+$##')
    mv "$work/out/${package##*/}" "$dir/${target%%=*}"
  done
  printf '%s\n' "${names[@]}" >>"$dir/.built"
  say "built ${names[*]} after $SECONDS s"
}

# built_here DIR...: one line for each binary in these folders that go_build made.
built_here() {
  local dir
  for dir; do
    [[ ! -f $dir/.built ]] || sed 's/$/: built from Go modules/' "$dir/.built"
  done
}
