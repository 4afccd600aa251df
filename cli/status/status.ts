import { parseArgs } from "node:util";
import type { SshRoute } from "../../components/remote/ssh-files";
import { docs } from "../../components/util/manual";
import { type Command, isJson } from "../command";
import { type Client, clientOf, clientOfFile } from "../kubeconfig";
import { printable } from "../printable";
import type { OwnLogin } from "../ssh";
import { clusterOfStack, clusterOptions, type StackCluster } from "../stack";
import { queryApi } from "./api";
import { queryApiOverSsh } from "./api-over-ssh";
import { collectFacts } from "./collect-facts";
import type { Facts, Listed } from "./facts";
import { machinesOf, versionOf } from "./records";
import { report } from "./report";
import { colours, plain, screen } from "./screen";

const usage = `usage: kubeadm-ha status [--stack STACK] [--cluster NAME] [--output text|json]
       kubeadm-ha status --kubeconfig FILE [--ssh USER[@HOST,…] [--identity FILE]] [--output text|json]

Checks the health of a cluster: the API, controller manager, scheduler, etcd, load balancers, Nodes, certificates and
machines. Lists root causes first, each with its fix and its likely consequences. Changes nothing.

In a Pulumi project directory, the command reads the machines and credentials from the stack's state.
  --stack STACK        the stack to check (default: the selected stack)
  --cluster NAME       the cluster to check, if the stack has several

Without Pulumi, the command needs an admin kubeconfig. It checks only the API, unless you add --ssh.
  --kubeconfig FILE    the admin kubeconfig
  --ssh USER[@HOST,…]  also log in to the nodes as USER with your own SSH configuration; HOSTs are the load balancers
  --identity FILE      the private key for --ssh

  --output json        print one JSON object that lists every finding; see ${docs}/reference/cli.md

Exit status: 0 healthy ("whole" in JSON), 1 degraded (the API works, but there are problems), 2 broken or unknown.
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
  summary: "check the health of a cluster and show how to fix its problems",
  usage,
  async run(args) {
    const { values: flags } = parseArgs({ args, options });
    const json = isJson(flags.output);
    const found = report(await (flags.kubeconfig === undefined ? ofStack(flags) : ofKubeconfig(flags)));
    const paint = process.stdout.isTTY && !process.env.NO_COLOR ? colours : plain;
    process.stdout.write(json ? `${JSON.stringify(found, null, 2)}\n` : screen(printable(found), paint));
    return { whole: 0, degraded: 1, broken: 2, unknown: 2 }[found.state];
  },
};

async function ofStack({ stack, cluster, ssh, identity }: Flags): Promise<Facts> {
  if (ssh !== undefined || identity !== undefined)
    throw new Error(
      "--ssh and --identity require --kubeconfig; a stack already has the SSH credentials of its machines",
    );
  return factsOfCluster(await clusterOfStack({ stack, cluster }));
}

/** Collects the facts about a stack's cluster from its API and its machines. */
export async function factsOfCluster(cluster: StackCluster): Promise<Facts> {
  const { name, kubernetesVersion, kubeconfig, machines, etcdEndpoints, colocated, tokenJoin } = cluster;
  const controlPlanes = machines.filter(({ role }) => role === "control-plane");
  const addresses = controlPlanes.map(({ address }) => address);
  const [direct, found] = await Promise.all([queryApi(clientOf(kubeconfig), addresses), collectFacts(machines)]);
  const { endpoint, begins, expires, failure, refused } = direct;
  const expired = expires !== undefined && expires < Date.now();
  const overSsh = (failure === undefined || refused) && !expired ? undefined : await queryApiOverSsh(controlPlanes);
  const api = overSsh === undefined ? direct : { endpoint, begins, expires, ...overSsh };
  const listed = machines.map(({ name, role, address }) => ({ name, role, address }));
  return {
    name,
    kubernetesVersion,
    listed,
    etcdEndpoints,
    colocated,
    tokenJoin,
    rotation: cluster.rotation,
    revisions: cluster.revisions,
    api,
    machines: found,
    now: Date.now(),
  };
}

/** Without a stack, the machine list comes from the API, so the API is queried before the machines. */
async function ofKubeconfig({ kubeconfig = "", stack, cluster, ssh, identity }: Flags): Promise<Facts> {
  if (stack !== undefined || cluster !== undefined)
    throw new Error("--kubeconfig cannot be combined with --stack or --cluster; use either a kubeconfig or a stack");
  if (identity !== undefined && ssh === undefined) throw new Error("--identity requires --ssh USER");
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
