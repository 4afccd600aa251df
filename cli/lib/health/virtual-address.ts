import { runsBalancer } from "../roles";
import { type Facts, isReachable } from "./facts";
import type { Found } from "./finding";

/** Returns the virtual IP and the reachable load balancers that hold it, or undefined if there is no virtual IP. */
export function virtualAddress({ machines }: Facts): { address: string; holders: string[] } | undefined {
  const shared = Object.entries(machines).flatMap(([name, machine]) =>
    isReachable(machine) && machine.virtualAddress ? [{ name, ...machine.virtualAddress }] : [],
  );
  if (shared.length === 0) return undefined;
  return { address: shared[0].address, holders: shared.filter(({ here }) => here).map(({ name }) => name) };
}

/**
 * Reports each machine that answers for the virtual IP and is not in the stack. Reports nothing unless the MAC
 * addresses of all load balancers are known.
 */
export function foreignHolders(facts: Facts): Found[] {
  const balancers = facts.listed
    .filter((each) => runsBalancer(facts, each))
    .map(({ name }) => facts.machines[name])
    .map((machine) => (isReachable(machine) ? machine.virtualAddress : undefined));
  if (facts.stackless || !balancers.every((each) => each?.ownMacs)) return [];
  const own = balancers.flatMap((each) => each?.ownMacs ?? []);
  const foreign = balancers.flatMap((each) => each?.holderMacs ?? []).filter((mac) => !own.includes(mac));
  return [...new Set(foreign)].map((mac) => [
    "virtual-ip-foreign-holder",
    `a machine that is not in the stack answers for the virtual IP ${balancers[0]?.address}; its MAC address is ${mac}`,
    "if it is a removed machine, power it off or run 'systemctl disable --now keepalived' on it; otherwise remove the " +
      "address from that machine",
  ]);
}

/** Reports the listed machines that cannot hold the virtual IP, as after a failed update that began to remove them. */
export function excludedBalancers({ machines }: Facts): [name: string, found: Found][] {
  return Object.entries(machines)
    .filter(([, machine]) => isReachable(machine) && machine.virtualAddress?.removed)
    .map(([name]) => [
      name,
      [
        "load-balancer-misconfigured",
        "the machine cannot hold the virtual IP, because another load balancer reports it as removed",
        `run 'pulumi up'; if that changes nothing, run 'kubeadm-ha repair --rerun join ${name} --yes'`,
      ],
    ]);
}
