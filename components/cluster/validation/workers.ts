import { poolLabel } from "../../kubeadm/worker-configuration";
import { isDnsLabel } from "../../util/addresses";
import { checks, type Problem } from "../../util/problems";
import { extraPackageChecks } from "./install";
import { isLabelKey, isLabelValue, labelKeyRule, labelValueRule } from "./nodes";
import type { ClusterPlan, Paths } from "./plan";

/** Validates the names, labels, taints and packages of worker pools. */
export function workerProblems(plan: ClusterPlan, paths: Paths): Problem[] {
  const { problems, check } = checks();
  const key = (text: string, path: string) =>
    check(isLabelKey(text), path, `"${text}" is not a valid key; ${labelKeyRule}`);
  const value = (text: string, path: string) =>
    check(isLabelValue(text), path, `"${text}" is not a valid value; ${labelValueRule}`);
  plan.workerPools.forEach((pool, i) => {
    const path = `${paths.machines}workerPools[${i}]`;
    const first = plan.workerPools.findIndex(({ name }) => name === pool.name);
    check(
      first === i,
      `${path}.name`,
      `name "${pool.name}" is already used by ${paths.machines}workerPools[${first}]; choose a unique name`,
    );
    check(
      isDnsLabel(pool.name),
      `${path}.name`,
      `"${pool.name}" is not a DNS label; allowed: up to 63 lowercase letters, digits and hyphens (not first or last)`,
    );
    for (const [name, text] of Object.entries(pool.labels ?? {})) {
      const label = `${path}.labels.${name}`;
      key(name, label);
      value(text, label);
      check(name !== poolLabel, label, "is set automatically to the pool's name; remove it");
    }
    extraPackageChecks(pool.extraPackages, (ok, at, message) => check(ok, `${path}.${at}`, message));
    const seen = new Map<string, number>();
    pool.taints?.forEach((taint, j) => {
      const at = `${path}.taints[${j}]`;
      key(taint.key, `${at}.key`);
      value(taint.value ?? "", `${at}.value`);
      const same = seen.get(`${taint.key}:${taint.effect}`);
      check(same === undefined, at, `has the same key and effect as taints[${same}]; remove one of the two taints`);
      seen.set(`${taint.key}:${taint.effect}`, same ?? j);
    });
  });
  return problems;
}
