import { planBatches } from "../../components/machine-spec/order";
import type { ListedCluster, ListedMachine } from "../../components/remote/inventory";
import { selectMachines } from "../lib/stack/stack";

/** A machine, and the words that `reboot.sh state` printed on it. */
export interface Observed extends ListedMachine {
  states: string[];
}

/** Returns the machines that match all of the given criteria. */
export function select(
  cluster: Pick<ListedCluster, "machines" | "pools">,
  names: string[],
  { role, pool }: { role?: string; pool?: string },
): ListedMachine[] {
  const { pools = {} } = cluster;
  if (pool !== undefined && !Object.hasOwn(pools, pool))
    throw new Error(
      `--pool "${pool}" is unknown; the last 'pulumi up' recorded these pools: ${Object.keys(pools).join(", ") || "none"}`,
    );
  return selectMachines(cluster, names).filter(
    (machine) =>
      (role === undefined || machine.role === role) && (pool === undefined || pools[pool].includes(machine.name)),
  );
}

/** Returns the batches in which the machines reboot. The holder of the virtual IP is last, so that it moves only once. */
export function rebootOrder(machines: Observed[], batchSize?: number): Observed[][] {
  return planBatches(machines, batchSize, ({ states }) => {
    if (states.includes("started")) return "unfinished";
    return states.includes("holder") ? "last" : "normal";
  });
}
