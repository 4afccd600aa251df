#!/usr/bin/env bash
# Protects a systemd service from the OOM killer and from CPU starvation. Sourced, never run.

# The score of the kubelet and of containerd. Every pod has a higher score, and is therefore killed first.
PRIORITY_OOM_SCORE=-999

priority_drop_in() {
  echo "/etc/systemd/system/$1.service.d/kubeadm-ha-priority.conf"
}

# priority_raise SERVICE: needs no restart. The CPU weight applies when the caller reloads systemd.
priority_raise() {
  local file
  printf '%s\n' "[Service]" "OOMScoreAdjust=$PRIORITY_OOM_SCORE" CPUWeight=1000 >"$INPUT/priority.conf"
  write_if_changed "$INPUT/priority.conf" "$(priority_drop_in "$1")" || true
  while read -r file; do
    # The process may have exited, and a container may lack the capability to lower a score.
    echo "$PRIORITY_OOM_SCORE" 2>/dev/null >"${file%/*}/oom_score_adj" || true
  done < <(grep -lsE "/system\.slice/$1\.service$" /proc/[0-9]*/cgroup)
}
