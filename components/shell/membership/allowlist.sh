#!/usr/bin/env bash
# Reads the allowlist: the ConfigMap in which write-allowlist.sh records the machines that belong in the cluster, and
# those that belonged in it earlier. Sourced, never run.
load shell/kube/api

ALLOWLIST_CONFIGMAP=kubeadm-ha-nodes
# Local copies of the ConfigMap's data. The file ALLOWLIST has one line per configured machine, starting with its name.
# The file ALLOWLIST_FORMER has the names of the machines that were removed from the configuration. The file
# ALLOWLIST_REMOVED has "NAME ADDRESS…" for the most recently removed or replaced machines.
ALLOWLIST=$INPUT/admitted
ALLOWLIST_FORMER=$INPUT/admitted-former
ALLOWLIST_REMOVED=$INPUT/admitted-removed

# allowlist_read: copies the allowlist ConfigMap to those files. They are empty if the ConfigMap does not exist yet.
# Fails if the API request fails.
allowlist_read() {
  local list template='{{with .data}}{{.nodes}}{{"\n--\n"}}{{with .former}}{{.}}{{end}}'
  template+='{{"\n==\n"}}{{with .removed}}{{.}}{{end}}{{end}}'
  list=$(kube -n kube-system get configmap "$ALLOWLIST_CONFIGMAP" --ignore-not-found -o "go-template=$template") ||
    return 1
  sed -n '/^--$/q; /./p' <<<"$list" >"$ALLOWLIST"
  sed -n '1,/^--$/d; /^==$/q; /./p' <<<"$list" >"$ALLOWLIST_FORMER"
  sed -n '1,/^==$/d; /./p' <<<"$list" >"$ALLOWLIST_REMOVED"
}

allowlist_names() {
  cut -d' ' -f1 "$ALLOWLIST"
}

# allowlist_has NAME: succeeds if the machine NAME is on the allowlist. Uses no pipe, because a pipe would fail with
# SIGPIPE if grep finds the name early in a long list.
allowlist_has() {
  grep -qxF -- "$1" < <(allowlist_names)
}

# allowlist_only: prints the lines of standard input whose first word is on the allowlist. Prints all lines if the
# allowlist is empty.
allowlist_only() {
  allowlist_read || return 1
  if [ -s "$ALLOWLIST" ]; then awk 'NR == FNR { listed[$1]; next } $1 in listed' "$ALLOWLIST" -; else cat; fi
}

# allowlist_control_planes: prints "NAME ADDRESS" for each control-plane node, except nodes that are being removed. No
# script may wait for such a node, because it may be down, and reconcile.sh removes it only at the end of the update.
allowlist_control_planes() {
  local known
  known=$(kube_control_planes) || return 1
  allowlist_only <<<"$known"
}

# allowlist_others_are_ready NODE: succeeds if the API server is ready on every configured control-plane node except NODE.
allowlist_others_are_ready() {
  local known node address
  known=$(allowlist_control_planes) || return 1
  while read -r node address; do
    [ "$node" = "$1" ] || kube_ready_at "$address" ||
      { echo "the API server on $node ($address) is not ready" && return 1; }
  done <<<"$known"
}
