import { execFile } from "node:child_process";
import * as pulumi from "@pulumi/pulumi";
import { instanceOf, type MachineArgs } from "../machine-spec/machine";
import { takenOverError } from "../remote/launcher";
import { type RemoteStepText, renderStep } from "../remote/render";
import { shellSources } from "../remote/sources";
import { sshBundle } from "../remote/ssh-bundle";
import type { ManagedMachine } from "../remote/takeovers";
import { userError } from "../util/errors";
import { fingerprint } from "../util/fingerprint";
import { visible } from "../util/problems";
import { enginePort, knownValue } from "../util/sdk-internals";

/**
 * Fails if a different stack has taken over one of the machines. Each step checks that too, but an update could first
 * prepare a new machine, or run a delete command that an earlier release has stored. An update without such work needs no
 * check. Other errors are left to the steps, so that an update can replace a broken machine.
 */
export async function refuseTakenOver(machines: ManagedMachine[]): Promise<void> {
  if (pulumi.runtime.isDryRun() || enginePort() === undefined) return;
  const command = { kind: "checkOwner", args: (): string[] => [], input: {}, deadline: 10 } as const;
  const render = (step: RemoteStepText): string => renderStep({ ...step, sources: shellSources(step.script) });
  const files = await knownValue(sshBundle(machines, { command }, render));
  if (files === undefined) return;
  const script = "remote/run-on-each.sh";
  const input = { ...files, limit: "10", skipped: "" };
  const errors = await new Promise<string>((resolve) => {
    const { stdin } = execFile("bash", ["-s"], (_error, _stdout, stderr) => resolve(stderr));
    stdin?.on("error", () => {}).end(renderStep({ script, sources: shellSources(script), input, deadline: 60 }));
  });
  const refusal = errors.split("\n").find((line) => line.startsWith(takenOverError));
  if (refusal !== undefined) throw userError(visible(refusal.replace("error: ", "")));
}

/** Returns a hash that changes when a machine is added, removed or replaced. */
export async function machinesRevision(machines: MachineArgs[]): Promise<string> {
  const instances = await knownValue(pulumi.all(machines.map(instanceOf)));
  return fingerprint(JSON.stringify([machines.map(({ name }) => name), instances]));
}
