// Adopts a cluster that was created with kubeadm. The user's own ssh connects to its machines.

import { writeFileSync } from "node:fs";
import { collect } from "../lib/facts/collect";
import type { Connected } from "../lib/login/connect";
import { exists, newStackPath } from "../lib/new-stack/config";
import { renderEncryption } from "../lib/new-stack/encryption";
import { printNextSteps, saveStack } from "../lib/new-stack/new-stack";
import { proxyConfig } from "../lib/new-stack/settings";
import { approveKeys } from "../lib/new-stack/stored-keys";
import { say } from "../lib/output";
import { failures, runStep } from "../lib/ssh/run-step";
import type { OwnLogin } from "../lib/ssh/ssh";
import { clusterFacts, type InspectedNode, inspectNode } from "./facts";
import { findAdoptionProblems, type InspectedMachine, listNodeMachines, type Machine } from "./machines";
import { type StackFile, stackFile } from "./stack-file";

/** `connect` finds the SSH key for a new stack. Returns the exit status. */
export async function adoptHandMade(
  stack: string,
  login: OwnLogin,
  connect: () => Promise<Connected<unknown>>,
): Promise<number> {
  const first = await collect(login, "node", { args: ["cluster"] });
  const cluster = clusterFacts(first.stdout);
  if (cluster === undefined)
    throw new Error(
      `cannot read the cluster from ${login.host}: ${first.stderr || "it is not a control-plane node"}; expected: a ` +
        "control-plane node with a working API, and SSH access as root or with sudo",
    );
  const machines = listNodeMachines(cluster);
  const inspected: InspectedMachine = Object.fromEntries(
    await Promise.all(
      machines.map(async ({ name, address }) => [name, await inspectNode({ ...login, host: address })]),
    ),
  );
  const problems = findAdoptionProblems(cluster, machines, inspected);
  if (problems.length > 0) return refuse(problems);
  const ssh = { user: login.user, port: login.port };
  const written = stackFile(stack, cluster, machines, inspected as Record<string, InspectedNode>, ssh);
  if (written.problems.length > 0)
    return refuse(written.problems, "These keys stand for settings of the running cluster. Change them there first.\n");
  const { config, warnings } = written;
  // Scripts for earlier releases create the stack themselves, so do that only where those releases failed.
  const connected = exists("stacks") && config.importedKeys === undefined ? undefined : await connect();
  const keys = connected && (await approveKeys(connected, login.identity));
  const errors = await mark(machines, login, written);
  if (errors.length > 0) {
    say(`some machines could not be adopted; fix the errors and run the command again:\n- ${errors.join("\n- ")}`);
    return 1;
  }
  for (const warning of warnings) say(`warning: ${warning}`);
  if (connected && keys) {
    config.machines = { ...config.machines, ssh: { ...ssh, proxy: proxyConfig(connected.proxy) } };
    await saveStack({ name: stack, config, warnings, ...keys });
    printNextSteps("Review the stack configuration", ["pulumi up"]);
    return 0;
  }
  const file = newStackPath(stack);
  writeFileSync(file, written.text, { flag: "wx" });
  printNextSteps(`Wrote ${file} with the ${machines.length} machines of the cluster. Review it`, [
    `pulumi stack init ${stack}`,
    `pulumi config set --secret sshPrivateKey <${login.identity ?? "KEY_FILE"}`,
    "pulumi up",
  ]);
  return 0;
}

function refuse(problems: string[], advice = ""): number {
  process.stderr.write(`the cluster cannot be adopted; nothing was written:\n- ${problems.join("\n- ")}\n${advice}`);
  return 1;
}

/** Marks all machines as adopted. Returns the error messages of the machines that failed. */
async function mark(machines: Machine[], login: OwnLogin, { encryption }: StackFile): Promise<string[]> {
  const listed = machines.map(({ name, address, controlPlane }) => ({
    name,
    ssh: { ...login, host: address },
    controlPlane,
  }));
  const errors = [true, false].map(async (role) => {
    const some = listed.filter(({ controlPlane }) => controlPlane === role);
    const args = [role ? "control-plane" : "worker"];
    const input = (): Record<string, string> =>
      role && encryption ? { "encryption.yaml": renderEncryption(encryption) } : {};
    return failures(some, await runStep(some, { kind: "adopt", args, input, deadline: 120 }));
  });
  return (await Promise.all(errors)).flat();
}
