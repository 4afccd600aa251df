import { connect } from "node:tls";
import * as pulumi from "@pulumi/pulumi";
import { parseCluster, withNodeServers, withServer } from "../kubeadm/kubeconfig";
import type { MachineArgs } from "../machine-spec/machine";
import type { Members } from "../membership/members";
import { normalizeEndpoint } from "../util/addresses";
import { knownValue } from "../util/sdk-internals";

/**
 * Points the kubeconfig of a cluster with node-local proxies at the control-plane nodes. It uses their SSH addresses,
 * because a client is more likely to reach those than their private addresses.
 */
export function forOutsideClients(kubeconfig: pulumi.Output<string>, nodes: MachineArgs[]): pulumi.Output<string> {
  const hosts = pulumi.output(nodes.map(({ name, address }) => ({ name, host: address })));
  return pulumi.all([kubeconfig, hosts]).apply(([text, hosts]) => withNodeServers(text, hosts));
}

/** Warns if that kubeconfig gets a new server, because a Kubernetes provider takes it for a different cluster. */
export async function warnOfNewServer(
  previous: Promise<Members | undefined>,
  [first]: MachineArgs[],
  cluster: pulumi.Resource,
): Promise<void> {
  const before = (await previous)?.controlPlanes[0]?.address;
  // If the address fails to resolve, the resource that needs it reports the error.
  if (before === undefined || before === (await knownValue(first.address).catch(() => before))) return;
  await pulumi.log.warn(
    `the exported kubeconfig gets a new server: the first control-plane node, ${first.name}. Export it again. A ` +
      "Kubernetes provider that uses it replaces all of its resources, unless it has a clusterIdentifier. To keep " +
      "one server, set kubeconfigEndpoint to a DNS name with the addresses of all control-plane nodes.",
    cluster,
  );
}

/** Returns the administrator's kubeconfig, with `kubeconfigEndpoint` as its server if that option is set. */
export function exportedKubeconfig(
  kubeconfig: pulumi.Output<string>,
  kubeconfigEndpoint?: pulumi.Input<string>,
): pulumi.Output<string> {
  if (kubeconfigEndpoint === undefined) return kubeconfig;
  return pulumi
    .all([kubeconfig, kubeconfigEndpoint])
    .apply(([text, endpoint]) => (endpoint ? withServer(text, normalizeEndpoint(endpoint)) : text));
}

/**
 * Logs a warning if the machine that runs Pulumi cannot reach the API server in the kubeconfig. This is not an error,
 * because a cluster behind a bastion is often meant to be private. The check is skipped in a preview, and if `due` is
 * false.
 */
export function warnIfUnreachable(
  kubeconfig: pulumi.Output<string>,
  due: pulumi.Output<boolean>,
  cluster: pulumi.Resource,
): pulumi.Output<void> | undefined {
  if (pulumi.runtime.isDryRun()) return undefined;
  return pulumi
    .unsecret(pulumi.all([kubeconfig, due]))
    .apply(async ([text, due]) => (due ? check(text, cluster) : undefined));
}

async function check(kubeconfig: string, cluster: pulumi.Resource): Promise<void> {
  const problem = await connectionProblem(kubeconfig);
  if (problem === undefined) return;
  // The warning does not include the server's address, because the address may be a secret.
  await pulumi.log.warn(
    `the exported kubeconfig does not work from this machine: connecting to its server failed (${problem}). If the ` +
      "load balancer has an address that this machine can reach, such as a public one, set kubeconfigEndpoint to it " +
      "and allow the API's TCP port there. Otherwise use the kubeconfig from the cluster's network, or through a VPN " +
      "or an SSH tunnel.",
    cluster,
  );
}

/** Tries a TLS handshake with the kubeconfig's server. Returns the error code, or undefined on success. */
export function connectionProblem(kubeconfig: string, timeout = 5_000): Promise<string | undefined> {
  const { host, port, caCertificate, serverName } = parseCluster(kubeconfig);
  return new Promise((resolve) => {
    const socket = connect({ host, port, ca: caCertificate, servername: serverName, timeout });
    const end = (problem?: string): void => {
      socket.destroy();
      resolve(problem);
    };
    socket.once("secureConnect", () => end());
    socket.once("timeout", () => end("ETIMEDOUT"));
    socket.once("error", (error: NodeJS.ErrnoException) => end(error.code ?? error.name));
  });
}
