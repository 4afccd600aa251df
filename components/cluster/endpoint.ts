import * as pulumi from "@pulumi/pulumi";
import { endpointAt } from "../load-balancer/load-balancer";
import { clusterAddress } from "../machine-spec/machine";
import { normalizeEndpoint, socketAddress } from "../util/addresses";
import { apiPort, nodeLocalEndpoint } from "../util/ports";
import type { KubeadmClusterArgs } from "./args";
import type { Paths } from "./validation/plan";

/** The addresses of a cluster's Kubernetes API. */
export interface Endpoint {
  /** The control-plane endpoint, as `host:port`. It cannot change after the cluster is created. */
  endpoint: pulumi.Output<string>;
  /** Other load balancer addresses at which clients can reach the API. These may change. */
  alsoAt: pulumi.Input<string>[];
}

/** Returns the name of the option that determines the cluster's API endpoint, for use in error messages. */
export function endpointPath(
  { controlPlaneEndpoint, endpointName, loadBalancer }: KubeadmClusterArgs,
  paths: Paths,
): string {
  if (controlPlaneEndpoint !== undefined) return `${paths.options}controlPlaneEndpoint`;
  if (loadBalancer?.nodeLocal) return `${paths.options}loadBalancer.nodeLocal`;
  if (endpointName !== undefined) return `${paths.options}endpointName`;
  if (loadBalancer?.virtualAddress !== undefined) return `${paths.options}loadBalancer.virtualAddress`;
  return `${paths.machines}loadBalancers`;
}

/** Returns the API's addresses, for either the user's own load balancer or the managed load balancers. */
export function resolveEndpoint({
  controlPlaneEndpoint,
  endpointName,
  loadBalancers = [],
  loadBalancer,
}: KubeadmClusterArgs): Endpoint {
  if (controlPlaneEndpoint !== undefined)
    return { endpoint: pulumi.output(controlPlaneEndpoint).apply(normalizeEndpoint), alsoAt: [] };
  if (loadBalancer?.nodeLocal) return { endpoint: pulumi.output(nodeLocalEndpoint), alsoAt: [] };
  const [first] = loadBalancers;
  const { virtualAddress } = loadBalancer ?? {};
  const second = loadBalancers.flatMap(({ secondAddress }) => (secondAddress === undefined ? [] : [secondAddress]));
  if (endpointName === undefined) return { endpoint: endpointAt(first, virtualAddress), alsoAt: second };
  const endpoint = pulumi.output(endpointName).apply((name) => socketAddress(name, apiPort));
  return { endpoint, alsoAt: [virtualAddress ?? clusterAddress(first), ...second] };
}
