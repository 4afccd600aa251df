import { parse } from "yaml";
import type { ApiRecords } from "./api";
import type { ApiFacts, Listed } from "./facts";

/**
 * The machines of a cluster by what it says itself: its Nodes that are to be there, the members of its external etcd,
 * and HOSTS, which are load balancers. Pure.
 */
export function machinesOf({ nodes = [], admitted, configuration }: ApiFacts & ApiRecords, hosts: string[]): Listed[] {
  const known = nodes.filter(({ name }) => admitted?.includes(name) ?? true);
  const endpoints: string[] = parse(configuration ?? "")?.etcd?.external?.endpoints ?? [];
  const named = (role: Listed["role"], address: string): Listed => ({ name: address, role, address });
  return [
    ...known.map(
      ({ name, controlPlane, address }): Listed => ({
        name,
        role: controlPlane ? "control-plane" : "worker",
        address,
      }),
    ),
    ...endpoints.map((url) => named("etcd", new URL(url).hostname.replace(/^\[(.*)\]$/, "$1"))),
    ...hosts.map((host) => named("load-balancer", host)),
  ];
}

/** The version of Kubernetes that the cluster is recorded to have. */
export function versionOf({ configuration }: ApiRecords): string | undefined {
  return parse(configuration ?? "")?.kubernetesVersion?.replace(/^v/, "");
}
