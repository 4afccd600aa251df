import type { Socket } from "node:dgram";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { type Any, Lab } from "../support/cluster/lab";
import { poll } from "../support/process";
import { readyNodes } from "./cluster/kubernetes";
import { firewallCommands, refusedUp } from "./first-run/refusal";
import { provideMachines } from "./static-up/machines";
import { VirtualMachine } from "./vm/machine";
import { serveTime } from "./vm/ntp";

// A Debian 13 virtual machine joins a cluster of containers as a worker. Unlike a container, it has its own kernel,
// modules, swap, clock and boot.

const lab = new Lab("vm");
let vm: VirtualMachine;
let ntp: Socket;

const setWorkers = (machines: Any[]) => lab.configure({ machines: { workerPools: [{ name: "general", machines }] } });
const swap = () => vm.on("swapon --show=NAME --noheadings");
const modules = () => vm.on("lsmod | awk '$1 ~ /^(br_netfilter|overlay|vxlan)$/ { print $1 }' | sort | xargs");
const verified = "pod traffic and cluster DNS work on 4 nodes";

beforeAll(async () => {
  await lab.begin();
  const { gateway } = lab;
  vm = new VirtualMachine(lab, "vm-1", lab.another("vm-1", 41).address, gateway);
  await provideMachines(lab, []);
  await lab.up();
  ntp = await serveTime(gateway);
  await vm.start();
  setWorkers([vm.listed]);
});
afterAll(async () => {
  ntp?.close();
  await vm?.end();
  await lab.end();
});

describe("before anything is installed, the machine is refused", () => {
  test("if firewalld has the ports open but does not forward pod traffic, with the commands that fix it", async () => {
    expect(await swap()).toBe("/swapfile\n");
    await vm.on("firewall-cmd --permanent --add-port=10250/tcp --add-port=8472/udp; firewall-cmd --reload");
    const commands = firewallCommands(await refusedUp(lab), "vm-1");
    expect(commands).toEqual([
      "firewall-cmd --permanent --zone=trusted --add-source=10.244.0.0/16",
      "firewall-cmd --reload",
    ]);
    await vm.on(commands.join("\n"));
  });

  test("if it has no time service", async () => {
    expect(await refusedUp(lab)).toMatch(/error: .*clock of vm-1/);
    await vm.on("systemctl enable --now systemd-timesyncd");
  });

  test("if its kernel cannot load br_netfilter", async () => {
    await vm.on("echo 'install br_netfilter /bin/false' >/etc/modprobe.d/missing.conf");
    expect(await refusedUp(lab)).toMatch(/error: .* vm-1 cannot load br_netfilter/);
    await vm.on("rm /etc/modprobe.d/missing.conf; test ! -e /usr/local/bin/kubelet");
  });
});

describe("as a worker", () => {
  test("it joins, and its pods reach other nodes and DNS through firewalld", async () => {
    expect(await lab.up()).toContain(verified);
    expect(await readyNodes(lab)).toContain("vm-1");
    expect(await vm.on("firewall-cmd --state")).toBe("running\n");
  });

  test("its pods run under cgroup v2", async () => {
    expect(await vm.on("stat -fc %T /sys/fs/cgroup")).toBe("cgroup2fs\n");
    expect(await vm.on("cat /proc/$(pidof flanneld)/cgroup")).toMatch(/^0::\/kubepods\.slice\//);
  });

  test("its modules are loaded, swap is off, and its clock is synchronized", async () => {
    expect(await modules()).toBe("br_netfilter overlay vxlan\n");
    expect(await swap()).toBe("");
    expect(await vm.on("timedatectl show --property=NTPSynchronized --value")).toBe("yes\n");
  });

  test("after a reboot, all of that holds without a run of Pulumi", async () => {
    await vm.reboot();
    const boot = (await vm.on("cat /proc/sys/kernel/random/boot_id")).trim();
    await poll("vm-1 to be Ready with a pod network", 300, async () => {
      expect((await lab.get("node", "vm-1")).status.nodeInfo.bootID).toBe(boot);
      expect(await readyNodes(lab)).toContain("vm-1");
      await vm.on("test -e /run/flannel/subnet.env");
    });
    expect(await modules()).toBe("br_netfilter overlay vxlan\n");
    expect(await swap()).toBe("");
    expect(await lab.up("--replace", "**-network-check-verify")).toContain(verified);
  });

  test("removal deletes its Node and resets it, and leaves its firewall alone", async () => {
    setWorkers([]);
    await lab.up();
    expect((await lab.get("nodes")).items.map(({ metadata }: Any) => metadata.name)).toEqual(lab.controlPlanes);
    const left = `pgrep -l 'kubelet|flanneld|containerd' || true
      ls -d /usr/local/bin/kubelet /var/lib/kubeadm-ha /etc/modules-load.d/kubeadm-ha.conf /sys/class/net/flannel.1 2>/dev/null || true`;
    expect(await vm.on(left)).toBe("");
    expect(await vm.on("grep swap /etc/fstab")).toBe("/swapfile none swap sw 0 0\n");
    expect(await vm.on("firewall-cmd --zone=trusted --list-sources")).toBe("10.244.0.0/16\n");
  });
});
