// The shell code around every script on a machine.

import { scriptDocs } from "../util/manual";

/** The PATH for scripts on a machine. */
export const searchPath = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

/**
 * A command prefix that clears the environment of the SSH session, for three reasons:
 * - PAM sets proxy variables from /etc/environment. kubeadm would copy them into its manifests, and requests to the API
 *   servers would use the proxy.
 * - sudo's PATH lacks /usr/local on RHEL.
 * - A locale would translate output that scripts parse.
 *
 * Root's `~/.curlrc` may also set a proxy, so scripts use `curl -q` inside the cluster. GOGC=400 avoids most garbage
 * collection in short-lived Go binaries.
 */
const cleanEnvironment = `env -i HOME=/root PATH=${searchPath} LC_ALL=C GOGC=400 DEADLINE="$DEADLINE"`;

export const takenOverError = "error: a different stack has taken over";

/**
 * `timeout` kills a hung script this many seconds after its time limit. Normally the script exits by itself at the
 * limit, and reports what it was waiting for.
 */
export const gracePeriod = 15;

const count = "/var/lib/kubeadm-ha/takeovers";

/** Checks the machine's owner and takes the script's lock. The wait for the lock counts against the time limit. */
const start = `set -euo pipefail
umask 077
[ -z "$takeovers" ] || [ ! -s ${count} ] || [ "$(<${count})" -le "$takeovers" ] || {
  echo "${takenOverError} $HOSTNAME: ${count} is $(<${count}), but this stack has takeovers: $takeovers." \\
    "Use the stack that 'kubeadm-ha adopt' created, and discard this one (${scriptDocs}/recovery.md)" >&2
  exit 1
}
dir=/run/kubeadm-ha/$id
mkdir -p /run/kubeadm-ha
exec 9>"$dir.lock"
flock -w $((deadline - 5)) 9 || {
  echo "error: waited $SECONDS s for an earlier run of $script to finish on this machine (lock $dir.lock)" >&2
  exit 1
}
export DEADLINE=$((deadline - SECONDS))`;

const run = `${cleanEnvironment} bash "$dir/$script" "$@" </dev/null`;

/**
 * Creates the private folder "$dir", and defines the function `launch`, which runs the script in that folder. It reads
 * the variables `id`, `script`, `deadline` and `takeovers`.
 *
 * The folder is in memory, so it also takes bash's temporary files if the disk is full. After a failure the folder stays
 * until the next boot, and its file `rerun` runs the script again. Each script has its own lock file, so a second `pulumi
 * up` waits if an interrupted update left the same script running. Different scripts must not share a lock, because one
 * script may be waiting for the other's result.
 */
export const launcher = `${start}
rm -rf "$dir"
trap '[ $? != 0 ] || rm -rf "$dir"' EXIT
mkdir -p "$dir"/input
TMPDIR=$dir
{
  declare -p id script deadline takeovers
  printf 'set --'; for word; do printf ' %q' "$word"; done; echo
  cat
} >"$dir"/rerun <<'end_of_rerun'
${start}
exec timeout -k 10 $((deadline + ${gracePeriod})) ${run}
end_of_rerun
launch() { ${run}; }`;
