#!/usr/bin/env bash
# Prints the path of the Versity S3 Gateway, a real S3 server for tests. The first run builds it from its Go module.
set -euo pipefail
# shellcheck source=../../../lab/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../../lab/lib.sh"
# shellcheck source=../../../lab/sources.sh
source "$LAB/sources.sh"

VERSION=1.8.0
MODULE=github.com/versity/versitygw

build() {
  say "building the S3 server $VERSION from its Go module (1 to 2 min)"
  go_build "$1" $MODULE "v$VERSION" versitygw=$MODULE/cmd/versitygw
}

main() {
  local dir=$CACHE/bin/versitygw-$VERSION
  make_aside "$dir" build
  echo "$dir/versitygw"
}

main "$@"
