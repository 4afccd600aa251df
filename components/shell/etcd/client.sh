#!/usr/bin/env bash
# Queries the membership, health and leader of a stacked or external etcd cluster. Sourced, never run.
# Requires etcdctl, and the CA and the health-check client certificate in $PKI/etcd.

ETCD_PKI=$PKI/etcd
# The client URLs to query, set by etcd_use. Empty means this machine's member.
ETCD_URLS=

# etcd_own_url: prints the loopback URL of this machine's member. kubeadm makes a stacked member listen on ::1 if the
# API server has an IPv6 address.
etcd_own_url() {
  local own
  own=$(sed -n 's/^ *- --listen-client-urls=\([^,]*\).*/\1/p' "$MANIFESTS/etcd.yaml" 2>/dev/null) || true
  echo "${own:-https://127.0.0.1:2379}"
}

# etcd_urls: prints the client URLs that etcd_ctl uses.
etcd_urls() {
  echo "${ETCD_URLS:-$(etcd_own_url)}"
}

# etcd_use URLS: sends later queries to these comma-separated client URLs.
etcd_use() {
  ETCD_URLS=$1
}

# etcd_use_members [ID]: reads the output of etcd_members from standard input, and sends later etcdctl calls to those
# members. Skips member ID and members that never started.
etcd_use_members() {
  etcd_use "$(awk -F'|' -v id="${1:-}" '$1 != id && $5 != "" { printf "%s%s", sep, $5; sep = "," }')"
}

# etcd_use_nodes: sends later queries to the control-plane nodes on standard input, given as "NAME ADDRESS" lines.
etcd_use_nodes() {
  local urls="" address
  while read -r _ address; do
    urls+=",https://$(url_host "$address"):2379"
  done
  etcd_use "${urls#,}"
}

# etcd_ctl ARG…: runs etcdctl with the health-check certificate.
etcd_ctl() {
  etcd_at "$(etcd_urls)" "$@"
}

# etcd_at URLS ARG…: like etcd_ctl, but queries the given client URLs.
etcd_at() {
  local urls=$1
  shift
  etcdctl --endpoints="$urls" --cacert="$ETCD_PKI/ca.crt" --cert="$ETCD_PKI/healthcheck-client.crt" \
    --key="$ETCD_PKI/healthcheck-client.key" --dial-timeout=3s --command-timeout=10s "$@"
}

# etcd_is_healthy URL: succeeds if the member is part of a quorum, and prints any error. A member with a NOSPACE alarm
# counts as healthy, although it rejects writes.
etcd_is_healthy() {
  local said
  said=$(etcd_at "$1" endpoint health 2>&1) && return
  echo "$said"
  [[ $said == *"Active Alarm(s): NOSPACE"* ]]
}

# etcd_comes_up SECONDS: succeeds if this machine's member becomes healthy within SECONDS.
etcd_comes_up() {
  local end=$((SECONDS + $1))
  until etcd_is_healthy "$(etcd_own_url)" >/dev/null; do
    [ "$SECONDS" -lt "$end" ] || return 1
    sleep 1
  done
}

# etcd_curl ARG…: sends an HTTP request to a member, with a 3 s timeout. Forces HTTP/1.1, because the peer port
# advertises HTTP/2 but does not support it.
etcd_curl() {
  curl -q -sS --http1.1 --max-time 3 --cacert "$ETCD_PKI/ca.crt" --cert "$ETCD_PKI/healthcheck-client.crt" \
    --key "$ETCD_PKI/healthcheck-client.key" "$@"
}

# etcd_refuse_leap VERSION: fails if a member is too old to run in the same cluster as VERSION. etcd 3.7 requires the
# other members to run 3.6.11 or later: https://etcd.io/docs/v3.7/upgrades/upgrade_3_7/
etcd_refuse_leap() {
  local oldest
  ! is_older "$1" 3.7 || return 0
  poll 60 "every etcd member to report its version" etcd_versions
  oldest=$(etcd_versions | head -n 1)
  ! is_older "$oldest" 3.6.11 ||
    fail "an etcd member runs version $oldest, and the configured version is $1" \
      "etcd 3.6.11 or later on every member before any member is upgraded to 3.7" \
      "first run 'pulumi up' with a later patch release of the cluster's current Kubernetes version, which installs a \
later etcd 3.6. In a newly adopted cluster, any other configuration change does the same. If you use \
install.etcdArchive, first set it to etcd 3.6.11 or a later 3.6 release."
}

# etcd_versions: prints the version of each member, oldest first.
etcd_versions() {
  local status
  status=$(etcd_ctl endpoint status --cluster --write-out=fields) || return 1
  sed -n 's/^"Version" : "\(.*\)"$/\1/p' <<<"$status" | sort -V
}

# etcd_kubernetes [OPTION…]: prints the Kubernetes version stored in this etcd, or nothing before `kubeadm init`.
# shellcheck disable=SC2120  # the options are optional
etcd_kubernetes() {
  etcd_ctl get /registry/configmaps/kube-system/kubeadm-config --print-value-only "$@" |
    { LC_ALL=C grep -aoPm1 'kubernetesVersion: v\K[0-9.]+' || true; }
}

# Prints one line per member: ID|status|name|peer URLs|client URLs|is learner. A member that never started has no client
# URLs.
etcd_members() {
  etcd_ctl member list --write-out=simple | sed 's/, /|/g'
}

# etcd_initial_cluster NAME PEER_URL: prints the value of --initial-cluster for the first start of a new member. etcd
# lists a member without a name until it has started, so NAME is filled in for PEER_URL. All other members have names,
# because members join one at a time.
etcd_initial_cluster() {
  etcd_members | awk -F'|' -v name="$1" -v url="$2" '{ print ($4 == url ? name : $3) "=" $4 }' | sort | paste -sd,
}

# etcd_unreachable: prints "ID NAME" for each voting member that fails its health check.
etcd_unreachable() {
  local list id name client learner
  list=$(etcd_members) || return 1
  while IFS='|' read -r id _ name _ client learner; do
    [ "$learner" = true ] || [ -z "$client" ] || etcd_is_healthy "$client" >/dev/null || echo "$id $name"
  done <<<"$list"
}

# etcd_blame_unreachable NAME…: prints a message that these unreachable members block a join.
etcd_blame_unreachable() {
  echo "etcd cannot add a member while these members are unreachable: $*;" \
    "recover them, or remove them from the configuration"
}

# etcd_member NAME PEER_URL: prints the line of the etcd member list that has this name or peer URL, if there is one.
etcd_member() {
  etcd_members | awk -F'|' -v name="$1" -v url="$2" '($3 == name || $4 == url) && !n++'
}

# etcd_member_id NAME [PEER_URL]: prints the member's ID, or nothing if there is no such member. A member that never
# started has no name, so only PEER_URL finds it.
etcd_member_id() {
  poll 60 "the etcd member list" etcd_members
  etcd_member "$1" "${2:-}" | cut -d'|' -f1
}

etcd_is_learner() {
  grep -q "^$1|.*|true$" < <(etcd_members 2>/dev/null)
}

# etcd_yield_leadership ID: if member ID is the leader, moves leadership to a healthy voting member, so that stopping
# member ID causes no election. Fails if the transfer fails. Creates the file $INPUT/led-ID, so that etcd_quorum_await
# can move leadership back.
etcd_yield_leadership() {
  local list id client learner leader transferee=
  # etcdctl fails if any member is unreachable, but still prints the status of the other members.
  leader=$(etcd_ctl endpoint status --write-out=fields 2>/dev/null |
    awk -F' : ' '$1 == "\"Leader\"" && !n++ { print $2 }') || true
  [ -n "$leader" ] && [ "$(printf %x "$leader")" = "$1" ] || return 0
  list=$(etcd_members) || return 0
  while IFS='|' read -r id _ _ _ client learner; do
    if [ "$id" != "$1" ] && [ "$learner" = false ] && etcd_is_healthy "$client" >/dev/null; then
      transferee=$id
      break
    fi
  done <<<"$list"
  client=$(awk -F'|' -v id="$1" '$1 == id { print $5 }' <<<"$list")
  [ -n "$transferee" ] || return 0
  etcd_at "$client" move-leader "$transferee" >/dev/null && : >"$INPUT/led-$1"
}
