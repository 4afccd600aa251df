import type { Problem } from "../../util/problems";
import { addonProblems } from "./addons";
import { awsFitProblems } from "./aws";
import { backupProblems } from "./backup";
import { kubeletBindProblems } from "./bind-addresses";
import { certificateProblems } from "./certificates";
import { componentConfigProblems } from "./component-configs";
import { endpointProblems } from "./endpoint";
import { etcdProblems } from "./etcd";
import { etcdEndpointProblems } from "./etcd-endpoints";
import { familyProblems } from "./families";
import { unknownNameProblems } from "./flag-names";
import { flagProblems } from "./flags";
import { importedKeyProblems } from "./imported-keys";
import { installProblems } from "./install";
import { machineProblems } from "./machines";
import { networkProblems } from "./network";
import { nodeProblems } from "./nodes";
import { optionProblems } from "./options";
import type { ClusterPlan, Paths } from "./plan";
import { podProblems } from "./pods";
import { poolKubeletProblems } from "./pool-kubelet";
import { nameProblems } from "./resource-names";
import { securityProblems } from "./security";
import { workerProblems } from "./workers";

const checks = [
  machineProblems,
  nameProblems,
  nodeProblems,
  endpointProblems,
  etcdProblems,
  etcdEndpointProblems,
  backupProblems,
  installProblems,
  optionProblems,
  flagProblems,
  podProblems,
  componentConfigProblems,
  kubeletBindProblems,
  securityProblems,
  networkProblems,
  addonProblems,
  familyProblems,
  workerProblems,
  certificateProblems,
  importedKeyProblems,
  awsFitProblems,
];

/** The checks that read `kubelet`, apart from `unknownNameProblems`. */
const kubeletChecks = [componentConfigProblems, kubeletBindProblems, securityProblems];

/**
 * Runs all checks of the cluster's argument values and returns the errors, without side effects. The caller must first
 * validate the argument types against the schema.
 */
export function validate(plan: ClusterPlan, paths: Paths): Problem[] {
  return [
    ...runChecks(checks, plan, paths),
    ...poolKubeletProblems(plan, paths, (options) => runChecks(kubeletChecks, { ...plan, options }, paths)),
  ];
}

function runChecks(selected: typeof checks, plan: ClusterPlan, paths: Paths): Problem[] {
  const problems = selected.flatMap((check) => check(plan, paths));
  // Report an unknown flag, feature gate or field only if no other check has reported an error for the same option.
  const isReported = (at: string) => problems.some(({ path }) => at === path || at.startsWith(`${path}.`));
  return [...problems, ...unknownNameProblems(plan, paths).filter(({ path }) => !isReported(path))];
}
