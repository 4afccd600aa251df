import type { FlagValues } from "../lib/command";
import { isJson } from "../lib/flags";
import { queryApi } from "../lib/health/api";
import { collectClusterFacts } from "../lib/health/cluster";
import type { Facts, Listed } from "../lib/health/facts";
import { type Login, withLastErrors } from "../lib/health/last-errors";
import { collectFacts } from "../lib/health/machines";
import { type Report, report } from "../lib/health/report";
import { type Client, createClientFromFile } from "../lib/kubeconfig/client";
import { printable, printJson } from "../lib/output";
import { readCluster } from "../lib/stack/stack";
import type { status } from "./command";
import { listMachines, versionOf } from "./records";
import { colours, plain, screen } from "./screen";

type Flags = FlagValues<typeof status.flags>;

/** How long an inspection may take, in seconds. `status` reports a slow machine instead of waiting for it. */
const inspectionLimit = 10;

export async function showStatus(flags: Flags): Promise<number> {
  const json = isJson(flags);
  const found = await (flags.kubeconfig === undefined ? collectFromStack(flags) : collectFromKubeconfig(flags));
  const paint = process.stdout.isTTY && !process.env.NO_COLOR ? colours : plain;
  if (json) printJson(found);
  else process.stdout.write(screen(printable(found), paint));
  return { whole: 0, degraded: 1, broken: 2, unknown: 2 }[found.state];
}

async function collectFromStack({ stack, cluster, ssh, identity }: Flags): Promise<Report> {
  if (ssh !== undefined || identity !== undefined)
    throw new Error(
      "--ssh and --identity require --kubeconfig; a stack already has the SSH credentials of its machines",
    );
  const found = await readCluster({ stack, cluster });
  return withLastErrors(report(await collectClusterFacts(found, inspectionLimit)), found.machines);
}

/** Without a stack, the machine list comes from the API, so the API is queried before the machines. */
async function collectFromKubeconfig({ kubeconfig = "", stack, cluster, ssh, identity }: Flags): Promise<Report> {
  if (stack !== undefined || cluster !== undefined)
    throw new Error("--kubeconfig cannot be combined with --stack or --cluster; use either a kubeconfig or a stack");
  if (identity !== undefined && ssh === undefined) throw new Error("--identity requires --ssh USER");
  const client: Client = createClientFromFile(kubeconfig);
  const api = await queryApi(client, []);
  const [user = "", hosts = ""] = ssh?.split("@") ?? [];
  const listed = listMachines(api, hosts.split(",").filter(Boolean));
  const login = ({ name, address }: Listed): Login => ({
    name,
    ssh: { host: address, user, identity },
  });
  const machines = ssh === undefined ? {} : await collectFacts(listed.map(login), inspectionLimit);
  const facts: Facts = {
    name: new URL(client.server).hostname,
    kubernetesVersion: versionOf(api),
    listed,
    stackless: true,
    api,
    machines,
    now: Date.now(),
  };
  return withLastErrors(report(facts), listed.map(login));
}
