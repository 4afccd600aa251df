#!/usr/bin/env bash
# Installs containerd's config.toml, and makes it import the user's drop-in files. Sourced, never run.
# Input: software/containerd-*.toml.
load shell/software/files

CONTAINERD_CONFIG=/etc/containerd/config.toml
CONTAINERD_IMPORTS=/etc/containerd/conf.d

# containerd_imported: prints the content of the drop-in files.
containerd_imported() {
  cat "$CONTAINERD_IMPORTS"/*.toml 2>/dev/null || true
}

# containerd_configure FILE: installs FILE as config.toml. Whether the drop-in files can be imported depends on their
# content and on the version of containerd, so the import is added here and not by the renderer.
containerd_configure() {
  local wanted=$INPUT/config.toml
  sed "1a imports = ['$CONTAINERD_IMPORTS/*.toml']" "$1" >"$wanted"
  if [ -n "$(containerd_imported)" ] && ! containerd_accepts "$wanted"; then
    warn "containerd on $(hostname) ignores $CONTAINERD_IMPORTS, because a file there is invalid or turns off \
SystemdCgroup for runc (docs/hosts.md#customize-containerd)"
    # Without an imports line, containerd 2.3.9 imports that directory by default.
    sed '1a imports = []' "$1" >"$wanted"
  fi
  ! containerd_is_edited || containerd_save_edited
  software_put "$wanted" "$CONTAINERD_CONFIG" 0644
}

# containerd_accepts FILE: succeeds if the merged configuration is valid and uses the systemd cgroup driver. Before
# containerd 2.1, an imported file replaces all settings of each plugin that it mentions.
containerd_accepts() {
  containerd --config "$1" config dump 2>/dev/null | awk '/^ *\[/ { runc = /runtimes\.runc\.options\]/ }
    runc && /SystemdCgroup = true/ { found = 1 } END { exit !found }'
}

# Succeeds if config.toml has settings that are neither kubeadm-ha's nor the defaults of a package.
containerd_is_edited() {
  local own
  grep -qsE '^[^#]*(runtimes|registry|root|snapshotter)' "$CONTAINERD_CONFIG" || return 1
  for own in "$INPUT"/software/containerd-*.toml; do
    [ "$(containerd_fixed_lines "$own")" != "$(containerd_fixed_lines "$CONTAINERD_CONFIG")" ] || return 1
  done
}

# containerd_fixed_lines FILE: prints the lines that do not depend on the stack configuration.
containerd_fixed_lines() {
  grep -vE "^ *(sandbox(_image)?|restrict_oom_score_adj) = |^imports = \[('$CONTAINERD_IMPORTS/\*\.toml')?\]" "$1"
}

containerd_save_edited() {
  local copy
  copy=$CONTAINERD_CONFIG.edited-$(date -u +%Y%m%dT%H%M%SZ)
  install -m 0600 "$CONTAINERD_CONFIG" "$copy"
  warn "$CONTAINERD_CONFIG on $(hostname) had manual changes and is being replaced. The old file is $copy. \
Move your settings to a file in $CONTAINERD_IMPORTS"
}
