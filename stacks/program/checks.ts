import { validate } from "../../components/cluster/validation/checks";
import { placeholderEndpoint } from "../../components/cluster/validation/plan";
import { isManifest } from "../../components/recovery/format";
import { agentProblems } from "../../components/remote/agent";
import { notRecovered, type Problem } from "../../components/util/problems";
import { pathText, type SchemaError } from "../../components/util/schema-errors";
import { quote } from "../../components/util/shell-words";
import { leavesOf, propertyPath } from "../../components/util/tree";
import { selectSource } from "./machine-providers";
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
  const { machines, cluster, authorities, importedKeys } = config;
  const source = selectSource(machines);
  const controlPlaneEndpoint =
    cluster.controlPlaneEndpoint ?? (source.bringsEndpoint?.(machines) ? placeholderEndpoint : undefined);
  const placements = source.placements?.(machines) ?? {};
  const placed = (list: { name: string }[]) => list.map((machine) => ({ ...machine, aws: placements[machine.name] }));
  const { etcdMachines: etcd, ...lists } = byRole(machines, placed);
  const problems = [
    ...validate(
      { ...lists, etcd, options: { ...cluster, controlPlaneEndpoint, authorities, importedKeys } },
      configPaths,
    ),
    ...source.checks(machines, config),
  ];
  const missing = unrecoveredProblems(config);
  const skipped = [...reported, ...missing.map(({ path }) => path)];
  const others = problems.filter(
    (problem) => !skipped.some((path) => problem.path === path || problem.path.startsWith(`${path}.`)),
  );
  return [...missing, ...others];
}

/** Reports the placeholders that a recovery has left. An add-on can do without its manifest. */
function unrecoveredProblems({ machines, cluster }: Config): Problem[] {
  return leavesOf({ machines, cluster })
    .filter(({ keys, value }) => value === notRecovered && !isManifest(keys))
    .map(({ keys }) => ({
      path: pathText(keys),
      message: `could not be recovered; set it with: pulumi config set --secret --path ${quote(propertyPath(keys))}`,
    }));
}
