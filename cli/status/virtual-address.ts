import { type Facts, isReachable } from "./facts";

/** Returns the virtual IP and the reachable load balancers that hold it, or undefined if there is no virtual IP. */
export function virtualAddress({ machines }: Facts): { address: string; holders: string[] } | undefined {
  const shared = Object.entries(machines).flatMap(([name, machine]) =>
    isReachable(machine) && machine.virtualAddress ? [{ name, ...machine.virtualAddress }] : [],
  );
  if (shared.length === 0) return undefined;
  return { address: shared[0].address, holders: shared.filter(({ here }) => here).map(({ name }) => name) };
}
