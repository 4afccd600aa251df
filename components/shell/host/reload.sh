#!/usr/bin/env bash
# Records that a service must reload its configuration. If a script is interrupted before the reload, the next run finds
# the record and reloads the service. Sourced, never run.

# reload_marker SERVICE: prints the path of a file that exists while the service has not loaded its changed files.
reload_marker() {
  echo "$STATE/$1.not-loaded"
}

# reload_configure SERVICE SOURCE TARGET [MODE]: writes a configuration file, and marks the service for a reload if the
# content changes.
reload_configure() {
  local service=$1
  shift
  cmp -s "$1" "$2" || { mkdir -p "$STATE" && touch "$(reload_marker "$service")"; }
  write_if_changed "$@" || true
}
