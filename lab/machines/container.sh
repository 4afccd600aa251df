#!/usr/bin/env bash
# Creates or removes a lab machine (a container) or the lab's network. Runs on the computer that hosts the lab.
#
#   container.sh network up|down ENGINE LAB SUBNET
#   container.sh machine up|down ENGINE LAB NAME ADDRESS IMAGE BUNDLES
#
# SUBNET and ADDRESS are single values, or an IPv4 and an IPv6 value separated by a comma. BUNDLES is the directory that
# contains the offline installation bundles.
# Input of 'machine up': host_key (a private key in OpenSSH format) and authorized_keys. It prints the container's ID on
# standard output. That ID is the machine's instance ID, so a new ID means a new machine.
# An image with cloud-init takes seed/user-data and seed/meta-data instead of the keys.
# Guarantees: a container that matches the arguments is kept, and started if it is stopped. Any other container with
# that name, such as a leftover of an interrupted run, is recreated. 'down' removes the container and its volumes, or
# the network, and succeeds if they do not exist. Every object has the labels kubeadm-ha.stack=LAB and kubeadm-ha.owner,
# which includes the Pulumi backend's URL. Objects of a different backend are never used or removed.
# lint: external PULUMI_BACKEND_URL
set -euo pipefail

# shellcheck source=components/shell/load.sh
. "$(dirname "$0")/../../shell/load.sh"

# The directories in /var/lib that get their own volume. Some cannot be on the container's overlay file system. The
# volumes are deleted with the machine.
volumes=(containerd etcd kubelet)

# ask ARGUMENT…: runs podman or docker, and stops it when this script's time limit is reached. With --foreground, the
# command stays in this script's process group, which Pulumi kills on cancellation. The timeout error goes to file
# descriptor 4, a copy of standard error, because some callers discard standard error.
exec 4>&2
ask() {
  local status=0 left=$((DEADLINE - SECONDS))
  # lint: calls podman docker
  timeout --foreground -k 5 "$((left > 0 ? left : 1))" "$engine" "$@" 4>&- || status=$?
  case $status in
    124 | 137)
      fail "'$engine $1 $2' did not finish within the step's deadline of $DEADLINE s" "" \
        "run '$engine info'; if it also hangs, restart the container engine" 2>&4
      ;;
  esac
  return "$status"
}

network_up() {
  local found
  refuse_others network "$1"
  if ! ask network inspect "$1" >/dev/null 2>&1; then
    network_flags "$2"
    ask network create "${labels[@]}" "${flags[@]}" "$1" >/dev/null
    return
  fi
  found=$(ask network inspect --format "$(subnets)" "$1")
  [ "$found" = "${2//,/ } " ] || fail "network $1 already exists with the subnet ${found% }" "${2//,/ }" \
    "restore machines.subnet, or remove the stack first (make down STACK=$1), because its machines use the old subnet"
}

# network_flags SUBNET: sets `flags` to the options for a network with exactly these subnets. Docker enables IPv4 and
# disables IPv6 by default. podman derives the IP families from the subnets.
network_flags() {
  local subnet
  flags=()
  for subnet in ${1//,/ }; do flags+=(--subnet "$subnet"); done
  [[ $engine != *podman && $1 == *:* ]] || return 0
  flags+=(--ipv6)
  [[ $1 == *.*.*.*/* ]] || flags+=(--ipv4=false)
}

# address_flags ADDRESS: prints the options that assign the addresses to a container.
address_flags() {
  local each
  for each in ${1//,/ }; do
    case $each in *:*) echo "--ip6=$each" ;; *) echo "--ip=$each" ;; esac
  done
}

# subnets: prints the `network inspect` template that lists a network's subnets.
subnets() {
  case $engine in
    *podman) echo '{{range .Subnets}}{{.Subnet}} {{end}}' ;;
    *) echo '{{range .IPAM.Config}}{{.Subnet}} {{end}}' ;;
  esac
}

network_down() {
  refuse_others network "$1"
  ! ask network inspect "$1" >/dev/null 2>&1 || ask network rm "$1" >/dev/null
}

# inspect CONTAINER FORMAT: prints nothing if the container does not exist.
inspect() {
  ask container inspect --format "$2" "$1" 2>/dev/null || true
}

# refuse_others container|network NAME: fails if the object exists and belongs to a different Pulumi backend.
refuse_others() {
  local format='{{index .Labels "kubeadm-ha.owner"}}' found
  [ "$1" = network ] || format='{{index .Config.Labels "kubeadm-ha.owner"}}'
  found=$(ask "$1" inspect --format "$format" "$2" 2>/dev/null) || return 0
  [ "$found" = "$owner" ] || fail "$1 $2 belongs to a different user or state directory: ${found:-unknown}" \
    "no $1 with that name, or a $1 that belongs to $owner" \
    "choose a different stack name, or remove that stack with the user and state directory that created it"
}

# machine_flags: prints the options that let a container act as a machine. /lib/modules is mounted so that it can load
# kernel modules such as br_netfilter. Docker has no systemd mode, so it needs explicit tmpfs mounts. Docker's DNS
# resolver listens on a loopback address, which would make CoreDNS forward queries to itself. Machines therefore use
# this computer's name servers.
machine_flags() {
  [ ! -d /lib/modules ] || echo "--volume=/lib/modules:/lib/modules:ro"
  case $engine in
    *podman) printf '%s\n' --systemd=always --cgroupns=private ;;
    *)
      printf '%s\n' --cgroupns=private --tmpfs=/run --tmpfs=/run/lock --tmpfs=/tmp \
        "--volume=$(resolvers):/etc/resolv.conf:ro"
      ;;
  esac
}

# resolvers: prints the path of the resolv.conf with the upstream name servers. It avoids the stub resolver of
# systemd-resolved, which also listens on a loopback address.
resolvers() {
  local file=/run/systemd/resolve/resolv.conf
  [ -s "$file" ] || file=/etc/resolv.conf
  echo "$file"
}

# The container's start command. On cgroup v1, podman mounts the host's entire name=systemd hierarchy into the
# container, so unmount it. Otherwise each kubelet would see the pods of the other machines, and remove their cgroups as
# orphans. Cilium and Calico need shared mounts, which systemd sets up only outside containers. systemd 256 and
# 257 start on cgroup v1 only if they are forced to. Until kube-proxy has its rules, requests to a Service would leave
# the lab by the default route, so a separate routing table keeps the default Service CIDR on the lab's network.
init='! mountpoint -q /sys/fs/cgroup/systemd || umount -R /sys/fs/cgroup/systemd
mount --make-rshared /
! command -v ip >/dev/null || { ip route add default dev eth0 table 96 && ip rule add to 10.96.0.0/12 table 96; }
[ ! -f /sys/fs/cgroup/cgroup.controllers ] || exec /sbin/init
exec /sbin/init systemd.unified_cgroup_hierarchy=0 SYSTEMD_CGROUP_ENABLE_LEGACY_FORCE=1'

# hardware_address TEXT: derives a MAC address from TEXT, such as the IP address. With a new MAC address, a replaced
# machine would be unreachable for about 30 seconds, until its peers' ARP caches expire.
hardware_address() {
  sha256sum <<<"$1" | sed -E 's/^(..)(..)(..)(..).*/02:42:\1:\2:\3:\4/'
}

# pin_bridge_address: podman's bridge borrows the lowest MAC address of its ports. When that port's machine stops, the
# other machines could not reply to this computer until their ARP caches expire. The bridge exists while a machine runs.
pin_bridge_address() {
  [[ $engine == *podman ]] || return 0
  ip link set dev "$(ask network inspect --format '{{.NetworkInterface}}' "$lab")" address "$(hardware_address "$lab")"
}

create_machine() {
  local container=$1 spec=$2 volume flags
  mapfile -t flags < <(machine_flags && address_flags "$address")
  flags+=("--mac-address=$(hardware_address "$address")")
  for volume in "${volumes[@]}"; do
    ask volume create "${labels[@]}" "$container-$volume" >/dev/null
    flags+=("--volume=$container-$volume:/var/lib/$volume")
  done
  ask create --name "$container" --hostname "$name" --network "$lab" --privileged "${flags[@]}" \
    "${labels[@]}" --label "kubeadm-ha.spec=$spec" \
    --volume "$bundles:/opt/kubeadm-ha/bundles:ro" "$image" sh -c "$init" >/dev/null
  if [ -f "$INPUT/seed/user-data" ]; then
    ask cp "$INPUT/seed/." "$container:/var/lib/cloud/seed/nocloud"
    return
  fi
  # Copy the SSH keys before the container starts, so that sshd uses the expected host key from the first connection.
  ask cp "$INPUT/host_key" "$container:/etc/ssh/ssh_host_ed25519_key"
  ask cp "$INPUT/authorized_keys" "$container:/root/.ssh/authorized_keys"
}

# ssh_banner: succeeds if sshd responds. Each try opens a new connection, because TCP retries an unanswered connection
# at increasing intervals.
ssh_banner() {
  # shellcheck disable=SC2016 # expanded by the inner shell
  [[ $(timeout 5 bash -c 'exec 3<>"/dev/tcp/$0/22" && head -n 1 <&3' "${address%%,*}") == SSH-* ]]
}

machine_up() {
  local container=$lab-$name spec
  refuse_others container "$container"
  local keys=("$INPUT/host_key" "$INPUT/authorized_keys")
  [ ! -f "$INPUT/seed/user-data" ] || keys=("$INPUT/seed/user-data")
  spec=$(cat "${keys[@]}" - <<<"$address $image $bundles" | sha256sum | cut -d' ' -f1)
  case $(inspect "$container" '{{index .Config.Labels "kubeadm-ha.spec"}} {{.State.Status}}') in
    "$spec running") ;;
    "$spec exited") ask start "$container" >/dev/null ;;
    *)
      machine_down
      create_machine "$container" "$spec"
      ask start "$container" >/dev/null
      ;;
  esac
  pin_bridge_address
  poll 120 "sshd on $name to respond" ssh_banner
  inspect "$container" '{{.Id}}'
}

machine_down() {
  local container=$lab-$name volume
  refuse_others container "$container"
  # Kill the container instead of stopping it. On cgroup v1, a clean systemd shutdown can remove a cgroup that other
  # containers share.
  ask container kill --signal KILL "$container" >/dev/null 2>&1 || true
  ask container rm --force --volumes "$container" >/dev/null 2>&1 || true
  for volume in "${volumes[@]}"; do
    ! ask volume inspect "$container-$volume" >/dev/null 2>&1 || ask volume rm --force "$container-$volume" >/dev/null
  done
  [ -z "$(inspect "$container" '{{.Id}}')" ] ||
    fail "container $container could not be removed" "" "run '$engine rm --force $container'"
}

main() {
  engine=$3 lab=$4 owner=$4@${PULUMI_BACKEND_URL:-none}
  labels=(--label "kubeadm-ha.stack=$lab" --label "kubeadm-ha.owner=$owner")
  case "$1 $2" in
    "network up") network_up "$lab" "$5" ;;
    "network down") network_down "$lab" ;;
    "machine "*) name=$5 address=$6 image=$7 bundles=$8 && "machine_$2" ;;
    *) fail "unknown command: $1 $2" "network up|down, machine up|down" ;;
  esac
}

main "$@" </dev/null
