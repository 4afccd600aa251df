import { validate } from "../../components/cluster/validation/checks";
import { placeholderEndpoint } from "../../components/cluster/validation/plan";
import { agentProblems } from "../../components/remote/agent";
import type { Problem } from "../../components/util/problems";
import type { SchemaError } from "../../components/util/schema-errors";
import { sourceOf } from "./machine-providers";
import { configPaths } from "./machine-providers/lists";
import { byRole } from "./machine-providers/source";
import type { Config } from "./schema";

/** Reports problems on the computer that runs Pulumi, such as an SSH agent that is not running. */
export function environmentProblems(): SchemaError[] {
  return agentProblems().map((problem) => ({ ...problem, keys: [problem.path] }));
}

/**
 * Reports problems that the schema cannot detect. Skips the paths in `reported` and the keys nested in them, because
 * they already have a schema error.
 */
export function semanticProblems(config: Config, reported: string[] = []): Problem[] {
  const { machines, cluster, authorities } = config;
  const source = sourceOf(machines);
  const controlPlaneEndpoint =
    cluster.controlPlaneEndpoint ?? (source.bringsEndpoint?.(machines) ? placeholderEndpoint : undefined);
  const placements = source.placements?.(machines) ?? {};
  const placed = (list: { name: string }[]) => list.map((machine) => ({ ...machine, aws: placements[machine.name] }));
  const { etcdMachines: etcd, ...lists } = byRole(machines, placed);
  const problems = [
    ...validate({ ...lists, etcd, options: { ...cluster, controlPlaneEndpoint, authorities } }, configPaths),
    ...source.checks(machines, config),
  ];
  return problems.filter(
    (problem) => !reported.some((path) => problem.path === path || problem.path.startsWith(`${path}.`)),
  );
}
