import { LoadBalancerKind } from "../../load-balancer/options";
import { checks, type Problem } from "../../util/problems";
import type { ClusterPlan, Paths } from "./plan";

/** Reports the settings that cannot work with `loadBalancer.nodeLocal`. */
export function nodeLocalProblems({ loadBalancers, options }: ClusterPlan, paths: Paths): Problem[] {
  const { problems, check } = checks();
  const refuse = (isSet: boolean, path: string, reason: string): void =>
    check(!isSet, path, `cannot be combined with ${paths.options}loadBalancer.nodeLocal, because ${reason}`);
  const { loadBalancer = {}, controlPlaneEndpoint, security } = options;
  const unused = "each node connects to its own proxy; remove one of the two settings";
  const forClients = `${unused}. For clients outside the cluster, set ${paths.options}kubeconfigEndpoint`;
  refuse(loadBalancers.length > 0, `${paths.machines}loadBalancers`, unused);
  for (const key of ["virtualAddress", "virtualRouterId", "interface"] as const)
    refuse(loadBalancer[key] !== undefined, `${paths.options}loadBalancer.${key}`, unused);
  refuse(controlPlaneEndpoint !== undefined, `${paths.options}controlPlaneEndpoint`, forClients);
  refuse("endpointName" in options, `${paths.options}endpointName`, forClients);
  refuse(
    loadBalancer.kind === LoadBalancerKind.Nginx,
    `${paths.options}loadBalancer.kind`,
    '"nginx" does not check the health of the API servers; use haproxy',
  );
  refuse(
    security?.tokenJoin === true,
    `${paths.options}security.tokenJoin`,
    "a machine that joins with a token has no proxy, and could not reach the API; list it in a worker pool instead",
  );
  return problems;
}
