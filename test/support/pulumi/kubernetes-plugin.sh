#!/usr/bin/env bash
# Prints the directory of Pulumi's Kubernetes provider. The first run builds it from its Go module, as upstream does. If
# the directory is in PATH, Pulumi uses this provider whatever version a program requests.
set -euo pipefail
# shellcheck source=../../../lab/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../../lab/lib.sh"
# shellcheck source=../../../lab/sources.sh
source "$LAB/sources.sh"

MODULE=github.com/pulumi/pulumi-kubernetes
COMMIT=v4.0.0-20260115033456-f47bc2d6f199 # the day before 4.25.0; no release is available as a Go module
RELEASE=4.25.0
SDK=v4.22.2 # later SDK versions need newer Pulumi modules, with which the provider does not compile

build() {
  local source=$CACHE/tmp/pulumi-kubernetes folder=cmd/pulumi-resource-kubernetes
  say "building Pulumi's provider for Kubernetes from its Go module (20 min on two cores)"
  logged plain_go mod download "$MODULE/provider/v4@$COMMIT"
  cp -r "$(plain_go env GOMODCACHE)/$MODULE/provider/v4@$COMMIT" "$source"
  chmod -R u+w "$source"
  # The provider's go.mod expects the SDK in a sibling directory, which the downloaded module does not include.
  logged plain_go -C "$source" mod edit -replace "$MODULE/sdk/v4=$MODULE/sdk/v4@$SDK"
  logged plain_go -C "$source" mod tidy
  VERSION=$RELEASE logged plain_go -C "$source/$folder" generate
  logged plain_go -C "$source" build -trimpath \
    -ldflags "-s -w -X $MODULE/provider/v4/pkg/version.Version=$RELEASE" -o "$1/" "./$folder"
}

main() {
  local dir=$CACHE/bin/pulumi-kubernetes-$RELEASE
  make_aside "$dir" build
  echo "$dir"
}

main "$@"
