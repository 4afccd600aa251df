import { parseArgs } from "node:util";
import type { ListedCluster } from "../../components/remote/inventory";
import type { SshRoute } from "../../components/remote/ssh-files";
import type { Command } from "../command";
import { type Client, clientOf, clientOfFile } from "../kubeconfig";
import { printable } from "../printable";
import type { OwnLogin } from "../ssh";
import { clusterOfStack, clusterOptions } from "../stack";
import { queryApi } from "./api";
import { queryApiOverSsh } from "./api-over-ssh";
import { collectFacts } from "./collect-facts";
import type { Facts, Listed } from "./facts";
import { machinesOf, versionOf } from "./records";
import { report } from "./report";
import { colours, plain, screen } from "./screen";

const usage = `usage: kubeadm-ha status [--stack STACK] [--cluster NAME] [--output text|json]
       kubeadm-ha status --kubeconfig FILE [--ssh USER[@HOST,…] [--identity FILE]] [--output text|json]

Says how a cluster is, and what is to be done: API, control loops, etcd, load balancers, Nodes, certificates, and what
on a machine is not as the stack has it. It changes nothing.

In a project's directory it works from the state of the stack that is selected there.
  --stack STACK      another one
  --cluster NAME     which one, where the stack has several clusters

Without Pulumi it works with a kubeconfig of an administrator, and sees as far as that does.
  --kubeconfig FILE
  --ssh USER[@HOST,…]  log in to the Nodes as USER by ssh(1), as your ~/.ssh has it; HOSTs are load balancers
  --identity FILE    the private key for it

  --output json      one object, as docs/status.md has it

Exit status: 0 whole, 1 degraded (it serves, and something is to be done), 2 broken or unknown.
`;

const options = {
  ...clusterOptions,
  kubeconfig: { type: "string" },
  ssh: { type: "string" },
  identity: { type: "string" },
  output: { type: "string", default: "text" },
} as const;

type Flags = ReturnType<typeof parseArgs<{ options: typeof options }>>["values"];

export const status: Command = {
  summary: "how a cluster is, and what is to be done",
  usage,
  async run(args) {
    const { values: flags } = parseArgs({ args, options });
    const { output } = flags;
    if (output !== "text" && output !== "json") throw new Error(`--output is "${output}"; expected: text or json`);
    const found = report(await (flags.kubeconfig === undefined ? ofStack(flags) : ofKubeconfig(flags)));
    const paint = process.stdout.isTTY && !process.env.NO_COLOR ? colours : plain;
    process.stdout.write(output === "json" ? `${JSON.stringify(found, null, 2)}\n` : screen(printable(found), paint));
    return { whole: 0, degraded: 1, broken: 2, unknown: 2 }[found.state];
  },
};

async function ofStack({ stack, cluster, ssh, identity }: Flags): Promise<Facts> {
  if (ssh !== undefined || identity !== undefined)
    throw new Error("--ssh and --identity go with --kubeconfig; a stack has the logins of its machines");
  return factsOfCluster(await clusterOfStack({ stack, cluster }));
}

/** What is found out of a cluster that a stack has. */
export async function factsOfCluster(cluster: ListedCluster): Promise<Facts> {
  const { name, kubernetesVersion, kubeconfig, machines, etcdEndpoints } = cluster;
  const controlPlanes = machines.filter(({ role }) => role === "control-plane");
  const addresses = controlPlanes.map(({ address }) => address);
  const [asked, found] = await Promise.all([queryApi(clientOf(kubeconfig), addresses), collectFacts(machines)]);
  const { endpoint, begins, expires, failure, refused } = asked;
  const there = failure === undefined || refused ? undefined : await queryApiOverSsh(controlPlanes);
  const api = there === undefined ? asked : { endpoint, begins, expires, ...there };
  const listed = machines.map(({ name, role, address }) => ({ name, role, address }));
  return { name, kubernetesVersion, listed, etcdEndpoints, api, machines: found, now: Date.now() };
}

/** Which machines there are the cluster says itself, so they are looked at after that. */
async function ofKubeconfig({ kubeconfig = "", stack, cluster, ssh, identity }: Flags): Promise<Facts> {
  if (stack !== undefined || cluster !== undefined)
    throw new Error("--kubeconfig is for a cluster without its stack; leave out either that, or --stack and --cluster");
  if (identity !== undefined && ssh === undefined) throw new Error("--identity goes with --ssh USER");
  const client: Client = clientOfFile(kubeconfig);
  const api = await queryApi(client, []);
  const [user = "", hosts = ""] = ssh?.split("@") ?? [];
  const listed = machinesOf(api, hosts.split(",").filter(Boolean));
  const login = ({ name, address }: Listed): { name: string; ssh: SshRoute | OwnLogin } => ({
    name,
    ssh: { host: address, user, identity },
  });
  const machines = ssh === undefined ? {} : await collectFacts(listed.map(login));
  return {
    name: new URL(client.server).hostname,
    kubernetesVersion: versionOf(api),
    listed,
    stackless: true,
    api,
    machines,
    now: Date.now(),
  };
}
