import type { Socket } from "node:dgram";
import { afterAll, beforeAll } from "vitest";
import type { Lab } from "../../support/cluster/lab";
import { provideMachines } from "../static-up/machines";
import { hasKvm, VirtualMachine } from "./machine";
import { serveTime } from "./ntp";

/** Registers hooks that create a cluster and boot a VM. The VM is configured as a worker, but has not joined yet. */
export function useClusterWithVm(lab: Lab, started: (vm: VirtualMachine) => void): void {
  let vm: VirtualMachine;
  let ntp: Socket;
  beforeAll(async () => {
    await lab.begin();
    const { gateway } = lab;
    vm = new VirtualMachine(lab, "vm-1", lab.another("vm-1", 41).address, gateway);
    await provideMachines(lab, []);
    // An emulated CPU cannot start kube-router and then flannel within the five minutes that a new node has.
    lab.configure({ cluster: { networkPolicy: hasKvm() } });
    await lab.up();
    ntp = await serveTime(gateway);
    await vm.start();
    lab.configure({ machines: { workerPools: [{ name: "general", machines: [vm.listed] }] } });
    started(vm);
  });
  afterAll(async () => {
    ntp?.close();
    await vm?.end();
    await lab.end();
  });
}
