#!/usr/bin/env bash
# Prints the directory of Pulumi's Python language host. Tries the installed host, then Pulumi's release, then the older
# conda-forge build. Prints nothing if no host is available.
set -euo pipefail
# shellcheck source=../../../lab/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../../lab/lib.sh"
# shellcheck source=../../../lab/sources.sh
source "$LAB/sources.sh"
# shellcheck source=../../../lab/tools.sh
source "$LAB/tools.sh"

CONDA_FORGE=3.125.0

get() {
  pulumi_download "$1" pulumi-language-python{,-exec} && return
  logged micromamba create --yes --no-deps --prefix "$CACHE/tmp/conda" --channel conda-forge \
    "pulumi-sdk-python=$CONDA_FORGE"
  cp "$CACHE/tmp/conda/bin"/pulumi-language-python{,-exec} "$1"
}

main() {
  local dir=$CACHE/bin/pulumi-python-$PULUMI installed
  python3 -c 'import ensurepip' 2>/dev/null || apt_install python3-venv
  if installed=$(command -v pulumi-language-python); then
    dirname "$installed"
  elif [[ -e $dir ]] || command -v micromamba >/dev/null || reachable "$PULUMI_ARCHIVE"; then
    make_aside "$dir" get
    echo "$dir"
  fi
}

main "$@"
