#!/usr/bin/env bash
# Looks at this machine of a cluster, whatever it does there, and changes nothing.
#
#   collect-facts.sh
#
# Travels by itself, on the standard input of a shell, so it writes no file and loads nothing: a full disk is one of the
# things that it is to tell. Prints a line for each thing that it finds, a word for what it is and then its values; the
# last one is "end". Guarantees: all is looked at at the same time, and what hangs is given up after 2 s.
set -euo pipefail

# Of an SSH session that are for people: what sudo takes for the search path, and a language.
export PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin LC_ALL=C
PKI=/etc/kubernetes/pki
MANIFESTS=/etc/kubernetes/manifests
STATE=/var/lib/kubeadm-ha
# What says how etcd runs here, if it does.
ETCD=$MANIFESTS/etcd.yaml
[ -f "$ETCD" ] || ETCD=/etc/systemd/system/etcd.service

# flag_of FILE FLAG: its value in a manifest or a unit.
flag_of() {
  sed -n "s|^[- ]*--$2=\([^ ]*\).*|\1|p" "$1" 2>/dev/null || true
}

# in_time COMMAND…: what it prints in 2 s. A failure is nothing found.
in_time() {
  timeout -k 1 2 "$@" 2>/dev/null || true
}

# unit NAME LOADED ACTIVE ENABLED OURS: those that a machine of a cluster may have, and all that are called after us.
# OURS is yes where a file of ours says how it runs, as for a load balancer's.
collect_units() {
  local unit units=(containerd.service kubelet.service etcd.service haproxy.service nginx.service keepalived.service)
  for unit in /etc/systemd/system/kubeadm-ha*; do
    [ ! -f "$unit" ] || units+=("${unit##*/}")
  done
  in_time systemctl show --property=Id,LoadState,ActiveState,SubState,Result,UnitFileState,DropInPaths "${units[@]}" |
    awk -F= '
    # One that came to its end, as a watch of the API does, and is about to begin anew.
    function tell() {
      if (state ~ /^auto-restart/ && result == "success") active = "active"
      if (id != "") print "unit", id, load, active, enabled == "" ? "-" : enabled, ours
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

# image COMPONENT IMAGE, of the static pods that are to run here.
# apiserver STATUS SECONDS, as it says itself whether it is ready; failed CHECK for each that is not.
collect_api_server() {
  local address
  [ -f "$MANIFESTS/kube-apiserver.yaml" ] || return 0
  sed -n 's|^ *image: *\(.*/\([a-z-]*\):[^ ]*\).*|image \2 \1|p' "$MANIFESTS"/*.yaml
  address=$(flag_of "$MANIFESTS/kube-apiserver.yaml" advertise-address)
  [[ $address != *:* ]] || address="[$address]"
  in_time curl -sS --noproxy '*' --max-time 2 --cacert "$PKI/ca.crt" -w '\napiserver %{http_code} %{time_total}\n' \
    "https://$address:6443/readyz?verbose" | sed -n 's/^\[-\]\([^ ]*\).*/failed \1/p; /^apiserver /p'
}

# loop COMPONENT STATUS: whether one that waits for its turn works, too.
collect_loop() {
  [ ! -f "$MANIFESTS/kube-apiserver.yaml" ] ||
    in_time curl -sSk --noproxy '*' -o /dev/null --max-time 2 -w "loop $1 %{http_code}\n" "https://127.0.0.1:$2/healthz"
}

# etcd-status JSON, etcd-members JSON, etcd-health JSON: what the member of this machine says, of itself and of the
# others. The first two take no quorum.
collect_etcd() {
  local url
  url=$(flag_of "$ETCD" listen-client-urls)
  [ -n "$url" ] || return 0
  # One that is known by a name listens on all addresses, of which its certificate has this one.
  url=${url%%,*} url=${url/0.0.0.0/127.0.0.1}
  cat <(query_etcd status "$url/v3/maintenance/status" -d '{}') \
    <(query_etcd members "$url/v3/cluster/member/list" -d '{}') <(query_etcd health "$url/health")
}

# query_etcd WORD URL OPTION…
query_etcd() {
  in_time curl -sS --noproxy '*' --max-time 2 --cacert "$PKI/etcd/ca.crt" --cert "$PKI/etcd/healthcheck-client.crt" \
    --key "$PKI/etcd/healthcheck-client.key" -w '\n' "${@:2}" | sed -n "s/^{/etcd-$1 {/p"
}

# certificate FILE BASE64: the first one of each file, and nothing else of it.
collect_certificates() {
  local file files=()
  for file in "$PKI"/*.crt "$PKI"/etcd/*.crt /etc/kubernetes/*.conf \
    /var/lib/kubelet/pki/kubelet-{client,server}-current.pem; do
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

# backend NAME STATUS CHECK, as HAProxy finds each API server; virtual-address ADDRESS here|elsewhere.
collect_load_balancer() {
  local address place=elsewhere
  if [ -S /run/haproxy/admin.sock ]; then
    echo "show stat" | in_time socat -t 2 - /run/haproxy/admin.sock | awk -F, '
      /^# / { for (i = 1; i <= NF; i++) at[$i] = i }
      $1 == "control-planes" && $2 != "BACKEND" { print "backend", $2, $(at["status"]), $(at["check_status"]) }'
  fi
  [ -f /etc/keepalived/keepalived.conf ] || return 0
  address=$(sed -n '/virtual_ipaddress {/{n;s|^ *\([^/ ]*\).*|\1|p;}' /etc/keepalived/keepalived.conf)
  if [[ $(in_time ip -o address show) == *" $address/"* ]]; then place=here; fi
  echo "virtual-address $address $place"
}

# disk PATH KIB-FREE, each file system once; swap DEVICE, where the kubelet is not told to live with it; interrupted,
# where a roll-out has not come to its end; stopped, where a restore has not; backup KEY=VALUE, what came of the last
# one.
collect_host() {
  local path paths=(/)
  for path in "$(flag_of "$ETCD" data-dir)" /var/lib/containerd /var/lib/kubelet; do
    [ ! -d "$path" ] || paths+=("$path")
  done
  in_time df -Pk "${paths[@]}" | awk 'NR > 1 && !known[$6]++ { print "disk", $6, $4 }'
  if [ -f /var/lib/kubelet/config.yaml ] && ! grep -q '^failSwapOn: false' /var/lib/kubelet/config.yaml; then
    awk 'NR > 1 { print "swap", $1 }' /proc/swaps
  fi
  [ -z "$(find "$STATE/backup" -type f -print -quit 2>/dev/null)" ] || echo interrupted
  [ -z "$(ls "$STATE/stopped" 2>/dev/null)" ] || echo stopped
  [ ! -f "$STATE/last-backup" ] || sed 's/^/backup /' "$STATE/last-backup"
}

main() {
  cat <(collect_host) <(collect_units) <(collect_api_server) <(collect_etcd) <(collect_certificates) \
    <(collect_loop kube-controller-manager 10257) <(collect_loop kube-scheduler 10259) <(collect_load_balancer)
  echo end
}

main "$@" </dev/null
