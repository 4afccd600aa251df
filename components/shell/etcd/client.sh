#!/usr/bin/env bash
# etcd's members: who is one, who is healthy, and who leads. The same for stacked and external etcd.
# Sourced, never run. Needs etcdctl, and below $PKI/etcd the CA and the health-check client's certificate.

ETCD_PKI=$PKI/etcd
# Who is asked: client URLs of members, this machine's own unless etcd_use says otherwise.
ETCD_URLS=

# etcd_own_url: where the member of this machine answers the machine itself. kubeadm has a stacked one listen at ::1
# where its API server has an IPv6 address.
etcd_own_url() {
  local own
  own=$(sed -n 's/^ *- --listen-client-urls=\([^,]*\).*/\1/p' "$MANIFESTS/etcd.yaml" 2>/dev/null) || true
  echo "${own:-https://127.0.0.1:2379}"
}

# etcd_urls: those that are asked now.
etcd_urls() {
  echo "${ETCD_URLS:-$(etcd_own_url)}"
}

# etcd_use URLS: asks these members from now on, comma-separated.
etcd_use() {
  ETCD_URLS=$1
}

# etcd_use_members [ID]: asks the members of a list of etcd_members on standard input, but for that one, and for those
# that never started.
etcd_use_members() {
  etcd_use "$(awk -F'|' -v id="${1:-}" '$1 != id && $5 != "" { printf "%s%s", sep, $5; sep = "," }')"
}

# etcd_use_nodes: asks the members of control planes, which standard input names by lines "NAME ADDRESS".
etcd_use_nodes() {
  local urls="" address
  while read -r _ address; do
    urls+=",https://$(url_host "$address"):2379"
  done
  etcd_use "${urls#,}"
}

# etcd_ctl WORD…: etcdctl with the health-check certificate.
etcd_ctl() {
  etcd_at "$(etcd_urls)" "$@"
}

# etcd_at URLS WORD…: the same, of these members.
etcd_at() {
  local urls=$1
  shift
  etcdctl --endpoints="$urls" --cacert="$ETCD_PKI/ca.crt" --cert="$ETCD_PKI/healthcheck-client.crt" \
    --key="$ETCD_PKI/healthcheck-client.key" --dial-timeout=3s --command-timeout=10s "$@"
}

# etcd_is_healthy URL: whether that member takes part in a quorum; prints what it says. One that is out of space does,
# although it takes no writes.
etcd_is_healthy() {
  local said
  said=$(etcd_at "$1" endpoint health 2>&1) && return
  echo "$said"
  [[ $said == *"Active Alarm(s): NOSPACE"* ]]
}

# etcd_comes_up SECONDS: whether the member of this machine is healthy, or will be in so many seconds.
etcd_comes_up() {
  local end=$((SECONDS + $1))
  until etcd_is_healthy "$(etcd_own_url)" >/dev/null; do
    [ "$SECONDS" -lt "$end" ] || return 1
    sleep 1
  done
}

# etcd_curl WORD…: what a member answers to HTTP, as far as it can within seconds. Its peer port offers HTTP/2 without
# speaking it.
etcd_curl() {
  curl -q -sS --http1.1 --max-time 3 --cacert "$ETCD_PKI/ca.crt" --cert "$ETCD_PKI/healthcheck-client.crt" \
    --key "$ETCD_PKI/healthcheck-client.key" "$@"
}

# etcd_refuse_leap VERSION: fails where a member is too old to be among others of that version. 3.7 goes together with
# 3.6.11 or later: https://etcd.io/docs/v3.7/upgrades/upgrade_3_7/
etcd_refuse_leap() {
  local oldest
  ! is_older "$1" 3.7 || return 0
  poll 60 "every member of etcd to tell its version" etcd_versions
  oldest=$(etcd_versions | head -n 1)
  ! is_older "$oldest" 3.6.11 ||
    fail "a member of etcd is $oldest; configured is $1" "3.6.11 or later on every member, before one of them is 3.7" \
      "first 'pulumi up' with a later patch of the version that the cluster has, or in a cluster that was just adopted \
with any other change of its settings, which brings a later etcd 3.6; an \
install.etcdArchive is to be 3.6.11 or later itself"
}

# etcd_versions: of the members, the oldest first.
etcd_versions() {
  local status
  status=$(etcd_ctl endpoint status --cluster --write-out=fields) || return 1
  sed -n 's/^"Version" : "\(.*\)"$/\1/p' <<<"$status" | sort -V
}

# etcd_kubernetes: the version of Kubernetes that it is the etcd of; nothing where that has not begun.
etcd_kubernetes() {
  etcd_ctl get /registry/configmaps/kube-system/kubeadm-config --print-value-only |
    { LC_ALL=C grep -aoPm1 'kubernetesVersion: v\K[0-9.]+' || true; }
}

# One line a member: id, status, name, peer URLs, client URLs, learner; a member that never started has no client URLs.
etcd_members() {
  etcd_ctl member list --write-out=simple | sed 's/, /|/g'
}

# etcd_initial_cluster NAME PEER_URL: the members as --initial-cluster has them, for the first start of this one. It has
# no name among them until then; no other one is without, for they join by turns.
etcd_initial_cluster() {
  etcd_members | awk -F'|' -v name="$1" -v url="$2" '{ print ($4 == url ? name : $3) "=" $4 }' | sort | paste -sd,
}

# etcd_unreachable: the voters that do not answer; of each its id and its name.
etcd_unreachable() {
  local list id name client learner
  list=$(etcd_members) || return 1
  while IFS='|' read -r id _ name _ client learner; do
    [ "$learner" = true ] || [ -z "$client" ] || etcd_is_healthy "$client" >/dev/null || echo "$id $name"
  done <<<"$list"
}

# etcd_blame_unreachable NAME…: says what keeps etcd from taking a member.
etcd_blame_unreachable() {
  echo "etcd takes none while one does not answer: $*; bring it back, or take it off the list"
}

# The line of the member of that name or at that peer URL; nothing where there is none.
etcd_member() {
  etcd_members | awk -F'|' -v name="$1" -v url="$2" '($3 == name || $4 == url) && !n++'
}

# etcd_member_id NAME [PEER_URL]: the id of that member; nothing where there is none. One that was never started has no
# name.
etcd_member_id() {
  poll 60 "the member list of etcd" etcd_members
  etcd_member "$1" "${2:-}" | cut -d'|' -f1
}

# etcd_is_learner ID
etcd_is_learner() {
  grep -q "^$1|.*|true$" < <(etcd_members 2>/dev/null)
}

# etcd_encryption_keys COMMAND…: the names of the keys that Secrets are under; COMMAND is etcdctl. It quotes each value,
# whose first bytes name provider and key; what no provider has touched begins as Kubernetes stores it.
etcd_encryption_keys() {
  "$@" get /registry/secrets/ --prefix --write-out=fields --command-timeout=60s 2>/dev/null |
    sed -nE 's/^"Value" : "k8s(:enc:[a-z]+:v[0-9]+:([^:\\]+):|\\x00).*/\2/p' | sed 's/^$/identity/' | sort -u
}

# etcd_yield_leadership ID: if that one leads, it hands over to another voter that is healthy, which also spares clients
# the wait for an election. Fails where it does not, and leads on. That it led is noted for etcd_quorum_await.
etcd_yield_leadership() {
  local list id client learner leader transferee=
  # Members that do not answer make it an error, and leave the others' answers.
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
