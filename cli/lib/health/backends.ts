// Compares the backends of a load balancer, or of a node's own proxy, with the control-plane nodes.

import { socketAddress } from "../../../components/util/addresses";
import { apiPort } from "../../../components/util/ports";
import { type Facts, isReachable, type Listed, type MachineFacts } from "./facts";
import type { Found } from "./finding";

/** The systemd service of a node's own proxy. */
export const proxyService = "kubeadm-ha-api-proxy";

export function balancerFindings(facts: Facts, machine: MachineFacts): Found[] {
  const wanted = listControlPlanes(facts).map(({ name }) => name);
  const known = machine.backends.map(({ name }) => name);
  const found = unusedBackends(facts, machine, "the load balancer");
  if (known.length > 0 && !hasSameEntries(known, wanted))
    found.push([
      "load-balancer-misconfigured",
      `the backends are ${known.join(", ")}, but the control-plane nodes are ${wanted.join(", ")}`,
      "run 'kubeadm-ha repair'",
    ]);
  return found;
}

export function proxyFindings(facts: Facts, machine: MachineFacts): Found[] {
  const { proxyServers: known = [], whole } = machine;
  const wanted = listControlPlanes(facts).map(({ name, address }) => `${name} ${socketAddress(address, apiPort)}`);
  if (!whole || hasSameEntries(known, wanted)) return unusedBackends(facts, machine, "the node's proxy");
  return [
    [
      "load-balancer-misconfigured",
      `the proxy's list of API servers is outdated: it has ${known.join(", ") || "no entry"}; ` +
        `expected: ${wanted.join(", ")}`,
      "wait a minute, in which a node that reaches the API updates its list; otherwise run " +
        "'kubeadm-ha repair --rerun nodes --yes'",
    ],
  ];
}

function listControlPlanes({ listed }: Facts): Listed[] {
  return listed.filter(({ role }) => role === "control-plane");
}

function hasSameEntries(first: string[], second: string[]): boolean {
  return first.every((each) => second.includes(each)) && second.every((each) => first.includes(each));
}

/** Reports the backends that are not marked as up, although their API servers are ready. */
function unusedBackends({ machines }: Facts, { backends }: MachineFacts, subject: string): Found[] {
  const isReady = (name: string): boolean => {
    const machine = machines[name];
    return isReachable(machine) && machine.apiServer?.status === 200;
  };
  return backends
    .filter(({ name, status }) => status !== "UP" && isReady(name))
    .map(({ name, status, check }) => [
      "backend-down",
      `${subject} marks ${name} as ${status.toLowerCase()} (${check}), although that API server is ready`,
      `check that ${subject} can reach ${name} on port 6443`,
    ]);
}
