#!/usr/bin/env bash
# Lets the delete command of a Pulumi resource check whether its machines are still in the Pulumi program. While the
# program runs, it writes temporary files for each of its machines (see listed.ts). Sourced, never run.
# Input files: `listed` has hashes that identify the machines, one per line. `owner` identifies the deleted resource.

# listed_still: succeeds if the running Pulumi program still contains a machine that this delete command would remove.
# The machine must then stay: Pulumi is only replacing the resource, or a different resource now manages the machine.
# Exits with an error if the program's files are lost or unreadable, or if Pulumi has exited.
listed_still() {
  local processes port folder
  processes=$(listed_processes)
  port=$(listed_own_port <<<"$processes")
  for folder in /tmp/kubeadm-ha-listed.* "${TMPDIR:-/tmp}"/kubeadm-ha-listed.*; do
    if [ -O "$folder" ] && listed_is_running "$folder" && listed_in "$folder"; then return 0; fi
  done
  # The process that removes a folder afterwards outlives both the program and the folder. Its arguments prove that the
  # program has listed machines. Without it, the stack is being destroyed, or the program no longer has a component.
  while read -r folder; do
    listed_is_running "$folder" || continue
    ! listed_in "$folder" || return 0
    grep -qsx start "$folder/index" || listed_refuse "$folder is lost or unreadable"
  done < <(sed -n "s/.* kubeadm-ha-listing ${port:-[0-9][0-9]*} //p" <<<"$processes")
  [ -z "$port" ] || listed_is_running "/kubeadm-ha-listed.$port" || listed_refuse "Pulumi is no longer running"
  return 1
}

# Prints the folders that the program of this Pulumi operation has created.
listed_own_folders() {
  local port folder
  port=$(listed_processes | listed_own_port)
  for folder in {/tmp,"${TMPDIR:-/tmp}"}/kubeadm-ha-listed."${port:+$port.}"*; do
    if [ -O "$folder" ] && listed_is_running "$folder"; then echo "$folder"; fi
  done
}

# listed_in FOLDER: succeeds if a file in FOLDER protects one of the machines.
listed_in() {
  local key owner state
  while read -r key; do
    [ -e "$1/$key" ] || grep -qsxF -- "$key" "$1/index" || continue
    { read -r owner state <"$1/$key" && [[ $state == register* ]]; } 2>/dev/null ||
      listed_refuse "$1/$key is lost or unreadable"
    # Ignore the file if the program registered the same resource that Pulumi is now deleting. That happens in
    # `pulumi destroy --run-program`, which must remove the machine although it is still in the program.
    [ "$owner $state" = "$(cat "$INPUT/owner") registered" ] || return 0
  done <"$INPUT/listed"
  return 1
}

listed_refuse() {
  fail "cannot check whether the machine is still in the configuration, because $1; nothing was removed" \
    "temporary files that stay until the end of the update" "run the same Pulumi command again"
}

# Prints "PID PARENT ARGUMENTS" for this user's processes. Small container images have no ps, and macOS has no /proc.
listed_processes() {
  local process stat
  ps -xww -o pid= -o ppid= -o args= 2>/dev/null || for process in /proc/[0-9]*; do
    if [ -O "$process" ] && read -r stat <"$process/stat"; then
      stat=${stat##*) ? }
      echo "${process##*/} ${stat%% *} $(tr '\0' ' ' <"$process/cmdline" | sed 's/ $//')"
    fi 2>/dev/null
  done
}

# Reads the output of listed_processes, and prints the port of the Pulumi operation that runs this script. It is an
# argument of the command provider. Prints nothing if there is no such ancestor; all operations are then checked.
listed_own_port() {
  awk -v pid=$$ '{ parent[$1] = $2; line[$1] = $0 }
    END {
      for (; pid in parent && pid > 0; pid = parent[pid])
        if (line[pid] ~ /pulumi-resource-command/ && match(line[pid], / 127\.0\.0\.1:[0-9]+$/)) {
          print substr(line[pid], RSTART + 11)
          exit
        }
    }'
}

# listed_is_running FOLDER: succeeds if the Pulumi operation that created the temporary FOLDER is still running. The
# folder's name contains the TCP port on which that Pulumi process listens.
listed_is_running() {
  local port=${1##*/kubeadm-ha-listed.}
  (exec 3<>"/dev/tcp/127.0.0.1/${port%%.*}") 2>/dev/null
}
