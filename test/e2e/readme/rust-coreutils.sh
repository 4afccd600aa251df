#!/usr/bin/env bash
# Prints the path of the Rust coreutils in the version of Ubuntu 26.04. The first run builds them from their crate.
set -euo pipefail
# shellcheck source=../../../lab/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../../lab/lib.sh"

VERSION=0.8.0

build() {
  command -v cargo >/dev/null || die "cargo is not installed; this suite needs Rust 1.88 or later"
  say "building the Rust coreutils $VERSION (5 min)"
  logged env CARGO_PROFILE_RELEASE_{LTO=off,OPT_LEVEL=1,CODEGEN_UNITS=16} \
    cargo install "coreutils@$VERSION" --locked --features unix --root "$1"
}

main() {
  local dir=$CACHE/bin/rust-coreutils-$VERSION
  make_aside "$dir" build
  echo "$dir/bin/coreutils"
}

main "$@"
