import { spawnSync } from "node:child_process";
import type { ResourceKind } from "../../components/remote/step-kinds";
import { readState } from "../picture/state";
import { partsOf } from "../plan/parts";
import { parseUrn } from "../plan/urn";
import { say } from "../run-step";
import { stateOf } from "../stack";

/** The steps that run again for the node, and those that run again for the whole cluster. */
const ownSteps: ResourceKind[] = [
  "prepareHost",
  "installNode",
  "configureBalancer",
  "downloadCertificates",
  "joinControlPlane",
  "joinWorker",
  "updateControlPlane",
  "updateWorker",
  "scheduleRenewal",
  "protectHost",
];
const sharedSteps: ResourceKind[] = ["uploadCertificates", "revokeCredentials", "reconcileNodes", "verifyNetwork"];

/** Makes Pulumi repeat the steps that join a node. Only the Pulumi program can create the credentials for a join. */
export async function rejoin(
  cluster: string,
  node: string,
  { stack, yes }: { stack?: string; yes?: boolean },
): Promise<number> {
  if (!yes) {
    say(`${node} was reset. Add --yes to join it again with 'pulumi up'.`);
    return 1;
  }
  const replace = partsOf(readState(await stateOf(stack)))
    .steps.filter(({ owner }) => parseUrn(owner).name === cluster)
    .filter(
      ({ kind, machine }) => kind && (sharedSteps.includes(kind) || (ownSteps.includes(kind) && machine === node)),
    )
    .map(({ urn }) => `--replace=${urn}`);
  // The lab sets this variable, because its updates need a wrapper.
  const { KUBEADM_HA_PULUMI: pulumi = "pulumi" } = process.env;
  const succeeds = (...args: string[]): boolean =>
    spawnSync(pulumi, [...args, "--suppress-outputs", ...(stack ? ["--stack", stack] : [])], { stdio: "inherit" })
      .status === 0;
  const manually = `to apply the pending changes and join ${node}, run:\n  pulumi up ${replace.map((flag) => `'${flag}'`).join(" ")}`;
  if (!succeeds("preview", "--expect-no-changes"))
    throw new Error(`the preview failed or shows changes; nothing was changed; ${manually}`);
  if (!succeeds("up", "--yes", "--skip-preview", ...replace))
    throw new Error(`${node} did not join; fix the error above; ${manually}`);
  return 0;
}
