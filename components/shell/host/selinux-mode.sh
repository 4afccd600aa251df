#!/usr/bin/env bash
# Reads the mode of SELinux. Sourced, never run.

# Succeeds if SELinux is enforcing now, or will be after the next boot. `setenforce 0` lasts only until then.
selinux_enforces() {
  case $(getenforce 2>/dev/null) in
    Enforcing) ;;
    Permissive) grep -qsiE '^SELINUX=\s*enforcing' /etc/selinux/config ;;
    *) return 1 ;;
  esac
}
