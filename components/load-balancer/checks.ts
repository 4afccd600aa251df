import { clusterHosts, type MachineWithPath } from "../machine-spec/checks";
import { addressProblem, familyOf, isIp, isReachable, isSameHost } from "../util/addresses";
import type { Problem } from "../util/problems";
import type { LoadBalancerOptions } from "./options";

/** The load balancer configuration, as far as it can be validated before anything is created. */
export interface BalancerPlan {
  options?: LoadBalancerOptions;
  /** The load balancer machines. */
  machines: MachineWithPath[];
  /** All machines of the cluster, including the load balancers. */
  all: MachineWithPath[];
}

/** Two load balancers require a virtual IP. `path` is the prefix of their options in messages. */
export function sharingProblems({ options, machines }: BalancerPlan, path: string): Problem[] {
  if (machines.length !== 2 || options?.virtualAddress !== undefined) return [];
  const fix = "set it to an unused IP address in their subnet; nodes and clients reach the API at this virtual IP";
  return [{ path: `${path}virtualAddress`, message: `missing, but required with 2 load balancers; ${fix}` }];
}

/** Validates the options, also against the machines' addresses. `path` is the prefix of the options in messages. */
export function balancerProblems(plan: BalancerPlan, path: string): Problem[] {
  const { virtualAddress, virtualRouterId, interface: name } = plan.options ?? {};
  const problems: Problem[] = [];
  const problem = (key: string, message: string) => problems.push({ path: `${path}${key}`, message });
  if (virtualRouterId !== undefined && !(virtualRouterId >= 1 && virtualRouterId <= 255)) {
    problem("virtualRouterId", `${virtualRouterId} is not a valid VRRP router ID; allowed: 1 to 255`);
  }
  if (name !== undefined && !/^[\w.-]{1,15}$/.test(name)) {
    problem("interface", `"${name}" is not a valid network interface name; 'ip link' on the machines lists them`);
  }
  if (virtualAddress === undefined) {
    if (virtualRouterId !== undefined) problem("virtualRouterId", "requires virtualAddress, which is not set");
    if (name !== undefined) problem("interface", "requires virtualAddress, which is not set");
    return problems;
  }
  if (!isIp(virtualAddress)) {
    problem("virtualAddress", `"${virtualAddress}" is not an IP address; examples: 10.0.0.10, fd00:10::10`);
    return problems;
  }
  if (!isReachable(virtualAddress)) {
    const expected = "an unused address in the load balancers' subnet";
    problem("virtualAddress", `"${virtualAddress}" is not reachable from other machines; expected: ${expected}`);
    return problems;
  }
  const form = addressProblem(virtualAddress);
  if (form !== undefined) {
    problem("virtualAddress", `"${virtualAddress}" ${form}`);
    return problems;
  }
  const holder = plan.all.find(({ address, privateAddress, secondAddress }) =>
    [address, privateAddress, secondAddress].some((known) => known !== undefined && isSameHost(known, virtualAddress)),
  );
  if (holder !== undefined) {
    problem(
      "virtualAddress",
      `"${virtualAddress}" is already the address of ${holder.path}; expected: an unused address`,
    );
  }
  return [...problems, ...peerProblems(plan.machines, virtualAddress, path)];
}

/** VRRP peers communicate through their own addresses, which must be in the IP family of the virtual IP. */
function peerProblems(machines: MachineWithPath[], virtualAddress: string, path: string): Problem[] {
  const family = familyOf(virtualAddress);
  const hosts = clusterHosts(machines);
  const wrong = hosts.filter(({ host }) => familyOf(host) !== family);
  if (wrong.length > 1 && wrong.length === hosts.length && wrong.every(({ host }) => isIp(host))) {
    const own = wrong.map(({ host }) => host).join(" and ");
    return [
      {
        path: `${path}virtualAddress`,
        message:
          `"${virtualAddress}" is an ${family} address, but the load balancers have ${own}; ` +
          "expected: an address in the same IP family",
      },
    ];
  }
  return wrong.map(({ path, host }) => ({
    path,
    message: `"${host}" is not an ${family} address; expected: an address in the same IP family as virtualAddress`,
  }));
}
