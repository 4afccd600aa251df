import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { root } from "../../../support/place";
import { Sandbox } from "../../../support/shell/sandbox";

const script = readFileSync(join(root, "cli/drill/fault.sh"), "utf8");

/** The cgroup of each fake process, by PID. The last process does not belong to Kubernetes. */
const processes = {
  11: "/kubepods.slice/kubepods-burstable.slice/cri-containerd-1.scope",
  12: "/system.slice/containerd.service",
  13: "/system.slice/ssh.service",
};

const programs = {
  "systemd-run": 'while [[ $1 == --* ]]; do shift; done; "$@"',
  "systemd-notify": "echo begun >>$there/events",
  systemctl: `case "$*" in
    is-active*kubelet | is-active*containerd) ;;
    is-active*) exit 3 ;;
    *) echo "systemctl $*" >>$there/events ;;
  esac`,
  nft: `if [ "$1" = -f ]; then echo "drop" $(tr -d { | grep -oE '[ds](port|addr) +[0-9.]+'); else echo "nft $*"; fi >>$there/events`,
  // SIGKILL and SIGTERM remove the fake process.
  kill: `echo "kill $*" >>$there/events
    case $1 in -KILL | -TERM) cd $there/proc && rm -r "\${@:2}" ;; esac`,
  pkill: 'echo "pkill $*" >>$there/events',
  sleep: "echo sleep >>$there/events",
};

/** Runs the drill's fault.sh in a sandbox, with fake binaries. Returns the actions that it took, in order. */
function fault(words: string[], more: Record<string, string> = {}) {
  const sandbox = new Sandbox({ ...programs, ...more });
  const { there } = sandbox;
  for (const [id, group] of Object.entries(processes)) sandbox.write(`proc/${id}/cgroup`, `0::${group}\n`);
  sandbox.write("etc/kubernetes/manifests/etcd.yaml", `    - --data-dir=${there}/data\n`);
  sandbox.write("data/member", "");
  sandbox.write("fault.sh", script.replaceAll(/(?<![\w/}])\/(etc|proc|run)\//g, `${there}/$1/`));
  const { status, stderr, read } = sandbox.run([join(there, "fault.sh"), ...words], { timeout: 20_000 });
  expect(read("run/kubeadm-ha/drill.sh")).toBe("");
  return { status, stderr, events: read("events").split("\n").slice(0, -1) };
}

const restoreNetwork = ["nft delete table inet kubeadm_ha_drill"];

test.each<[string, string[], string[]]>([
  [
    "power loss drops traffic before it kills the processes, and restarts the services afterwards",
    ["killed", "20", "2222"],
    [
      "drop dport 2222 sport 2222",
      "kill -KILL 11 12",
      "begun",
      "systemctl stop kubelet containerd",
      "sleep",
      ...restoreNetwork,
      "systemctl start kubelet containerd",
    ],
  ],
  [
    "a freeze suspends the processes and resumes them afterwards",
    ["frozen", "20", "22"],
    ["drop dport 22 sport 22", "kill -STOP 11 12", "begun", "sleep", ...restoreNetwork, "kill -CONT 11 12"],
  ],
  [
    "a shutdown terminates the processes before it drops traffic",
    ["stopped", "20", "22"],
    [
      "begun",
      "systemctl stop kubelet containerd",
      "kill -TERM 11 12",
      "drop dport 22 sport 22",
      "sleep",
      ...restoreNetwork,
      "systemctl start kubelet containerd",
    ],
  ],
  [
    "a kubelet fault stops only the kubelet",
    ["kubelet", "20"],
    ["systemctl stop kubelet", "begun", "sleep", ...restoreNetwork, "kill -CONT 11 12", "systemctl start kubelet"],
  ],
  [
    "a link fault drops traffic to and from one address",
    ["link", "20", "10.0.0.12"],
    ["drop saddr 10.0.0.12 daddr 10.0.0.12", "begun", "sleep", ...restoreNetwork, "kill -CONT 11 12"],
  ],
  ["a process fault kills the process once", ["process", "20", "etcd"], ["pkill -KILL -x etcd"]],
])("%s", (_, words, events) => {
  expect(fault(words)).toEqual({ status: 0, stderr: "", events });
});

/**
 * Returns a fake findmnt(8). Each entry of `mounts` is "DEVICE MOUNT_POINT". With `--target`, the fake lists only the
 * mounts at /var/lib/etcd.
 */
const findmnt = (...mounts: string[]) => `
  all='${mounts.join("\n")}'
  case "$*" in *--target*) all=$(grep '/var/lib/etcd$' <<<"$all") ;; esac
  case "$*" in *TARGET*) echo "$all" ;; *) cut -d' ' -f1 <<<"$all" ;; esac`;

test.each([
  ["a disk that hides an earlier mount", "8:2 /var/lib/etcd"],
  ["the etcd volume of an EC2 instance", "8:1 /var/lib/kubeadm-ha/etcd-volume"],
])("a disk fault fills %s, and cleans up afterwards", (_, earlier) => {
  const full = {
    findmnt: findmnt(earlier, "8:1 /var/lib/etcd"),
    fallocate: 'echo "fallocate $2" >>$there/events',
    stat: "echo '1024 * 4096'",
  };
  const { status, events } = fault(["full", "20"], full);
  expect({ status, events }).toEqual({
    status: 0,
    events: ["fallocate 3145728", "begun", "sleep", ...restoreNetwork, "kill -CONT 11 12"],
  });
});

test("exits with status 3 if the etcd disk is shared or the process is not running", () => {
  const shared = { findmnt: findmnt("8:1 /var/lib/etcd", "8:1 /var/lib") };
  expect(fault(["full", "20"], shared)).toEqual({
    status: 3,
    stderr: expect.stringMatching(/^error: etcd .*not .*dedicated disk\n$/),
    events: [],
  });
  expect(fault(["process", "0", "etcd"], { pkill: "exit 1" })).toMatchObject({
    status: 3,
    stderr: expect.stringMatching(/^error: no etcd process .*\n$/),
  });
});
