import { createClient } from "../kubeconfig/client";
import type { StoredCluster } from "../stack/stack";
import { queryApi, selectReadyServer } from "./api";
import { queryApiOverSsh } from "./api-over-ssh";
import type { ApiFacts, Facts } from "./facts";
import { collectFacts } from "./machines";

/** Collects the facts about a stack's cluster from its API and its machines, which get `limit` seconds each. */
export async function collectClusterFacts(cluster: StoredCluster, limit?: number): Promise<Facts> {
  const { name, kubernetesVersion, machines, etcdEndpoints, colocated, nodeLocal, tokenJoin } = cluster;
  const inspection = collectFacts(machines, limit);
  const [api, found] = await Promise.all([collectApiFacts(cluster, inspection), inspection]);
  const listed = machines.map(({ name, role, address }) => ({ name, role, address }));
  return {
    name,
    kubernetesVersion,
    listed,
    etcdEndpoints,
    colocated,
    nodeLocal,
    tokenJoin,
    rotation: cluster.rotation,
    revisions: cluster.revisions,
    api,
    machines: found,
    now: Date.now(),
  };
}

/** Queries the API directly, or else over SSH. That waits for the other `logins`, because a bastion limits them. */
export async function collectApiFacts(
  { kubeconfig, machines, nodeLocal }: StoredCluster,
  logins?: Promise<unknown>,
): Promise<ApiFacts> {
  const controlPlanes = machines.filter(({ role }) => role === "control-plane");
  const addresses = controlPlanes.map(({ address }) => address);
  const client = createClient(kubeconfig);
  const hosts = controlPlanes.map(({ ssh }) => ssh.login.host);
  const direct = await queryApi(nodeLocal ? await selectReadyServer(client, hosts) : client, addresses);
  const { endpoint, begins, expires, failure, refused } = direct;
  const expired = expires !== undefined && expires < Date.now();
  await logins;
  const overSsh = (failure === undefined || refused) && !expired ? undefined : await queryApiOverSsh(controlPlanes);
  return overSsh === undefined ? direct : { endpoint, begins, expires, ...overSsh };
}
