#!/usr/bin/env bash
# Installs the files of an external etcd member, starts it, and checks which cluster it belongs to. Sourced, never run.
# Input: members (one "NAME ADDRESS" line per member), data-dir, etcd.service, pki/.
load shell/etcd/client shell/host/original-files shell/host/ca shell/host/unit shell/host/key-pair

MEMBER_UNIT=/etc/systemd/system/etcd.service
MEMBER_KEEPS=$MEMBER_UNIT.d/kubeadm-ha-data.conf
# The file with etcd's --initial-cluster settings. etcd uses them only when it starts with an empty data directory.
# shellcheck disable=SC2153  # load.sh sets STATE
MEMBER_INITIAL=$STATE/etcd-initial.env
# A file with two lines: the checksum of the cluster's etcd CA, and the data directory. Written before etcd first
# starts.
MEMBER_OWNER=$STATE/etcd
# A file with the checksum of etcd.service and the etcd binary. etcd.service writes it each time etcd starts.
MEMBER_STARTED=/run/kubeadm-ha/etcd.started

# etcd's data directory. Empty in scripts that only inspect the machine, because they have no input file `data-dir`.
MEMBER_DATA=$(cat "$INPUT/data-dir" 2>/dev/null || true)

member_owner() {
  printf '%s\n%s\n' "$(sha256sum <"$INPUT/pki/ca.crt")" "$MEMBER_DATA"
}

member_is_own() {
  ca_has_checksum "$INPUT/pki/ca.crt" "$(head -n 1 "$MEMBER_OWNER" | cut -d' ' -f1)"
}

# member_own_name: prints the name of this machine's member, or nothing if there is no member.
member_own_name() {
  sed -n 's/^ *--name=\([^ ]*\).*/\1/p' "$MEMBER_UNIT" 2>/dev/null || true
}

member_has_data() {
  [ -e "$MEMBER_DATA/member" ]
}

member_address() {
  awk -v name="$1" '$1 == name { print $2 }' "$INPUT/members"
}

# member_peer_url NAME, member_client_url NAME: print the URL of a configured member.
member_peer_url() {
  echo "https://$(url_host "$(member_address "$1")"):2380"
}

member_client_url() {
  echo "https://$(url_host "$(member_address "$1")"):2379"
}

# member_others NAME: prints the names of all configured members except NAME.
member_others() {
  awk -v name="$1" '$1 != name { print $1 }' "$INPUT/members"
}

# member_client_urls NAME…: prints the members' client URLs, separated by commas for etcdctl.
member_client_urls() {
  local name urls=
  for name; do
    urls+=",$(member_client_url "$name")"
  done
  echo "${urls#,}"
}

# Fails if the machine has etcd data of a different cluster, or has this cluster's data in a different directory.
member_refuse_foreign() {
  local remove
  if [ -f "$MEMBER_OWNER" ]; then
    remove="rm -rf $(tail -n 1 "$MEMBER_OWNER")/member $MEMBER_OWNER"
    member_is_own ||
      fail "$(hostname) has an etcd member of a different cluster" \
        "no etcd member, or a member that uses this cluster's etcd CA" \
        "to delete that member's data, run 'systemctl disable --now etcd && $remove' on $(hostname), \
then run 'pulumi up' again"
    [ "$(tail -n 1 "$MEMBER_OWNER")" = "$MEMBER_DATA" ] ||
      fail "etcd on $(hostname) has its data in $(tail -n 1 "$MEMBER_OWNER")" "$MEMBER_DATA" \
        "restore the previous dataDir; to change the data directory of a member, replace the member"
  elif member_has_data; then
    fail "$(hostname) has etcd data of a different cluster in $MEMBER_DATA" "no etcd data in that directory" \
      "if the data is no longer needed, move $MEMBER_DATA/member elsewhere, then run 'pulumi up' again"
  fi
}

member_place_files() {
  local file
  for file in "$INPUT"/pki/*; do
    if [[ $file == *.key ]]; then
      key_pair_place "${file%.key}" "$ETCD_PKI"
    elif [ ! -f "${file%.crt}.key" ]; then
      write_if_changed "$file" "$ETCD_PKI/${file##*/}" || true
    fi
  done
  member_owner >"$INPUT/owner"
  write_if_changed "$INPUT/owner" "$MEMBER_OWNER" || true
  # root must own the directory, because etcd runs without the capability to override file permissions.
  install -d -m 0700 -o root -g root "$MEMBER_DATA"
}

# member_place_unit FILE: installs FILE as etcd.service, and enables the service.
member_place_unit() {
  if unit_install "$1" "$MEMBER_UNIT"; then systemctl daemon-reload; fi
  original_save_enabled etcd
  systemctl enable --quiet etcd
}

# Succeeds if the running etcd was started with the configured unit and the installed binary.
member_runs_as_configured() {
  cmp -s "$INPUT/etcd.service" "$MEMBER_UNIT" &&
    [ "$(cat "$MEMBER_STARTED")" = "$(cat "$MEMBER_UNIT" "$(command -v etcd)" | sha256sum)" ]
}

# Prevents etcd from starting without its data. If the data disk is not mounted after a reboot, etcd would otherwise
# create a new, empty cluster in the mount point.
member_keep_data() {
  printf '[Service]\nExecStartPre=/bin/sh -c "test -e %s"\n' "$MEMBER_DATA/member" >"$INPUT/keep-data.conf"
  ! write_if_changed "$INPUT/keep-data.conf" "$MEMBER_KEEPS" || systemctl daemon-reload
}

# member_first_start STATE CLUSTER: starts etcd with an empty data directory. STATE is the value of
# --initial-cluster-state. CLUSTER is the value of --initial-cluster (NAME=PEER_URL,…).
member_first_start() {
  printf 'ETCD_INITIAL_CLUSTER_STATE=%s\nETCD_INITIAL_CLUSTER=%s\n' "$1" "$2" >"$INPUT/initial.env"
  write_if_changed "$INPUT/initial.env" "$MEMBER_INITIAL" || true
  [ ! -e "$MEMBER_KEEPS" ] || { rm -f "$MEMBER_KEEPS" && systemctl daemon-reload; }
  member_place_unit "$INPUT/etcd.service"
  # Do not wait: a member is ready only when there is quorum, and the other members may not have started yet.
  systemctl restart --no-block etcd
}

# member_list_at_peer NAME: prints the etcd member list from the peer port of member NAME, which responds even without
# quorum. Each line is "PEER_URL NAME STATE". STATE is "unstarted" until the member has started once, and "started"
# afterwards. Forces HTTP/1.1, because the peer port advertises HTTP/2 but does not support it.
member_list_at_peer() {
  local list line url name state
  list=$(curl -q -sS --fail --http1.1 --max-time 3 --cacert "$ETCD_PKI/ca.crt" --cert "$ETCD_PKI/peer.crt" \
    --key "$ETCD_PKI/peer.key" "$(member_peer_url "$1")/members") || return 1
  while read -r line; do
    url=${line#*'"peerURLs":["'} name=${line#*'"name":"'} state=unstarted
    [[ $line != *'"clientURLs":["'* ]] || state=started
    echo "${url%%'"'*} ${name%%'"'*} $state"
  done <<<"${list//'},{'/$'\n'}"
}

# member_is_voter NAME: succeeds if this machine's etcd member is a healthy voting member. If it is still a learner,
# tries to promote it. First call etcd_use with the client URLs of the other members.
member_is_voter() {
  local line
  line=$(etcd_member "$1" "$(member_peer_url "$1")") || return 1
  if [[ $line == *"|true" ]]; then
    etcd_ctl member promote "${line%%|*}"
    return 1
  fi
  echo "${line:-etcd has no member $1}"
  [ -n "$line" ] && etcd_at "$(etcd_own_url)" endpoint health
}

# Prints the IDs of members that are no longer configured. Learners come first, because a learner blocks the removal of
# voting members.
member_unwanted() {
  local list id url name
  declare -A wanted=()
  while read -r name _; do
    wanted[$(member_peer_url "$name")]=1
  done <"$INPUT/members"
  list=$(etcd_members) || return 1
  list=$(sort -t'|' -k6,6r <<<"$list")
  while IFS='|' read -r id _ _ url _; do
    [ -n "${wanted[$url]:-}" ] || echo "$id"
  done <<<"$list"
}
