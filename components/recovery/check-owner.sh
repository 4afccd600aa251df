#!/usr/bin/env bash
# Lets recovery/owner.ts check whether a different stack has taken over this machine, before an update changes anything.
# `main` is empty because the check is in the wrapper that runs every step (remote/render.ts).
set -euo pipefail

main() { :; }

main "$@" </dev/null
