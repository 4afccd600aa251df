# shellcheck shell=bash disable=SC2034
# Paths, logging and cache helpers that all scripts of the lab share. Sourced.
#
# Downloads and builds go to $CACHE/tmp first, and are renamed when they are complete. A path in the cache therefore
# never has partial content.

shopt -s inherit_errexit # `set -e` also applies inside $(…)

LAB=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
ROOT=$(dirname "$LAB")
CACHE=${XDG_CACHE_HOME:-$HOME/.cache}/kubeadm-ha
STATE=${XDG_STATE_HOME:-$HOME/.local/state}/kubeadm-ha
LOG=$CACHE/setup.log
ARCH=$(uname -m | sed 's/x86_64/amd64/; s/aarch64/arm64/')

# stack_kubernetes: prints the Kubernetes version in the stack configuration, or nothing if no version is set.
stack_kubernetes() {
  local file=$ROOT/stacks/Pulumi.${STACK:-lab}.yaml
  [[ ! -f $file ]] || sed -nE '/kubernetesVersion/{s/.*kubernetesVersion"?: *"?v?([0-9.]+).*/\1/p;q}' "$file"
}

# shellcheck source=lab/versions.sh
source "$LAB/versions.sh"

say() { printf 'lab: %s\n' "$*" >&2; }

# die TEXT...: prints a one-line error and exits. The text states what was found and what to do.
die() {
  printf 'lab: error: %s\n' "$*" >&2
  exit 1
}

# key PATH...: prints a 12-digit hexadecimal fingerprint of the contents and relative names of all files in the paths.
key() {
  (cd "$ROOT" && find "${@#"$ROOT"/}" -type f -print0 | LC_ALL=C sort -z | xargs -0 sha256sum) | sha256sum | cut -c1-12
}

# logged COMMAND...: appends the command's output to $LOG. On failure, prints the end of the log and exits.
logged() {
  printf '+ %s\n' "$*" >>"$LOG"
  "$@" >>"$LOG" 2>&1 && return
  tail -n 20 "$LOG" >&2
  die "'$1' failed; the full output is in $LOG"
}

# make_once PATH COMMAND ARG...: creates the directory PATH if it does not exist. Runs `COMMAND TMP ARG...` to fill an
# empty temporary directory TMP, and then renames TMP to PATH.
make_once() {
  local path=$1 maker=$2 tmp
  [[ -e $path ]] && return
  tmp=$(mktemp -d "$CACHE/tmp/XXXXXX")
  chmod 755 "$tmp"
  "$maker" "$tmp" "${@:3}"
  mkdir -p "$(dirname "$path")"
  mv -T "$tmp" "$path"
}

# setup_lock: waits until no other lab/setup runs, then holds its lock until this shell exits or closes descriptor 9.
setup_lock() {
  mkdir -p "$CACHE"
  exec 9>"$CACHE/setup.lock"
  if ! flock -n 9; then
    say "another lab/setup is running; waiting up to an hour for it to finish"
    flock -w 3600 9 ||
      die "the other lab/setup has not finished after an hour; check $LOG and 'fuser $CACHE/setup.lock'"
  fi
}

# make_aside PATH COMMAND ARG...: if PATH does not exist, lets COMMAND fill a temporary directory, and renames it to
# PATH. It is safe while lab/setup runs, because it has its own lock and its own temporary directory.
make_aside() {
  [[ ! -e $1 ]] || return 0
  local CACHE=$CACHE/aside
  setup_lock
  rm -rf "$CACHE/tmp"
  mkdir "$CACHE/tmp"
  make_once "$@"
  rm -rf "$CACHE/tmp"
  exec 9>&-
}

# at_least MINIMUM VERSION: succeeds if VERSION is the same as MINIMUM or newer.
at_least() { [[ -n $2 && $(printf '%s\n' "$1" "$2" | sort -V | head -n 1) == "$1" ]]; }

# The oldest Go and Node versions that the lab supports. Go 1.21 is enough, because it downloads any newer toolchain
# that a module requires. The functions below check the installed versions, and store them in GO_FOUND and NODE_FOUND.
GO_MINIMUM=1.21
NODE_MINIMUM=20
go_suits() {
  GO_FOUND=$(go env GOVERSION 2>/dev/null | sed 's/^go//') || GO_FOUND=''
  at_least $GO_MINIMUM "$GO_FOUND"
}
node_suits() {
  NODE_FOUND=$(node --version 2>/dev/null | tr -d v) || NODE_FOUND=''
  at_least $NODE_MINIMUM "$NODE_FOUND" && command -v npm >/dev/null
}

# apt_install PACKAGE...: installs the missing packages. It never removes a package: without --no-remove, installing
# runc would remove docker-ce.
apt_install() {
  local package missing=()
  for package; do
    dpkg-query -W -f '${db:Status-Status}' "$package" 2>/dev/null | grep -qx installed || missing+=("$package")
  done
  ((${#missing[@]})) || return 0
  [[ $EUID == 0 ]] || die "packages missing: ${missing[*]}; install them, or run as root"
  command -v apt-get >/dev/null ||
    die "packages missing: ${missing[*]}, and there is no apt-get; install them with this system's package manager"
  say "installing ${missing[*]} (up to 1 min)"
  {
    # Parallel setup jobs need this lock, because `apt-get update` fails instead of waiting for its own lock.
    flock 8
    logged apt-get -o DPkg::Lock::Timeout=300 update
    logged env DEBIAN_FRONTEND=noninteractive apt-get -o DPkg::Lock::Timeout=300 install -y --no-remove "${missing[@]}"
  } 8>"$CACHE/apt.lock"
}

# shell_scripts: lists the bash scripts that git tracks, one per line: *.sh, and any file with a bash shebang.
shell_scripts() {
  {
    git -C "$ROOT" ls-files '*.sh'
    git -C "$ROOT" grep -lIE '^#!.*\bbash$'
  } | sort -u
}

# These functions print the cache keys of the machines' container image and of the offline installation bundle. Each key
# is a hash of the source files. A new image recreates every machine, so the image's key depends only on the Debian
# release and the image's folder.
machine_key() { echo "$1-$(key "$LAB/$2")"; }
bundle_key() {
  local scripts=("$LAB"/{versions,sources,contents,machine,artifacts,images,packet-filter}.sh "$CONTENTS" "$NEXT_RELEASE")
  echo "$KUBERNETES-$(key "$RELEASES" "$LAB"/{machine,minimal-machine,pause,coredns,flannel} "${scripts[@]}")"
}

# bundle_path: prints the directory of the offline installation bundle. The directory is named after the checksum of its
# content, so a rebuild with the same result does not change the path that machines install from.
bundle_path() { readlink -e "$CACHE/bundle/$(bundle_key)"; }

# lab_json: prints the path of the file in which lab/setup records its results.
lab_json() { echo "$CACHE/lab-$(bundle_key).json"; }

# containers_conf: prints the path of podman's settings. The file exists only if this machine needs it (engine.sh).
containers_conf() { echo "$CACHE/containers.conf"; }
containers_conf_use() {
  [[ -f $(containers_conf) ]] || return 0
  CONTAINERS_CONF=$(containers_conf)
  export CONTAINERS_CONF
}

# stack_checkpoint STACK and salt_file STACK print the paths of the stack's state and of its encryption salt.
stack_checkpoint() { echo "$STATE/.pulumi/stacks/kubeadm-ha/$1.json"; }
salt_file() { echo "$STATE/project/stacks/Pulumi.$1.yaml"; }

# aws_state STACK: prints the directory of the stack's emulated AWS.
aws_state() { echo "$STATE/aws/$1"; }

# emulates_aws STACK: succeeds if the stack runs on an emulated AWS. A stack that has started there stays there.
emulates_aws() { [[ -d $(aws_state "$1") ]] || grep -qs '^ *lab:aws:' "$ROOT/stacks/Pulumi.$1.yaml"; }

# exec_in_network STACK COMMAND...: replaces this shell with a command that can reach the stack's machines.
exec_in_network() {
  ! emulates_aws "$1" || STACK=$1 exec "$LAB/aws/run" "${@:2}"
  exec "${@:2}"
}

# recover STACK: removes the locks and empty attribute files that crashed Pulumi runs left in the file backend. If a run
# is still in progress, prints its process ID.
recover() {
  local lock pid running=
  # Each run has one lock file: {"pid": …, "hostname": …, …}. A crash of this machine can leave the file empty.
  while read -r lock; do
    pid=$(grep -oE '"pid": *[0-9]+' "$lock" | grep -oE '[0-9]+$') || pid=unknown
    if [[ $pid != unknown && $(ps -o stat=,comm= -p "$pid") == [!Z]*pulumi* ]]; then
      running=$pid
    else
      say "removing the stale Pulumi lock of process $pid, which is no longer running"
      rm "$lock"
    fi
  done < <(find "$STATE/.pulumi/locks" -path "*/kubeadm-ha/$1/*.json" 2>/dev/null)
  if [[ -n $running ]]; then
    echo "$running"
  elif [[ -f $(stack_checkpoint "$1") ]]; then
    # Pulumi replaces a checkpoint atomically, but not its attributes file, which holds a checksum. An empty attributes
    # file causes an "EOF" error, but a missing file is accepted.
    find "$(dirname "$(stack_checkpoint "$1")")" -name "$1.json*.attrs" -empty -delete
  fi
}

# own_engines: lists the container engines that respond (podman, docker). Applies the lab's podman settings first.
own_engines() {
  local engine
  containers_conf_use
  for engine in podman docker; do
    ! "$engine" container ls --quiet >/dev/null 2>&1 || echo "$engine"
  done
}

# owner STACK: prints the label on the stack's containers, volumes and networks. It includes the Pulumi backend's URL,
# because a different user may have a stack with the same name.
owner() { echo "kubeadm-ha.owner=$1@file://$STATE"; }

# stopped STACK: lists the stack's stopped containers, one "ENGINE NAME" per line. Containers do not start automatically
# after the host reboots.
stopped() {
  local engine
  for engine in $(own_engines); do
    "$engine" container ls --all --filter "label=$(owner "$1")" --format '{{.Names}} {{.Status}}' |
      awk -v engine="$engine" '$2 == "Exited" { print engine, $1 }'
  done
}

# remains STACK [all]: lists the stack's containers, volumes and networks in removal order, one "ENGINE KIND ID" per
# line. With 'all', it also lists those of stacks that have the same name in a different Pulumi backend.
remains() {
  local engine kind all label
  label=$(owner "$1")
  # Filter by a single label, because podman and Docker combine multiple filters differently.
  [[ ${2:-} != all ]] || label=kubeadm-ha.stack=$1
  for engine in $(own_engines); do
    for kind in container volume network; do
      all=()
      [[ $kind != container ]] || all=(--all)
      "$engine" "$kind" ls --quiet "${all[@]}" --filter "label=$label" | sed "s/^/$engine $kind /"
    done
  done
}
