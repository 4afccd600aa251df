#!/usr/bin/env bash
# Collects facts about this machine for `kubeadm-ha status`, whatever the machine's role. Changes nothing.
#
#   health.sh
#
# The script is sent on the standard input of a shell. It writes no file, because it must work on a
# full disk. It prints one line per fact: a keyword, then the values. The last line is "end".
# Guarantees: all checks run in parallel, and a command that hangs is stopped after 2 s. etcd and the API server
# get 6 s, because a large database can make them slow.
set -euo pipefail

PKI=/etc/kubernetes/pki
MANIFESTS=/etc/kubernetes/manifests
STATE=/var/lib/kubeadm-ha
# The file with etcd's flags: the static pod manifest, or the systemd unit of an external etcd.
ETCD=$MANIFESTS/etcd.yaml
[ -f "$ETCD" ] || ETCD=/etc/systemd/system/etcd.service

# flag_of FILE FLAG: prints the value of a flag in a manifest or a systemd unit.
flag_of() {
  sed -n "s|^[- ]*--$2=\([^ ]*\).*|\1|p" "$1" 2>/dev/null || true
}

# in_time COMMAND…: runs COMMAND for at most 2 s, and ignores its errors.
in_time() {
  timeout -k 1 2 "$@" 2>/dev/null || true
}

# patient_curl OPTION…: ignores errors, and prints the --write-out text even after a timeout.
patient_curl() {
  timeout -k 1 7 curl -sS --noproxy '*' --max-time 6 "$@" 2>/dev/null || true
}

# Prints "unit NAME LOADED ACTIVE ENABLED OURS" for the services that a cluster machine may run, and for all kubeadm-ha*
# units. OURS is "yes" if the unit has a kubeadm-ha drop-in, as the services of a load balancer do. Also prints
# "idle-timer NAME" for each timer that is active, but will never start its service again.
collect_units() {
  local unit units=(containerd.service kubelet.service etcd.service haproxy.service nginx.service keepalived.service)
  for unit in /etc/systemd/system/kubeadm-ha*; do
    [ ! -f "$unit" ] || units+=("${unit##*/}")
  done
  in_time systemctl show --property=Id,LoadState,ActiveState,SubState,Result,UnitFileState,DropInPaths "${units[@]}" |
    awk -F= '
    # A service that exited successfully and is about to restart counts as active. An API watch does this regularly.
    function tell() {
      if (state ~ /^auto-restart/ && result == "success") active = "active"
      if (id != "") print "unit", id, load, active, enabled == "" ? "-" : enabled, ours
      if (id ~ /\.timer$/ && active == "active" && (state == "elapsed" || load ~ /^(bad-setting|error)$/))
        print "idle-timer", id
    }
    $1 == "" { tell(); id = ""; enabled = ""; ours = "no"; state = "" }
    $1 == "Id" { id = $2 }
    $1 == "LoadState" { load = $2 }
    $1 == "ActiveState" { active = $2 }
    $1 == "SubState" { state = $2 }
    $1 == "Result" { result = $2 }
    $1 == "UnitFileState" { enabled = $2 }
    $1 == "DropInPaths" && /kubeadm-ha/ { ours = "yes" }
    BEGIN { ours = "no" }
    END { tell() }'
}

# Prints "image COMPONENT IMAGE" for each static pod manifest, "apiserver STATUS SECONDS" for the local /readyz request,
# and "failed CHECK" for each readiness check that failed.
collect_api_server() {
  local address
  [ -f "$MANIFESTS/kube-apiserver.yaml" ] || return 0
  sed -n 's|^ *image: *\(.*/\([a-z-]*\):[^ ]*\).*|image \2 \1|p' "$MANIFESTS"/*.yaml
  address=$(flag_of "$MANIFESTS/kube-apiserver.yaml" advertise-address)
  [[ $address != *:* ]] || address="[$address]"
  patient_curl --cacert "$PKI/ca.crt" -w '\napiserver %{http_code} %{time_total}\n' \
    "https://$address:6443/readyz?verbose" | sed -n 's/^\[-\]\([^ ]*\).*/failed \1/p; /^apiserver /p'
}

# collect_loop COMPONENT PORT: prints "loop COMPONENT STATUS" for the controller manager or the scheduler. STATUS is the
# HTTP status of /healthz, which also responds on a replica that is not the leader.
collect_loop() {
  [ ! -f "$MANIFESTS/kube-apiserver.yaml" ] ||
    in_time curl -sSk --noproxy '*' -o /dev/null --max-time 2 -w "loop $1 %{http_code}\n" "https://127.0.0.1:$2/healthz"
}

# Prints "etcd-status JSON", "etcd-members JSON" and "etcd-health JSON" from the local etcd member. The first two
# requests work without a quorum.
collect_etcd() {
  local url
  url=$(flag_of "$ETCD" listen-client-urls)
  [ -n "$url" ] || return 0
  # A member with a DNS name as its address listens on 0.0.0.0. Use 127.0.0.1, which is in its certificate.
  url=${url%%,*} url=${url/0.0.0.0/127.0.0.1}
  cat <(query_etcd status "$url/v3/maintenance/status" -d '{}') \
    <(query_etcd members "$url/v3/cluster/member/list" -d '{}') <(query_etcd health "$url/health")
}

# query_etcd WORD URL CURL_OPTION…: requests URL from etcd and prints "etcd-WORD JSON" and "etcd-time WORD SECONDS".
query_etcd() {
  patient_curl --cacert "$PKI/etcd/ca.crt" --cert "$PKI/etcd/healthcheck-client.crt" \
    --key "$PKI/etcd/healthcheck-client.key" -w "\netcd-time $1 %{time_total}\n" "${@:2}" |
    sed -n "s/^{/etcd-$1 {/p; /^etcd-time /p"
}

# Prints "certificate FILE BASE64" for the first certificate in each file. Never prints a private key.
collect_certificates() {
  local file files=()
  for file in "$PKI"/*.crt "$PKI"/etcd/*.crt /etc/kubernetes/*.conf \
    /var/lib/kubelet/pki/kubelet-{client,server}-current.pem; do
    # The serving certificate stays on the machine after kubeletServingCertificates is turned off.
    [[ $file != */kubelet-server-* ]] || grep -qs '^serverTLSBootstrap: true' /var/lib/kubelet/config.yaml || continue
    [ ! -r "$file" ] || files+=("$file")
  done
  [ "${#files[@]}" = 0 ] || awk '
    FNR == 1 { on = 0; done = 0; text = "" }
    /^ *client-certificate-data:/ { print "certificate", FILENAME, $2 }
    done { next }
    /^-----END CERTIFICATE-----/ && on { print "certificate", FILENAME, text; done = 1; next }
    on { text = text $0 }
    /^-----BEGIN CERTIFICATE-----/ { on = 1 }' "${files[@]}"
}

# Prints "backend NAME STATUS CHECK" for each HAProxy backend. For a node's own proxy, also prints
# "proxy-server NAME ADDRESS:PORT" for each entry of its list.
collect_load_balancer() {
  local socket=/run/haproxy/admin.sock list=/etc/kubeadm-ha/api-proxy/servers.cfg
  if [ -f "$list" ]; then
    socket=/run/kubeadm-ha-api-proxy/admin.sock
    awk '$1 == "server" { print "proxy-server", $2, $3 }' "$list"
  fi
  if [ -S "$socket" ]; then
    echo "show stat" | in_time socat -t 2 - "$socket" | awk -F, '
      /^# / { for (i = 1; i <= NF; i++) at[$i] = i }
      $1 == "control-planes" && $2 != "BACKEND" { print "backend", $2, $(at["status"]), $(at["check_status"]) }'
  fi
}

# Prints:
#   virtual-address ADDRESS here|elsewhere
#   virtual-address-removed    if another load balancer has reported that this machine was removed
#   own-macs MAC…              the MAC addresses of this machine
#   holder-mac MAC             for each other machine that answers for the virtual IP
collect_virtual_address() {
  local address interface place=elsewhere
  [ -f /etc/keepalived/keepalived.conf ] || return 0
  address=$(sed -n '/virtual_ipaddress {/{n;s|^ *\([^/ ]*\).*|\1|p;}' /etc/keepalived/keepalived.conf)
  if [[ $(in_time ip -o address show) == *" $address/"* ]]; then place=here; fi
  echo "virtual-address $address $place"
  [ ! -e /etc/keepalived/removed ] || echo virtual-address-removed
  # shellcheck disable=SC2016  # $INTERFACE is a keepalived parameter
  interface=$(sed -n 's/^\$INTERFACE=//p' /etc/keepalived/keepalived.conf)
  echo "own-macs $(cat /sys/class/net/*/address 2>/dev/null | paste -sd' ')"
  [ -z "$interface" ] || neighbour_holders "$address" "$interface" 2>/dev/null | sed 's/^/holder-mac /' || true
}

# Prints:
#   disk PATH KIB-FREE   once per file system
#   hostname NAME        if the kubelet takes its node name from the hostname
#   swap DEVICE          unless the kubelet is configured to allow swap
#   operation NAME FIX   for each unfinished operation
#   backup KEY=VALUE     the result of the last backup
#   last-success KEY=VALUE   the last backup that succeeded
#   renewal-error TEXT   if the last certificate renewal failed
collect_host() {
  local name path paths=(/)
  for path in "$(flag_of "$ETCD" data-dir)" /var/lib/containerd /var/lib/kubelet; do
    [ ! -d "$path" ] || paths+=("$path")
  done
  in_time df -Pk "${paths[@]}" | awk 'NR > 1 && !known[$6]++ { print "disk", $6, $4 }'
  if [ -f /var/lib/kubelet/config.yaml ] && ! grep -q '^failSwapOn: false' /var/lib/kubelet/config.yaml; then
    awk 'NR > 1 { print "swap", $1 }' /proc/swaps
  fi
  grep -qs -- --hostname-override /var/lib/kubelet/kubeadm-flags.env /etc/{default,sysconfig}/kubelet ||
    echo "hostname ${HOSTNAME,,}"
  for name in $(operation_unfinished); do echo "operation $name $(operation_advice "$name")"; done
  [ ! -f "$STATE/last-backup" ] || sed 's/^/backup /' "$STATE/last-backup"
  [ ! -f "$STATE/last-successful-backup" ] || sed 's/^/last-success /' "$STATE/last-successful-backup"
  [ ! -f "$STATE/renewal-error" ] || sed 's/^/renewal-error /' "$STATE/renewal-error"
}

# cli/lib/facts/collect.ts replaces this line with the text of the libraries.
load shell/host/baseline shell/host/operation shell/host/duplicates shell/host/neighbour shell/host/sysctl

main() {
  # A timeout cuts off the end of the output. Expired certificates can make etcd hang, so they are printed before it.
  cat <(collect_host) <(collect_units) <(collect_certificates) <(collect_api_server) <(collect_etcd) \
    <(collect_loop kube-controller-manager 10257) <(collect_loop kube-scheduler 10259) <(collect_load_balancer) \
    <(baseline_drift | sed 's/^/drift /') <(duplicates_describe | sed 's/^/duplicate /') \
    <(baseline_revision) <(collect_virtual_address) <(sysctl_describe)
  echo end
}

main "$@" </dev/null
