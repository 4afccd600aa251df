// What the linter knows about commands that the project does not define.

import { expandBraces } from "./words";

const split = (names: string): Set<string> => new Set(names.trim().split(/\s+/).flatMap(expandBraces));

/** `eval` is left out, because the linter cannot check what it runs. */
export const builtins = split(`
  . : [ break cd command compgen continue echo exec exit false getopts hash jobs kill mapfile printf pwd read return
  set shift test trap true type umask unset wait`);

/** The binaries that scripts may run. Some are optional, and the scripts test whether they are installed. */
export const binaries = split(`
  age apt apt-cache apt-get apt-mark awk base64 basename bash blkid busctl cat chmod chronyc cloud-init cmp comm containerd
  cp ctr curl cut date dd df diff dirname dnf docker dpkg dpkg-deb dpkg-query du env etcd etcdctl etcdutl fallocate
  find findmnt firewall-cmd flock getconf getenforce getent gpg grep gzip haproxy head hostname id install ip
  ip{,6}tables{,-nft,-legacy}{,-save,-restore} ipset ipvsadm join journalctl keepalived kubeadm kubectl kubelet ln ls
  mkdir mkfs.ext4 mktemp modinfo modprobe mount mountpoint mv nft nginx nproc nsenter numfmt od openssl paste perl
  pgrep pkill podman ps python3 rclone readlink rm rmdir rpm runc sed semanage setenforce setpriv setsebool sh sha256sum
  sleep socat sort ss ssh ssh-add ssh-keygen sshd stat swapoff sync sysctl systemctl systemd-analyze
  systemd-detect-virt systemd-escape systemd-notify systemd-run tac tail tar tc timedatectl timeout touch tr ufw
  umount uname useradd wc xargs yum`);

/** The variables that bash or the login sets. */
export const shellVariables = split(`
  _ BASHPID BASH_REMATCH BASH_SOURCE EPOCHREALTIME EPOCHSECONDS EUID HOME HOSTNAME IFS OPTARG OPTIND PATH PIPESTATUS
  PPID PWD RANDOM SECONDS TMPDIR UID`);

/** The commands that run another command, with their options that take a value and their number of operands. */
const wrappers = new Map<string, { valued?: string[]; operands?: number }>([
  ["command", {}],
  ["env", { valued: ["-u"] }],
  ["exec", {}],
  ["flock", { valued: ["-w", "-E"], operands: 1 }],
  ["nsenter", { valued: ["-t"] }],
  ["setpriv", { valued: ["--pdeathsig"] }],
  ["systemd-run", {}],
  ["timeout", { valued: ["-k", "-s"], operands: 1 }],
  ["xargs", { valued: ["-d", "-n", "-I", "-P"] }],
]);

export const isWrapper = (name: string): boolean => wrappers.has(name);

/** Returns the index of the command in `words`, if `words[0]` is a wrapper such as `timeout` and runs a command. */
export function findWrapped(words: string[]): number | undefined {
  const wrapper = wrappers.get(words[0]);
  if (wrapper === undefined || (words[0] === "command" && /^-[vV]$/.test(words[1]))) return undefined;
  let index = 1;
  while (/^(-|\w+=)/.test(words[index] ?? "")) index += wrapper.valued?.includes(words[index]) ? 2 : 1;
  index += wrapper.operands ?? 0;
  return index < words.length ? index : undefined;
}

/** Returns the bash code in the arguments of `trap` or `bash -c`. */
export function findInlineCode(words: string[]): { code: string; isNewShell: boolean } | undefined {
  if (words[0] === "trap") return words[1].startsWith("-") ? undefined : { code: words[1], isNewShell: false };
  const index = words.findIndex((word, i) => word === "bash" && words[i + 1] === "-c");
  return index < 0 ? undefined : { code: words[index + 2], isNewShell: true };
}

/** Returns the variables that a builtin such as `read` sets. */
export function findAssignedNames([command, ...args]: string[]): string[] {
  if (command === "printf") return args[0] === "-v" ? [args[1]] : [];
  if (command === "getopts") return [args[1]];
  if (command !== "read" && command !== "mapfile") return [];
  const valued = command === "read" ? /^-\w*[dnNptu]$/ : /^-\w*[dnOsu]$/;
  return args.filter((arg, i) => !arg.startsWith("-") && !valued.test(args[i - 1] ?? ""));
}
