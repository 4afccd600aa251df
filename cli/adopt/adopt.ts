import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { parseArgs } from "node:util";
import type { Command } from "../command";
import { failures, runStep } from "../run-step";
import { type CommandResult, type OwnLogin, onMachine } from "../ssh";
import { clusterFacts, type NodeFacts, nodeFacts } from "./facts";
import { type InspectedMachine, type Machine, machinesOf, problemsOf } from "./machines";
import { stackFile } from "./stack-file";

const usage = `usage: kubeadm-ha adopt --stack STACK [--user USER] [--identity FILE] HOST

Takes over a cluster that somebody made with kubeadm. It asks HOST, one of its control planes, who is in the cluster,
looks at every machine by your own ssh, writes stacks/Pulumi.STACK.yaml, and notes on each machine whose it is from now
on. Nothing that runs is touched; neither does the first 'pulumi up', which says what it would have made otherwise. What
cannot be taken over is said before anything is written.

  --stack STACK     the stack that is to have it
  --user USER       who logs in, as root or with sudo; by default root
  --identity FILE   the private key; by default what ssh finds

Exit status: 0 where the cluster is taken over, 1 where it cannot be.
`;

/** Seconds for a look at one machine. */
const limit = 60;

/** Takes a cluster over that others made. */
export const adopt: Command = {
  summary: "take over a cluster that was made by hand",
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
      throw new Error("expected: --stack STACK, and one control plane; see 'kubeadm-ha adopt --help'");
    const file = join("stacks", `Pulumi.${stack}.yaml`);
    if (existsSync(file)) throw new Error(`${file} is there already; name another stack, or move it away`);
    if (!existsSync("stacks")) throw new Error("there is no directory stacks here; expected: a clone of the project");
    const login = (address: string) => ({ host: address, user, identity });

    const first = await collectFacts(login(host), "cluster");
    const cluster = clusterFacts(first.stdout);
    if (cluster === undefined)
      throw new Error(
        `${host} tells of no cluster: ${first.stderr || "it is no control plane"}; expected: a control plane whose ` +
          "API answers, and a login by ssh as root or with sudo",
      );
    const machines = machinesOf(cluster);
    const looked: InspectedMachine = Object.fromEntries(
      await Promise.all(
        machines.map(async ({ name, address }) => [name, reportFindings(await collectFacts(login(address)))]),
      ),
    );
    const problems = problemsOf(cluster, machines, looked);
    if (problems.length > 0) {
      process.stderr.write(`the cluster cannot be taken over; nothing was written:\n- ${problems.join("\n- ")}\n`);
      return 1;
    }
    const written = stackFile(stack, cluster, machines, looked as Record<string, NodeFacts>, { user });
    const wrong = await mark(machines, login);
    if (wrong.length > 0) {
      process.stderr.write(`not every machine could be taken over; do it again:\n- ${wrong.join("\n- ")}\n`);
      return 1;
    }
    writeFileSync(file, written, { flag: "wx" });
    process.stdout.write(`${file} has the ${machines.length} machines of the cluster. Read it, then:
  pulumi stack init ${stack}
  pulumi config set --secret sshPrivateKey <${identity ?? "~/.ssh/id_ed25519"}
  pulumi up
`);
    return 0;
  },
};

function collectFacts(login: OwnLogin, ...words: string[]): Promise<CommandResult> {
  const script = readFileSync(join(__dirname, "collect-facts.sh"), "utf8");
  return onMachine(login, { text: `set -- ${words.join(" ")}\n${script}`, limit });
}

function reportFindings({ stdout, stderr }: CommandResult): NodeFacts | string {
  return nodeFacts(stdout) ?? (stderr.split("\n").pop() || "it ended the connection without a word");
}

/** Notes on all machines that they are taken over; gives what went wrong. */
async function mark(machines: Machine[], login: (address: string) => OwnLogin): Promise<string[]> {
  const listed = machines.map(({ name, address, controlPlane }) => ({ name, ssh: login(address), controlPlane }));
  const wrong = [true, false].map(async (role) => {
    const some = listed.filter(({ controlPlane }) => controlPlane === role);
    const args = [role ? "control-plane" : "worker"];
    return failures(some, await runStep(some, { kind: "adopt", args, deadline: 120 }));
  });
  return (await Promise.all(wrong)).flat();
}
