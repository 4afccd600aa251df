import { describe, expect, test } from "vitest";
import { controlPlane, joining, left, machineWith, reset, run, stays, theirs } from "../../../../support/shell/left";

describe("the reset of a control-plane node", () => {
  test("restores the original files and modes, and is idempotent", () => {
    const { machine, before } = controlPlane();
    const { status, stderr } = run(machine);
    expect(status, stderr).toBe(0);
    expect(stderr).toMatch(/ was reset in \d+ s\n$/);
    expect(left(machine)).toEqual(before.filter(stays));
    const directories = machine.below("/etc").concat(machine.below("/var/lib"));
    expect(directories.filter((name) => /kubeadm|kubelet|certs\.d|manifests/.test(name))).toEqual([]);
    const calls = machine.read("calls").split("\n");
    expect(calls).toEqual(expect.arrayContaining(["systemctl stop kubelet", "systemctl stop containerd"]));
    expect(calls).toEqual(expect.arrayContaining(["systemctl disable --quiet kubelet", "ip link delete cni0"]));
    expect(calls).toContain("kill -KILL 4194305 4194306");
    expect(calls).toContain("ip netns delete cni-1");
    const again = run(machine);
    expect(again.status, again.stderr).toBe(0);
    expect(left(machine)).toEqual(before.filter(stays));
    const more = machine
      .read("calls")
      .split("\n")
      .slice(calls.length - 1);
    expect(more.filter((line) => !/^systemctl daemon-reload|^$/.test(line))).toEqual([]);
  });

  test.each([
    "reset_network",
    "reset_kubelet",
    "reset_configuration",
    "reset_software_containerd_data",
    "reset_software_by_name",
    "reset_state",
  ])("completes on a second run if it was interrupted before %s", (part) => {
    const { machine, before } = controlPlane();
    const interrupt = `set -o functrace; trap '[ "$BASH_COMMAND" != ${part} ] || exit 9' DEBUG`;
    expect(run(machine, `${interrupt}; reset_node`).status).toBe(9);
    expect(run(machine).status).toBe(0);
    expect(left(machine)).toEqual(before.filter(stays));
  });

  test("completes on a second run if it was interrupted while it restored files", () => {
    const { machine, before } = controlPlane();
    const { status } = run(
      machine,
      'n=0; rmdir() { n=$((n + 1)); [ $n -lt 8 ] || exit 9; command rmdir "$@"; }; reset_node',
    );
    expect(status).toBe(9);
    expect(run(machine).status).toBe(0);
    expect(left(machine)).toEqual(before.filter(stays));
  });

  test("deletes the pod logs in a custom podLogsDir, and keeps the other files there", () => {
    const { machine } = controlPlane();
    machine.write("/var/lib/kubelet/config.yaml", `podLogsDir: ${machine.root}/var/pod logs\n`);
    machine.write("/var/pod logs/kube-system_etcd-cp-1_0123456789abcdef0123456789abcdef/etcd/0.log", "x\n");
    machine.write("/var/pod logs/default_web_01234567-89ab-cdef-0123-456789abcdef/web/0.log", "x\n");
    machine.write("/var/pod logs/audit_2026_01/notes", "x\n");
    const { status, stderr } = run(machine);
    expect(status, stderr).toBe(0);
    expect(machine.below("/var/pod logs")).toEqual(["audit_2026_01", "audit_2026_01/notes"]);
  });

  test("works without kubeadm and with an unresponsive containerd", () => {
    const { machine, before } = controlPlane({
      ctr: "exec sleep 60",
      timeout: '[ "$2" != ctr ] || exit 124\nexec /usr/bin/timeout "$@"',
    });
    expect(run(machine).status).toBe(0);
    expect(left(machine)).toEqual(before.filter(stays));
  });

  test("unmounts pod volumes, and fails without deleting their data if it cannot unmount them", () => {
    const volume = "/var/lib/kubelet/pods/1/volumes/data";
    const mounted = (umount: string) => {
      const { machine } = controlPlane({ umount });
      machine.write(`${volume}/file`, "users\n");
      const line = (path: string) => `1 2 0:1 / ${machine.root}${path} rw - nfs x rw\n`;
      machine.write("/proc/self/mountinfo", `${line("/var/lib/kubelet")}${line(volume)}`);
      return machine;
    };
    const stuck = mounted("exit 1");
    const { status, stderr } = run(stuck);
    expect(status).toBe(1);
    expect(stderr).toContain("still mounted");
    expect(stderr).toContain(volume);
    expect(stuck.files()).toContain(`${volume}/file 644 users|`);
    const free = mounted(
      `for last; do :; done; rm -r "$last"; sed -i "\\\\| $last |d" $there/root/proc/self/mountinfo`,
    );
    expect(run(free).status).toBe(0);
    expect(free.read("calls")).toContain(`umount ${free.root}${volume}\n`);
    expect(free.read("calls")).not.toContain(`umount ${free.root}/var/lib/kubelet\n`);
  });

  test("kills pod processes and their shims, but not those of a nested node or of other software", () => {
    const { machine } = controlPlane();
    const shim = ["/usr/bin/containerd-shim-runc-v2", "-namespace", "k8s.io", "-id", "x", "-address"];
    const commands: Record<string, string[]> = {
      4194301: [...shim, "/run/containerd/containerd.sock"],
      4194302: [...shim, "/run/containerd/containerd.sock"],
      4194303: [...shim.slice(0, 2), "moby", ...shim.slice(3), "/run/containerd/containerd.sock"],
      4194304: [...shim, "/run/k3s/containerd/containerd.sock"],
    };
    for (const [pid, words] of Object.entries(commands))
      machine.write(`/proc/${pid}/cmdline`, `${words.join("\0")}\0`.replaceAll("\0/run", `\0${machine.root}/run`));
    machine.write("/sys/fs/cgroup/machine.slice/x/kubepods.slice/cgroup.procs", "4194307\n");
    const { status, stdout, stderr } = run(
      machine,
      `for pid in self ${Object.keys(commands).join(" ")}; do
         mkdir -p /proc/$pid/ns; ln -s "pid:[$([ $pid = 4194302 ] && echo 2 || echo 1)]" /proc/$pid/ns/pid
       done
       reset_pods_processes | sort -u | xargs`,
    );
    expect({ status, stdout }, stderr).toEqual({ status: 0, stdout: "4194301 4194305 4194306\n" });
  });

  test("changes nothing if the kubelet does not stop", () => {
    const { machine } = controlPlane({ systemctl: '[ "$1" != show ] || echo deactivating' });
    const before = left(machine);
    const { status, stderr } = run(machine);
    expect(status).toBe(1);
    expect(stderr).toMatch(/error: cannot stop kubelet .*deactivating/);
    expect(left(machine)).toEqual(before);
  });

  test("keeps a volume that is mounted in the state directory", () => {
    const { machine } = controlPlane();
    machine.write("/var/lib/kubeadm-ha/etcd-volume/i-1/member", "data\n");
    machine.write("/etc/fstab", `/dev/nvme1n1 ${machine.root}/var/lib/kubeadm-ha/etcd-volume ext4 nofail 0 0\n`);
    expect(run(machine).status).toBe(0);
    expect(machine.below("/var/lib/kubeadm-ha")).toEqual(["etcd-volume", "etcd-volume/i-1", "etcd-volume/i-1/member"]);
  });
});

describe("the ownership check of a reset", () => {
  const { machine } = controlPlane();
  const before = left(machine);

  test("rejects a node of a different cluster, and changes nothing", () => {
    machine.input("pki/ca.crt", "another CA\n");
    const { status, stderr } = run(machine);
    expect(status).toBe(1);
    expect(stderr).toMatch(/^error: .* different cluster.* SHA-256 /);
    expect(left(machine)).toEqual(before);
  });

  test("rejects a node if the input has no CA, and changes nothing", () => {
    const { status, stderr } = run(machine, 'rm "$INPUT/pki/ca.crt"; reset_node');
    expect(status).toBe(1);
    expect(stderr).toMatch(/^error: .*input has no CA/);
    expect(left(machine)).toEqual(before);
  });

  test("needs no CA for a partly installed machine that is in no cluster", () => {
    const half = machineWith(theirs);
    const original = half.files();
    half.run(reset, joining);
    const { status, stderr } = run(half, 'rm "$INPUT/pki/ca.crt"; reset_node');
    expect(status, stderr).toBe(0);
    expect(left(half)).toEqual(original.filter(stays));
    expect(half.read("calls")).not.toMatch(/ctr|kill|nft|link delete/);
  });

  test("changes nothing on a machine that kubeadm-ha never managed", () => {
    const other = machineWith([...theirs, ["/etc/kubernetes/admin.conf", "of another cluster\n"]]);
    const original = other.files();
    expect(run(other).status).toBe(0);
    expect(other.files()).toEqual(original);
  });
});
