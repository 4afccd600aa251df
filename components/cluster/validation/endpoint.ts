import { clusterRanges, parseRanges } from "../../kubeadm/ranges";
import { portSharingFlag } from "../../kubeadm/shared-port";
import { type BalancerPlan, balancerProblems, sharingProblems } from "../../load-balancer/checks";
import { LoadBalancerKind } from "../../load-balancer/options";
import { machinesWithPaths } from "../../machine-spec/machine-lists";
import {
  addressProblem,
  contains,
  isHost,
  isIp,
  isReachable,
  isSameHost,
  isSocketAddress,
  normalizeEndpoint,
  socketHost,
} from "../../util/addresses";
import { apiPort } from "../../util/ports";
import { checks, type Problem } from "../../util/problems";
import { nodeLocalProblems } from "./node-local";
import { type ClusterPlan, defaultDnsDomain, isColocated, type Paths } from "./plan";

/** Validates the API endpoint: either the managed load balancers or the user's own `controlPlaneEndpoint`. */
export function endpointProblems(plan: ClusterPlan, paths: Paths): Problem[] {
  if (plan.options.loadBalancer?.nodeLocal)
    return [...nodeLocalProblems(plan, paths), ...kubeconfigEndpointProblems(plan, paths)];
  return [
    ...countProblems(plan, paths),
    ...ownEndpointProblems(plan, paths),
    ...endpointNameProblems(plan, paths),
    ...kubeconfigEndpointProblems(plan, paths),
    ...optionProblems(plan, paths),
  ];
}

/** Validates the number of load balancer machines, and the related options. For example, two need a virtual IP. */
function countProblems(plan: ClusterPlan, paths: Paths): Problem[] {
  const { loadBalancers, options } = plan;
  const { controlPlaneEndpoint } = options;
  const count = loadBalancers.length;
  const found = `${count} load balancer${count === 1 ? "" : "s"}`;
  const path = `${paths.machines}loadBalancers`;
  if (controlPlaneEndpoint !== undefined) {
    const conflict = `${found} cannot be combined with controlPlaneEndpoint "${controlPlaneEndpoint}"`;
    return count === 0 ? [] : [{ path, message: `${conflict}; remove one of the two settings` }];
  }
  if (count === 1 || count === 2) return sharingProblems(balancerPlan(plan, paths), `${paths.options}loadBalancer.`);
  if (isColocated(plan)) return colocatedProblems(plan, paths);
  const allowed =
    `1, or 2 with ${paths.options}loadBalancer.virtualAddress, or 0 with one of: that virtual IP (the control-plane ` +
    `nodes then run the load balancers), ${paths.options}loadBalancer.nodeLocal: true (every node runs a proxy), or ` +
    "controlPlaneEndpoint set to the address of your own load balancer";
  return [{ path, message: `${found}; allowed: ${allowed}` }];
}

/** Reports options that keep a load balancer from sharing the API server's port on the control-plane nodes. */
function colocatedProblems({ options }: ClusterPlan, paths: Paths): Problem[] {
  const { problems, check } = checks(paths.options);
  check(
    options.loadBalancer?.kind !== LoadBalancerKind.Nginx,
    "loadBalancer.kind",
    `"nginx" is not supported on control-plane nodes; use haproxy, or add machines to ${paths.machines}loadBalancers`,
  );
  const sharing = options.apiServer?.extraArgs?.[portSharingFlag] ?? "true";
  check(
    sharing === "true",
    `apiServer.extraArgs.${portSharingFlag}`,
    `"${sharing}" would keep HAProxy on the control-plane nodes from using port ${apiPort}; remove this flag`,
  );
  return problems;
}

function ownEndpointProblems(plan: ClusterPlan, paths: Paths): Problem[] {
  const { controlPlaneEndpoint, loadBalancer } = plan.options;
  if (controlPlaneEndpoint === undefined) return [];
  const problems = ownHostProblems(controlPlaneEndpoint, plan, paths);
  if (loadBalancer !== undefined) {
    problems.push({
      path: `${paths.options}loadBalancer`,
      message:
        `has no effect, because controlPlaneEndpoint "${controlPlaneEndpoint}" points to your own load balancer; ` +
        "remove one of the two settings",
    });
  }
  return problems;
}

/**
 * Validates `controlPlaneEndpoint`. It must not point to a single machine. That mistake could not be corrected later,
 * because the endpoint is written into every kubeconfig and API server certificate.
 */
function ownHostProblems(endpoint: string, plan: ClusterPlan, paths: Paths): Problem[] {
  // AWS load balancer names can contain uppercase letters. The endpoint is converted to lowercase before use.
  const host = socketHost(endpoint.toLowerCase());
  const problem = (message: string) => [{ path: `${paths.options}controlPlaneEndpoint`, message }];
  if (host === undefined)
    return problem(`"${endpoint}" is not of the form host:port; example: api.example.com:${apiPort}`);
  const expected =
    "expected: the address or DNS name of a load balancer in front of all control-plane nodes (the endpoint cannot " +
    "be changed later)";
  if (!isReachable(host))
    return problem(`"${endpoint}" is not an address that other machines can connect to; ${expected}`);
  const own = findMachine(host, plan, paths);
  if (own !== undefined) return problem(`"${endpoint}" points to a single machine (${own.path}); ${expected}`);
  const inside = insideProblem(host, plan);
  if (inside !== undefined) return problem(`"${endpoint}" ${inside}; ${expected}`);
  const form = addressProblem(host);
  return form === undefined ? [] : problem(`"${host}" ${form}`);
}

/**
 * Rejects an API endpoint that is a Service name, a pod IP or a Service IP. Nodes must reach the endpoint before any
 * pod runs.
 */
function insideProblem(host: string, { options }: ClusterPlan): string | undefined {
  const { dnsDomain = defaultDnsDomain } = options;
  if (!isIp(host))
    return host === dnsDomain || host.endsWith(`.${dnsDomain}`) || /^kubernetes(\.default(\.svc)?)?$/.test(host)
      ? "is a cluster-internal name that only pods can resolve"
      : undefined;
  const ranges = Object.entries(clusterRanges(options)).flatMap(([key, text]) =>
    parseRanges(text).map((range) => ({ key, ...range })),
  );
  const range = ranges.find(({ cidr }) => contains(cidr, host));
  return range && `is inside ${range.key} "${range.text}"`;
}

/** Finds the machine that has `host` as its name, one of its addresses or one of its DNS names. */
function findMachine(host: string, plan: ClusterPlan, paths: Paths) {
  return machinesWithPaths(plan, paths.machines).find(
    ({ name, address, privateAddress, secondAddress, dnsNames = [] }) =>
      [name, address, privateAddress, secondAddress, ...dnsNames].some(
        (known) => known !== undefined && isSameHost(known, host),
      ),
  );
}

/** Validates `endpointName`, the DNS name of the managed load balancers. */
function endpointNameProblems(plan: ClusterPlan, paths: Paths): Problem[] {
  const { controlPlaneEndpoint, endpointName: name } = plan.options;
  if (!("endpointName" in plan.options)) return [];
  const problem = (message: string) => [
    { path: `${paths.options}endpointName`, message: `"${name ?? "…"}" ${message}` },
  ];
  if (controlPlaneEndpoint !== undefined)
    return problem("applies only to loadBalancers, but this cluster uses a different load balancer; remove it");
  if (name === undefined) return [];
  if (isIp(name) || !isHost(name))
    return problem("must be a lowercase DNS name without a port; example: api.example.com");
  if (!isReachable(name)) return problem("resolves to the loopback address on every machine; example: api.example.com");
  const inside = insideProblem(name, plan);
  if (inside !== undefined) return problem(`${inside}; example: api.example.com`);
  const own = findMachine(name, { ...plan, loadBalancers: [] }, paths);
  if (own !== undefined)
    return problem(`points to a single machine (${own.path}); expected: a name that resolves to the load balancers`);
  return [];
}

function kubeconfigEndpointProblems({ options: { kubeconfigEndpoint } }: ClusterPlan, paths: Paths): Problem[] {
  if (kubeconfigEndpoint === undefined || isSocketAddress(normalizeEndpoint(kubeconfigEndpoint))) return [];
  const examples = `203.0.113.10, api.example.com:${apiPort}`;
  const message = `"${kubeconfigEndpoint}" is neither a host nor host:port; examples: ${examples}`;
  return [{ path: `${paths.options}kubeconfigEndpoint`, message }];
}

/** Validates the load balancer options against the cluster's machines and CIDRs. */
function optionProblems(plan: ClusterPlan, paths: Paths): Problem[] {
  const path = `${paths.options}loadBalancer.`;
  const { virtualAddress = "" } = plan.options.loadBalancer ?? {};
  const problems = balancerProblems(balancerPlan(plan, paths), path);
  for (const [key, configured] of Object.entries(clusterRanges(plan.options)))
    for (const { text } of parseRanges(configured).filter(({ cidr }) => contains(cidr, virtualAddress)))
      problems.push({
        path: `${path}virtualAddress`,
        message: `"${virtualAddress}" is inside ${key} "${text}"; choose an address outside that CIDR`,
      });
  return problems;
}

function balancerPlan(plan: ClusterPlan, paths: Paths): BalancerPlan {
  const all = machinesWithPaths(plan, paths.machines);
  const list = `${paths.machines}${isColocated(plan) ? "controlPlanes" : "loadBalancers"}[`;
  return { options: plan.options.loadBalancer, machines: all.filter(({ path }) => path.startsWith(list)), all };
}
