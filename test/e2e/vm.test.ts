import { beforeAll, describe, expect, test } from "vitest";
import { succeeds } from "../support/cluster/command";
import { type Any, Lab } from "../support/cluster/lab";
import { poll } from "../support/process";
import { readyNodes } from "./cluster/kubernetes";
import { useClusterWithVm } from "./vm/cluster";
import type { VirtualMachine } from "./vm/machine";

// A Debian 13 virtual machine joins a cluster of containers as a worker. Unlike a container, it has its own kernel,
// modules, swap, clock and boot.

const lab = new Lab("vm");
let vm: VirtualMachine;

const swap = () => vm.on("swapon --show=NAME --noheadings");
const modules = () => vm.on("lsmod | awk '$1 ~ /^(br_netfilter|overlay|vxlan)$/ { print $1 }' | sort | xargs");
const verified = "pod traffic and cluster DNS work on 4 nodes";

useClusterWithVm(lab, (started) => {
  vm = started;
});

// Fix the VM's preflight errors as their messages suggest. vm-preflight.test.ts tests those messages.
beforeAll(async () => {
  expect(await swap()).toBe("/swapfile\n");
  await vm.on(
    `firewall-cmd --permanent --add-port=10250/tcp --add-port=8472/udp
    firewall-cmd --permanent --zone=trusted --add-source=10.244.0.0/16
    firewall-cmd --reload
    systemctl enable --now systemd-timesyncd`,
    300,
  );
});

describe("a virtual machine as a worker", () => {
  test("joins the cluster, and its pods reach other nodes and DNS through firewalld", async () => {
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

  test("is Ready again after kubeadm-ha reboot, with its modules loaded and swap off", async () => {
    const bootId = async () => (await vm.on("cat /proc/sys/kernel/random/boot_id")).trim();
    const before = await bootId();
    await succeeds(lab, "reboot", "vm-1", "--yes");
    const boot = await bootId();
    expect(boot).not.toBe(before);
    expect((await lab.get("node", "vm-1")).spec.unschedulable).toBeUndefined();
    await poll("vm-1 to be Ready with a pod network", 300, async () => {
      expect((await lab.get("node", "vm-1")).status.nodeInfo.bootID).toBe(boot);
      expect(await readyNodes(lab)).toContain("vm-1");
      await vm.on("test -e /run/flannel/subnet.env");
    });
    expect(await modules()).toBe("br_netfilter overlay vxlan\n");
    expect(await swap()).toBe("");
    expect(await lab.up("--replace", "**-network-check-verify")).toContain(verified);
  });

  test("removal deletes its Node and resets it, and does not change its firewall", async () => {
    lab.configure({ machines: { workerPools: [{ name: "general", machines: [] }] } });
    await lab.up();
    expect((await lab.get("nodes")).items.map(({ metadata }: Any) => metadata.name)).toEqual(lab.controlPlanes);
    const left = `pgrep -l 'kubelet|flanneld|containerd' || true
      ls -d /usr/local/bin/kubelet /var/lib/kubeadm-ha /etc/modules-load.d/kubeadm-ha.conf /sys/class/net/flannel.1 2>/dev/null || true`;
    expect(await vm.on(left)).toBe("");
    expect(await vm.on("grep swap /etc/fstab")).toBe("/swapfile none swap sw 0 0\n");
    expect(await vm.on("firewall-cmd --zone=trusted --list-sources")).toBe("10.244.0.0/16\n");
  });
});
