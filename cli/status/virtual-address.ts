import { type Facts, isReachable } from "./facts";

/** The address that two load balancers share, and who has it; undefined where there is none. Pure. */
export function virtualAddress({ machines }: Facts): { address: string; holders: string[] } | undefined {
  const shared = Object.entries(machines).flatMap(([name, machine]) =>
    isReachable(machine) && machine.virtualAddress ? [{ name, ...machine.virtualAddress }] : [],
  );
  if (shared.length === 0) return undefined;
  return { address: shared[0].address, holders: shared.filter(({ here }) => here).map(({ name }) => name) };
}
