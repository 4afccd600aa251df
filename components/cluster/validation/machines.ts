import { nodeAddressProblems, placeProblems, reachProblems } from "../../machine-spec/checks";
import { machinesWithPaths } from "../../machine-spec/machine-lists";
import type { Problem } from "../../util/problems";
import { clusterSizes } from "../../util/quorum";
import type { ClusterPlan, Paths } from "./plan";

/** Validates the number of control-plane nodes, and the names and addresses of all machines. */
export function machineProblems(plan: ClusterPlan, paths: Paths): Problem[] {
  const count = plan.controlPlanes.length;
  const nodes = machinesWithPaths({ ...plan, loadBalancers: [], etcd: [] }, paths.machines);
  const all = machinesWithPaths(plan, paths.machines);
  const places = [...placeProblems(all), ...reachProblems(all), ...nodeAddressProblems(nodes)];
  if (clusterSizes.includes(count)) return places;
  return [
    {
      path: `${paths.machines}controlPlanes`,
      message:
        `${count} control-plane node${count === 1 ? "" : "s"}; allowed: 3, 5 or 7, with which etcd tolerates 1, 2 or ` +
        "3 failures (an even number does not improve fault tolerance)",
    },
    ...places,
  ];
}
