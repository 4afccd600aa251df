#!/usr/bin/env bash
# Maintains the list of API servers that this node's proxy uses (loadBalancer.nodeLocal). Sourced, never run.
# A list has one line "NAME ADDRESS" for each configured control-plane node.
load shell/kube/api shell/host/reload

BACKENDS_SERVICE=kubeadm-ha-api-proxy
BACKENDS_HOME=/etc/kubeadm-ha/api-proxy
BACKENDS_FILE=$BACKENDS_HOME/servers.cfg
# The Unix time at which the installed list was current.
BACKENDS_TIME=$STATE/backends-time

# Makes this process wait for any other change to the proxy. The lock is released when the process exits.
backends_lock() {
  exec 7>/run/kubeadm-ha-api-proxy.lock
  flock -w 60 7 || fail "another process on $(hostname) is still changing $BACKENDS_HOME"
}

# backends_render LIST: prints the file LIST as a section of HAProxy's configuration.
backends_render() {
  local name address
  echo "backend control-planes"
  while read -r name address; do
    [[ $name =~ ^[-a-z0-9.]+$ && $address =~ ^[0-9a-fA-F.:]+$ ]] || fail "the list of API servers has an invalid line"
    echo "  server $name $(url_host "$address"):6443"
  done <"$1"
}

# backends_place SOURCE NAME: installs one of the proxy's files.
backends_place() {
  reload_configure "$BACKENDS_SERVICE" "$1" "$BACKENDS_HOME/$2"
}

# backends_apply LIST TIME: makes the proxy use LIST, and starts the proxy if it is stopped. Call backends_lock first.
backends_apply() {
  backends_render "$1" >"$INPUT/servers.cfg"
  backends_place "$INPUT/servers.cfg" servers.cfg
  if [ -e "$(reload_marker "$BACKENDS_SERVICE")" ] || ! systemctl is-active --quiet "$BACKENDS_SERVICE"; then
    logged load-balancer systemctl reload-or-restart "$BACKENDS_SERVICE" ||
      fail "$BACKENDS_SERVICE did not load its configuration on $(hostname)" "" \
        "check 'journalctl -u $BACKENDS_SERVICE' on that machine"
  fi
  rm -f "$(reload_marker "$BACKENDS_SERVICE")"
  echo "$2" >"$BACKENDS_TIME"
}

# backends_follow LIST TIME: applies a list from the cluster, if it is newer than the installed list and has a ready API
# server in common with it. A restored backup has the list of other machines, which may still run with the same CA.
backends_follow() {
  local installed
  backends_lock
  installed=$(cat "$BACKENDS_TIME" 2>/dev/null) || true
  [[ $2 =~ ^[0-9]+$ && $installed =~ ^[0-9]*$ ]] && [ "$2" -gt "${installed:-0}" ] || return 0
  backends_share_ready_server "$1" || return 0
  backends_apply "$1" "$2"
  say "the API proxy now uses $(cut -d' ' -f1 "$1" | paste -sd' ')"
}

backends_share_ready_server() {
  local address
  while read -r _ address; do
    grep -qF -- " $(url_host "$address"):6443" "$BACKENDS_FILE" || continue
    ! kube_ready_at "$address" 2>/dev/null || return 0
  done <"$1"
  return 1
}
