#!/usr/bin/env bash
# Measures cluster DNS and the `kubernetes` Service from inside a pod on this node. `kubeadm-ha drill` runs this script.
#
#   observe.sh start SECONDS    returns when the probes run; they stop by themselves after SECONDS
#   observe.sh stop             prints "dns|service AGE ok|failed" for each probe; AGE is the seconds since it was sent
#
# Five times a second, one probe resolves the Service's name and one connects to the Service. Each has 1 s and no retry.
# The pod is a static pod of the sandbox image, so it needs no download, no scheduler and no admission. The probes use
# this machine's tools in the pod's network namespace.
set -euo pipefail

UNIT=kubeadm-ha-observe
WORK=/run/kubeadm-ha/observe
MANIFEST=/etc/kubernetes/manifests/kubeadm-ha-drill.yaml

# start_pod NAME: prints the ID of the pod's process.
start_pod() {
  local image
  image=$(containerd config dump 2>/dev/null | sed -nE "s/^ *sandbox(_image)? = ['\"](.+)['\"]$/\2/p")
  # The kubelet ignores hidden files, so it never reads a partial manifest.
  cat >"${MANIFEST%/*}/.drill" <<POD
apiVersion: v1
kind: Pod
metadata: {name: $1, namespace: kube-system, labels: {app: kubeadm-ha-drill}}
spec:
  tolerations: [{operator: Exists}]
  containers: [{name: pause, image: "$image", args: [$1]}]
POD
  mv "${MANIFEST%/*}/.drill" "$MANIFEST"
  until pgrep -of "/pause $1$"; do
    [ "$SECONDS" -lt 60 ] || { echo "the pod $1 did not start; see 'journalctl -u kubelet'" >&2 && return 1; }
    sleep 0.2
  done
}

# query NAME TYPE: prints a DNS query. TYPE is the record type as an escape sequence.
query() {
  local label
  printf '\0\1\1\0\0\1\0\0\0\0\0\0'
  for label in ${1//./ }; do printf '%b%s' "\\x$(printf %02x "${#label}")" "$label"; done
  printf '\0\0%b\0\1' "$2"
}

# The probes do not use timeout(1), whose deadline includes the start of the command. On a busy node, that alone can take
# 1 s. They send first, and check the result when the deadline has passed.
#
# The eighth byte of a response counts its answers. cat sends the query in one datagram, which printf does not promise.
probe_dns() {
  local header
  { cat "$WORK/query" >&3 && sleep 1 && read -rt 0 <&3 && header=$(od -An -tu1 -N8 <&3); } 3<>"/dev/udp/$1/53" &&
    [ "${header##* }" -gt 0 ]
}

probe_service() {
  : <"/dev/tcp/$1/443" &
  sleep 1
  kill "$!" 2>/dev/null || true
  wait "$!"
}

# record KIND ADDRESS
record() {
  local time result=ok
  read -r time _ </proc/uptime
  "probe_$1" "$2" 2>/dev/null || result=failed
  echo "$1 $time $result" >>"$WORK/probes"
}

# action_probe SERVER SERVICE: runs in the pod's network namespace.
action_probe() {
  until probe_dns "$1" && probe_service "$2"; do
    [ "$SECONDS" -lt 20 ] || { echo "the pod does not reach cluster DNS at $1 or the API at $2" >&2 && return 1; }
    sleep 0.2
  done
  systemd-notify --ready
  while sleep 0.2; do
    record dns "$1" &
    record service "$2" &
  done
}

action_run() {
  local pid service resolver type='\x01'
  exec 2>"$WORK/errors"
  pid=$(start_pod "kubeadm-ha-drill-$$")
  resolver=/proc/$pid/root/etc/resolv.conf
  service=$(tr '\0' '\n' <"/proc/$pid/environ" | sed -n 's/^KUBERNETES_SERVICE_HOST=//p')
  [[ $service != *:* ]] || type='\x1c'
  query "kubernetes.default.$(awk '$1 == "search" { print $3 }' "$resolver")" "$type" >"$WORK/query"
  exec nsenter -t "$pid" -n bash "$0" probe "$(awk '$1 == "nameserver" { print $2; exit }' "$resolver")" "$service"
}

action_start() {
  # An interrupted drill may have left its probes running.
  action_stop >/dev/null
  # The unit runs a copy of this script, because the original file is deleted when the SSH command exits.
  install -D -m 0700 "$0" "$WORK/observe.sh"
  systemd-run --quiet --collect --unit="$UNIT" --service-type=notify --property=NotifyAccess=all \
    --property=RuntimeMaxSec="$1" --property="ExecStopPost=/bin/rm -f $MANIFEST" bash "$WORK/observe.sh" run ||
    { echo "error: $(tail -n 1 "$WORK/errors")" >&2 && return 1; }
}

action_stop() {
  # Read the results first, because stopping the unit makes the probes in progress fail.
  [ ! -f "$WORK/probes" ] || awk 'NR == 1 { now = $1; next } { print $1, now - $2, $3 }' /proc/uptime "$WORK/probes"
  systemctl stop "$UNIT" 2>/dev/null || true
  rm -rf "$WORK"
}

main() {
  "action_$1" "${@:2}"
}

main "$@" </dev/null
