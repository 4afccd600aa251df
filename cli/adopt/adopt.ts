import { existsSync, writeFileSync } from "node:fs";
import { parseArgs } from "node:util";
import type { Command } from "../command";
import { failures, runStep } from "../run-step";
import type { OwnLogin } from "../ssh";
import { newStackPath } from "../stack-config";
import { clusterFacts, collectFacts, inspectNode, type NodeFacts } from "./facts";
import { type InspectedMachine, type Machine, machinesOf, problemsOf } from "./machines";
import { stackFile } from "./stack-file";

const usage = `usage: kubeadm-ha adopt --stack STACK [--user USER] [--identity FILE] HOST

Adopts an existing cluster that was created with kubeadm. HOST is one of its control-plane nodes. The command reads the
list of nodes from HOST, inspects every machine with your own SSH configuration, marks each machine as adopted, and
writes stacks/Pulumi.STACK.yaml. If the cluster cannot be adopted, it lists the reasons and writes nothing.
A warning names each setting that the file does not reproduce exactly.

Nothing that is running is changed, either by this command or by the first 'pulumi up'. That first update only reports
how the machines differ from the configuration that kubeadm-ha would generate.

  --stack STACK     the new stack that will manage the cluster
  --user USER       the SSH user, who must be root or have passwordless sudo (default: root)
  --identity FILE   the SSH private key (default: the keys that ssh finds)

Exit status: 0 if the cluster was adopted, 1 if it cannot be adopted.
`;

export const adopt: Command = {
  summary: "adopt an existing cluster that was created with kubeadm",
  usage,
  async run(args) {
    const text = { type: "string" } as const;
    const { values, positionals } = parseArgs({
      args,
      options: { stack: text, user: text, identity: text },
      allowPositionals: true,
    });
    const [host, ...others] = positionals;
    const { stack, user = "root", identity } = values;
    if (host === undefined || others.length > 0 || !stack)
      throw new Error(
        "expected --stack STACK and the address of one control-plane node; see 'kubeadm-ha adopt --help'",
      );
    const file = newStackPath(stack);
    if (!existsSync("stacks"))
      throw new Error(
        "the current directory has no stacks/ folder; run this command in a clone of the kubeadm-ha repository",
      );
    const login = (address: string) => ({ host: address, user, identity });

    const first = await collectFacts(login(host), "cluster");
    const cluster = clusterFacts(first.stdout);
    if (cluster === undefined)
      throw new Error(
        `cannot read the cluster from ${host}: ${first.stderr || "it is not a control-plane node"}; expected: a ` +
          "control-plane node with a working API, and SSH access as root or with sudo",
      );
    const machines = machinesOf(cluster);
    const inspected: InspectedMachine = Object.fromEntries(
      await Promise.all(machines.map(async ({ name, address }) => [name, await inspectNode(login(address))])),
    );
    const problems = problemsOf(cluster, machines, inspected);
    if (problems.length > 0) return refuse(problems);
    const written = stackFile(stack, cluster, machines, inspected as Record<string, NodeFacts>, { user });
    if (written.problems.length > 0)
      return refuse(
        written.problems,
        "These keys stand for settings of the running cluster. Change them there first.\n",
      );
    const errors = await mark(machines, login);
    if (errors.length > 0) {
      process.stderr.write(
        `some machines could not be adopted; fix the errors and run the command again:\n- ${errors.join("\n- ")}\n`,
      );
      return 1;
    }
    writeFileSync(file, written.text, { flag: "wx" });
    for (const warning of written.warnings) process.stderr.write(`warning: ${warning}\n`);
    process.stdout.write(`Wrote ${file} with the ${machines.length} machines of the cluster. Review it, then run:
  pulumi stack init ${stack}
  pulumi config set --secret sshPrivateKey <${identity ?? "~/.ssh/id_ed25519"}
  pulumi up
`);
    return 0;
  },
};

function refuse(problems: string[], advice = ""): number {
  process.stderr.write(`the cluster cannot be adopted; nothing was written:\n- ${problems.join("\n- ")}\n${advice}`);
  return 1;
}

/** Marks all machines as adopted. Returns the error messages of the machines that failed. */
async function mark(machines: Machine[], login: (address: string) => OwnLogin): Promise<string[]> {
  const listed = machines.map(({ name, address, controlPlane }) => ({ name, ssh: login(address), controlPlane }));
  const errors = [true, false].map(async (role) => {
    const some = listed.filter(({ controlPlane }) => controlPlane === role);
    const args = [role ? "control-plane" : "worker"];
    return failures(some, await runStep(some, { kind: "adopt", args, deadline: 120 }));
  });
  return (await Promise.all(errors)).flat();
}
