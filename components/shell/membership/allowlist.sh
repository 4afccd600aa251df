#!/usr/bin/env bash
# Which machines are to be in the cluster, and which were: the list that write-allowlist.sh has told it. Sourced,
# never run.
load shell/kube/api

ALLOWLIST_CONFIGMAP=kubeadm-ha-nodes
# What was read of it: one line a machine, its name first; and the names of those that were in an earlier list.
ALLOWLIST=$INPUT/admitted
ALLOWLIST_FORMER=$INPUT/admitted-former

# allowlist_read: fails where the API does not answer; where nobody was admitted yet, both are empty.
allowlist_read() {
  local list
  list=$(kube -n kube-system get configmap "$ALLOWLIST_CONFIGMAP" --ignore-not-found \
    -o 'go-template={{with .data}}{{.nodes}}{{"\n--\n"}}{{with .former}}{{.}}{{end}}{{end}}') || return 1
  sed -n '/^--$/q; /./p' <<<"$list" >"$ALLOWLIST"
  sed -n '1,/^--$/d; /./p' <<<"$list" >"$ALLOWLIST_FORMER"
}

allowlist_names() {
  cut -d' ' -f1 "$ALLOWLIST"
}

# allowlist_has NAME: no pipe, for it would fail where grep has found the name before all of a long list is written.
allowlist_has() {
  grep -qxF -- "$1" < <(allowlist_names)
}

# allowlist_only: of lines on standard input those whose first word is a machine of the list; all where there is none.
allowlist_only() {
  allowlist_read || return 1
  if [ -s "$ALLOWLIST" ]; then awk 'NR == FNR { listed[$1]; next } $1 in listed' "$ALLOWLIST" -; else cat; fi
}

# allowlist_control_planes: as kube_control_planes has them, without those that are to leave. Nobody waits for one of
# these: it may be dead, and who takes it out comes last (reconcile.sh).
allowlist_control_planes() {
  local known
  known=$(kube_control_planes) || return 1
  allowlist_only <<<"$known"
}
