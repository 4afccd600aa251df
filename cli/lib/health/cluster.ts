import { createClient } from "../kubeconfig/client";
import type { StackCluster } from "../stack/stack";
import { queryApi } from "./api";
import { queryApiOverSsh } from "./api-over-ssh";
import type { Facts } from "./facts";
import { collectFacts } from "./machines";

/** Collects the facts about a stack's cluster from its API and its machines, which get `limit` seconds each. */
export async function collectClusterFacts(cluster: StackCluster, limit?: number): Promise<Facts> {
  const { name, kubernetesVersion, kubeconfig, machines, etcdEndpoints, colocated, tokenJoin } = cluster;
  const controlPlanes = machines.filter(({ role }) => role === "control-plane");
  const addresses = controlPlanes.map(({ address }) => address);
  const [direct, found] = await Promise.all([
    queryApi(createClient(kubeconfig), addresses),
    collectFacts(machines, limit),
  ]);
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
