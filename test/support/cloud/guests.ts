// A model of what the scripts do on the VMs of the fake cloud, including their quorum checks.

import { readFirstKeys } from "../cloud-init/user-data";
import type { ReceivedStep, YesMachines } from "../pulumi/yes-machines";
import { type Cloud, isHealthy, isServing, isVoter, type Vm } from "./cloud";

/** Makes `servers` answer for the VMs. Returns the bastion through which they are reachable. */
export function connectGuests(cloud: Cloud, servers: YesMachines, port?: number) {
  servers.readHostKeys = (id) => {
    const { properties, isRetired, finalKey } = cloud.find(id);
    return [!isRetired && readFirstKeys(`${properties.userData}`).ecdsa_private, finalKey].filter(Boolean);
  };
  servers.onStep = (step) => {
    const vm = cloud.find(step.machine);
    scripts[step.script]?.(cloud, vm, step);
  };
  return servers.startBastion((host) => cloud.vms.find((vm) => vm.address === host && vm.isRunning)?.id, port);
}

function requireHealthy(vm: Vm): void {
  if (!isHealthy(vm)) throw new Error(`${vm.name} is not healthy`);
}

/** An etcd member that does not serve may always stop. */
function requireQuorum(cloud: Cloud, vm: Vm): void {
  const others = cloud.vms.filter((each) => each !== vm && isVoter(each.name) && isServing(each));
  if (isVoter(vm.name) && isServing(vm) && others.length < 2) throw new Error(`etcd has no quorum without ${vm.name}`);
}

function join(cloud: Cloud, vm: Vm): void {
  requireHealthy(vm);
  cloud.members.add(vm.name);
  cloud.act("join", vm, { isMember: true, isDrained: false });
}

function leave(cloud: Cloud, vm: Vm): void {
  if (!vm.isMember) return;
  requireQuorum(cloud, vm);
  cloud.act("leave", vm, { isMember: false });
}

const scripts: Record<string, (cloud: Cloud, vm: Vm, step: ReceivedStep) => unknown> = {
  "machines/vm/host-key.sh": (_, vm, { input }) => {
    if (`${vm.properties.userData}`.includes("exit 42")) throw new Error(`cloud-init on ${vm.name} failed`);
    Object.assign(vm, input.key ? { finalKey: `${input.key}\n` } : { isRetired: true });
  },
  "control-plane/join.sh": join,
  "workers/join.sh": join,
  "control-plane/leave.sh": leave,
  "workers/leave.sh": leave,

  "membership/write-allowlist.sh"(cloud, _, { args }) {
    for (const name of cloud.members) if (!args[0].split(",").includes(name)) cloud.members.delete(name);
  },

  "machines/vm/observe.sh"(cloud, _, { input, print }) {
    for (const [name, , address] of input.machines.split("\n").map((line) => line.split(" "))) {
      const isUp = cloud.vms.some((vm) => vm.address === address && isServing(vm));
      if (address) print(`${name} ${isUp ? "up" : "down"}\n`);
    }
  },

  "rollout/reboot/reboot.sh"(cloud, vm, { args: [action], input }) {
    if (action === "stop" && input.attempt) {
      requireQuorum(cloud, vm);
      cloud.act("drain", vm, { isDrained: true });
    } else if (action === "resume" && (vm.isDrained || input.attempt)) {
      requireHealthy(vm);
      cloud.act("resume", vm, { isDrained: false });
    }
  },
};
