import { validate } from "../../components/cluster/validation/checks";
import { placeholderEndpoint } from "../../components/cluster/validation/plan";
import { agentProblems } from "../../components/remote/agent";
import type { Problem } from "../../components/util/problems";
import type { SchemaError } from "../../components/util/schema-errors";
import { sourceOf } from "./machine-providers";
import { configPaths } from "./machine-providers/lists";
import type { Config } from "./schema";

/** What is wrong around the program, before anything is made: every source has machines that SSH reaches. */
export function environmentProblems(): SchemaError[] {
  return agentProblems().map((problem) => ({ ...problem, keys: [problem.path] }));
}

/** Problems that no schema sees. Those at or below a path that has a schema error already are left out. */
export function semanticProblems(config: Config, known: string[] = []): Problem[] {
  const { machines, cluster, authorities } = config;
  const source = sourceOf(machines);
  const controlPlaneEndpoint =
    cluster.controlPlaneEndpoint ?? (source.bringsEndpoint?.(machines) ? placeholderEndpoint : undefined);
  const placements = source.placements?.(machines) ?? {};
  const placed = (list: { name: string }[]) => list.map((machine) => ({ ...machine, aws: placements[machine.name] }));
  const lists = {
    controlPlanes: placed(machines.controlPlanes),
    loadBalancers: placed(machines.loadBalancers),
    etcd: placed(machines.etcd),
    workerPools: machines.workerPools.map((pool) => ({ ...pool, machines: placed(pool.machines) })),
  };
  const problems = [
    ...validate({ ...lists, options: { ...cluster, controlPlaneEndpoint, authorities } }, configPaths),
    ...source.checks(machines, config),
  ];
  return problems.filter(
    (problem) => !known.some((path) => problem.path === path || problem.path.startsWith(`${path}.`)),
  );
}
