import type { ListedCluster, ListedMachine } from "../../components/remote/inventory";
import { batches } from "../../components/util/batches";
import { roles } from "../lib/roles";
import { machinesNamed } from "../lib/stack/stack";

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
  return machinesNamed(cluster, names).filter(
    (machine) =>
      (role === undefined || machine.role === role) && (pool === undefined || pools[pool].includes(machine.name)),
  );
}

/**
 * Returns the batches in which the machines reboot. A machine whose reboot was interrupted comes first in its role. The
 * holder of the virtual IP comes last, so that the address moves only once.
 */
export function rebootOrder(machines: Observed[], batchSize?: number): Observed[][] {
  const rank = ({ states }: Observed): number => (states.includes("started") ? -1 : Number(states.includes("holder")));
  return roles.flatMap((role) =>
    batches(
      machines.filter((machine) => machine.role === role).sort((a, b) => rank(a) - rank(b)),
      role === "worker" ? batchSize : 1,
    ),
  );
}
