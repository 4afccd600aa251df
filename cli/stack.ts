import { spawn } from "node:child_process";
import type { ListedCluster } from "../components/remote/inventory";

/** Which cluster a command is about. */
export interface ClusterChoice {
  /**
   * The stack.
   * @default the one that is selected in this directory
   */
  stack?: string;
  /**
   * The cluster's name, where the stack has several.
   * @default the only one
   */
  cluster?: string;
}

/** The options by which a command is told that. */
export const clusterOptions = { stack: { type: "string", short: "s" }, cluster: { type: "string" } } as const;

/**
 * The cluster of a stack, as its state has it: machines with their logins, and a kubeconfig. All of it is secret, and
 * in memory only.
 */
export async function clusterOfStack({ stack, cluster }: ClusterChoice): Promise<ListedCluster> {
  return chooseCluster(clustersIn(JSON.parse(await stateOf(stack, "--show-secrets"))), cluster);
}

/** The state of a stack as JSON, with nothing secret in plain unless that is asked for. */
export function stateOf(stack?: string, ...flags: string[]): Promise<string> {
  return pulumi(["stack", "export", ...flags, ...(stack === undefined ? [] : ["--stack", stack])]);
}

/** What a resource of an exported state has of interest here. */
interface StateResource {
  type: string;
  outputs?: { cluster?: { plaintext?: string } };
}

/** The clusters in an exported state whose secrets are in plain. Pure. */
export function clustersIn(state: { deployment?: { resources?: StateResource[] } }): ListedCluster[] {
  return (state.deployment?.resources ?? []).flatMap(({ type, outputs }) => {
    const text = type === "kubeadm-ha:index:Inventory" ? outputs?.cluster?.plaintext : undefined;
    return text === undefined ? [] : [JSON.parse(text)];
  });
}

/** The one of that name, or the only one. Pure. */
export function chooseCluster<Cluster extends { name: string }>(clusters: Cluster[], name?: string): Cluster {
  const names = clusters.map((cluster) => cluster.name).join(", ");
  if (clusters.length === 0)
    throw new Error(
      "the stack has no cluster that commands know of; 'pulumi up' notes the machines of a KubeadmCluster, and for " +
        "that alone touches none of them; of its parts alone there is none",
    );
  const found = clusters.filter((cluster) => name === undefined || cluster.name === name);
  if (found.length === 1) return found[0];
  throw new Error(
    name === undefined
      ? `the stack has several clusters; name one of them by --cluster: ${names}`
      : `the stack has no cluster "${name}"; expected one of: ${names}`,
  );
}

/** What Pulumi prints; it finds project, backend and passphrase as it does for whoever calls it here. */
function pulumi(words: string[]): Promise<string> {
  return new Promise((resolve, reject) => {
    const child = spawn("pulumi", words, { stdio: ["ignore", "pipe", "pipe"] });
    const [out, problems]: [Buffer[], Buffer[]] = [[], []];
    child.stdout.on("data", (part) => out.push(part));
    child.stderr.on("data", (part) => problems.push(part));
    child.once("error", () => reject(new Error("pulumi is not in the PATH, and the stack's state is read by it")));
    child.once("close", (status) => {
      if (status === 0) return resolve(`${Buffer.concat(out)}`);
      const said = `${Buffer.concat(problems)}`.trim().replace(/^error: /, "");
      reject(new Error(`'pulumi ${words.join(" ")}' ended with ${status}: ${said}`));
    });
  });
}
