import { parseArgs } from "node:util";
import type { SshRoute } from "../../components/remote/ssh-files";
import { docs } from "../../components/util/manual";
import { type Command, isJson } from "../lib/command";
import { queryApi } from "../lib/health/api";
import { collectClusterFacts } from "../lib/health/cluster";
import type { Facts, Listed } from "../lib/health/facts";
import { collectFacts } from "../lib/health/machines";
import { report } from "../lib/health/report";
import { type Client, createClientFromFile } from "../lib/kubeconfig/client";
import { printable } from "../lib/output";
import type { OwnLogin } from "../lib/ssh/ssh";
import { clusterOptions, readCluster } from "../lib/stack/stack";
import { listMachines, versionOf } from "./records";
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
  return collectClusterFacts(await readCluster({ stack, cluster }));
}

/** Without a stack, the machine list comes from the API, so the API is queried before the machines. */
async function ofKubeconfig({ kubeconfig = "", stack, cluster, ssh, identity }: Flags): Promise<Facts> {
  if (stack !== undefined || cluster !== undefined)
    throw new Error("--kubeconfig cannot be combined with --stack or --cluster; use either a kubeconfig or a stack");
  if (identity !== undefined && ssh === undefined) throw new Error("--identity requires --ssh USER");
  const client: Client = createClientFromFile(kubeconfig);
  const api = await queryApi(client, []);
  const [user = "", hosts = ""] = ssh?.split("@") ?? [];
  const listed = listMachines(api, hosts.split(",").filter(Boolean));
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
