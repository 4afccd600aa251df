#!/usr/bin/env bash
# Deletes the directories that a reset has emptied. Sourced, never run.

# reset_remove_empty DIRECTORY…: deletes each directory, unless it is a mount point or is not empty.
reset_remove_empty() {
  rmdir "$@" 2>/dev/null || true
}
