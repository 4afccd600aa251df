import { describe, expect, test } from "vitest";
import { Lab } from "../support/cluster/lab";
import { firewallCommands, refusedUp } from "./first-run/refusal";
import { useClusterWithVm } from "./vm/cluster";
import type { VirtualMachine } from "./vm/machine";

const lab = new Lab("vm-preflight");
let vm: VirtualMachine;
useClusterWithVm(lab, (started) => {
  vm = started;
});

describe("up refuses a machine before it installs anything", () => {
  test("if firewalld has the ports open but does not forward pod traffic, with the commands that fix it", async () => {
    await vm.on("firewall-cmd --permanent --add-port=10250/tcp --add-port=8472/udp; firewall-cmd --reload");
    const commands = firewallCommands(await refusedUp(lab), "vm-1");
    expect(commands).toEqual([
      "firewall-cmd --permanent --zone=trusted --add-source=10.244.0.0/16",
      "firewall-cmd --reload",
    ]);
    await vm.on(commands.join("\n"));
  });

  test("if it has no time synchronization service", async () => {
    expect(await refusedUp(lab)).toMatch(/error: vm-1 has no time synchronization service/);
    await vm.on("systemctl enable --now systemd-timesyncd");
  });

  test("if its kernel cannot load br_netfilter", async () => {
    await vm.on("echo 'install br_netfilter /bin/false' >/etc/modprobe.d/missing.conf");
    expect(await refusedUp(lab)).toMatch(/error: .* vm-1 cannot load br_netfilter/);
    await vm.on("rm /etc/modprobe.d/missing.conf; test ! -e /usr/local/bin/kubelet");
  });
});
