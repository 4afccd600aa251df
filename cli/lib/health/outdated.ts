// Finds what a restored backup or a machine's snapshot has returned to an earlier state than the stack.

import { describeOutdated } from "../stack/revision";
import { describeAllowlistDrift } from "./allowlist";
import { type Facts, isReachable } from "./facts";
import type { Finding } from "./finding";

export function allowlistFindings({ api, listed, stackless }: Facts): Finding[] {
  if (stackless || api.failure !== undefined || api.allowlist === undefined) return [];
  const found = describeAllowlistDrift(api.allowlist, listed);
  const fix = "run 'kubeadm-ha repair --rerun nodes --yes', or 'pulumi up' if the last update did not finish";
  return found === undefined ? [] : [{ severity: "degraded", on: "API", kind: "allowlist-outdated", found, fix }];
}

export function outdatedFindings({ machines, revisions = {} }: Facts): Finding[] {
  return Object.entries(machines).flatMap(([name, machine]): Finding[] => {
    // An unfinished operation is reported separately, and an incomplete inspection may have missed a key.
    if (!isReachable(machine) || !machine.whole || machine.operations.length > 0) return [];
    const [found, fix] = describeOutdated(name, machine.revision, revisions[name]) ?? [];
    return found && fix ? [{ severity: "degraded", on: name, kind: "machine-outdated", found, fix }] : [];
  });
}
