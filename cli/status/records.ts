import { parse } from "yaml";
import type { ApiRecords } from "../lib/health/api";
import type { ApiFacts, Listed } from "../lib/health/facts";

/**
 * Builds the list of machines from the API, for `status --kubeconfig`. The list contains the Nodes, the members of an
 * external etcd, and the load balancers in `hosts`. If the kubeadm-ha-nodes ConfigMap exists, Nodes that it does not
 * name are omitted.
 */
export function listMachines(
  { nodes = [], admitted, configuration }: ApiFacts & ApiRecords,
  hosts: string[],
): Listed[] {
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

/** The Kubernetes version in the kubeadm-config ConfigMap. */
export function versionOf({ configuration }: ApiRecords): string | undefined {
  return parse(configuration ?? "")?.kubernetesVersion?.replace(/^v/, "");
}
