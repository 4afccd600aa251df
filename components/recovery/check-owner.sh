#!/usr/bin/env bash
# Does nothing, because the wrapper of every step refuses a machine that was taken over (remote/render.ts).
set -euo pipefail

main() { :; }

main "$@" </dev/null
