import * as pulumi from "@pulumi/pulumi";
import { endpointAt } from "../load-balancer/load-balancer";
import { clusterAddress } from "../machines/machine";
import { normalizeEndpoint, socketAddress } from "../util/addresses";
import { apiPort } from "../util/ports";
import type { KubeadmClusterArgs } from "./args";
import type { Paths } from "./validation/plan";

/** Where the API of a cluster is. */
export interface Endpoint {
  /** Where clients reach it, as `host:port`; never changes in a cluster's life. */
  endpoint: pulumi.Output<string>;
  /** Hosts of load balancers at which they reach it besides; these may change. */
  alsoAt: pulumi.Input<string>[];
}

/** The argument that decides a cluster's endpoint. */
export function endpointPath(
  { controlPlaneEndpoint, endpointName, loadBalancer }: KubeadmClusterArgs,
  paths: Paths,
): string {
  if (controlPlaneEndpoint !== undefined) return `${paths.options}controlPlaneEndpoint`;
  if (endpointName !== undefined) return `${paths.options}endpointName`;
  if (loadBalancer?.virtualAddress !== undefined) return `${paths.options}loadBalancer.virtualAddress`;
  return `${paths.machines}loadBalancers`;
}

/** Where the API of a cluster is, whoever runs what is in front of it. */
export function endpointOf({
  controlPlaneEndpoint,
  endpointName,
  loadBalancers = [],
  loadBalancer,
}: KubeadmClusterArgs): Endpoint {
  if (controlPlaneEndpoint !== undefined)
    return { endpoint: pulumi.output(controlPlaneEndpoint).apply(normalizeEndpoint), alsoAt: [] };
  const [first] = loadBalancers;
  const { virtualAddress } = loadBalancer ?? {};
  const second = loadBalancers.flatMap(({ secondAddress }) => (secondAddress === undefined ? [] : [secondAddress]));
  if (endpointName === undefined) return { endpoint: endpointAt(first, virtualAddress), alsoAt: second };
  const endpoint = pulumi.output(endpointName).apply((name) => socketAddress(name, apiPort));
  return { endpoint, alsoAt: [virtualAddress ?? clusterAddress(first), ...second] };
}
