// Chooses from where a drill sends its requests.

import { join } from "node:path";
import { PassThrough } from "node:stream";
import type { ListedCluster, ListedMachine } from "../../components/remote/inventory";
import { nodeLocalEndpoint } from "../../components/util/ports";
import { type Client, createClient } from "../lib/kubeconfig/client";
import { privateDirectory } from "../lib/private-directory";
import { onMachine } from "../lib/ssh/ssh";
import { once } from "./traffic";

/** The longest time for which a tunnel stays open, in seconds. It exceeds the longest fault. */
const tunnelLimit = 1800;

/** Returns a node that the fault does not hit, and prefers a worker. */
export function selectWitness({ machines }: ListedCluster, victim: ListedMachine): ListedMachine {
  const others = machines.filter((each) => each !== victim);
  return ["worker", "control-plane"].flatMap((role) => others.filter((each) => each.role === role))[0];
}

/**
 * Calls `use` with a client for the cluster's endpoint. A node-local endpoint exists only on the nodes, so the client
 * then reaches the proxy of `witness` through an SSH tunnel.
 */
export async function withEndpoint<Result>(
  cluster: ListedCluster,
  witness: ListedMachine,
  use: (client: Client) => Promise<Result>,
): Promise<Result> {
  const client = createClient(cluster.kubeconfig);
  if (!cluster.nodeLocal) return use(client);
  const path = join(privateDirectory(), "api");
  // The tunnel closes with its standard input, and therefore also if this process is killed.
  const content = new PassThrough();
  await new Promise<void>((resolve, reject) => {
    const script = {
      text: "echo open >&2; exec cat\n",
      limit: tunnelLimit,
      content,
      forward: `${path}:${nodeLocalEndpoint}`,
    };
    void onMachine(witness.ssh, { ...script, progress: (line) => line === "open" && resolve() }).then(({ stderr }) =>
      reject(new Error(`cannot open an SSH tunnel to the proxy on ${witness.name}: ${stderr}`)),
    );
  });
  const tunnelled = { ...client, tls: { ...client.tls, path } };
  try {
    await once(tunnelled, { path: "/version" }).catch(({ message }: Error) => {
      throw new Error(
        `cannot reach the proxy on ${witness.name} through an SSH tunnel (${message}); ` +
          "check that its sshd allows TCP forwarding",
      );
    });
    return await use(tunnelled);
  } finally {
    content.end();
  }
}
