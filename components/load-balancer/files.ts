// The input files of load-balancer.sh. Both `pulumi up` and `kubeadm-ha check` send these files.

import type { InstalledScript } from "../remote/archive";
import type { InputFiles } from "../remote/step-kinds";
import { type ProxyOptions, proxyFiles } from "../util/proxy";
import type { Backend } from "./backend";
import { downState, haproxyConfig } from "./haproxy";
import { keepalivedConfig } from "./keepalived";
import { nginxConfig } from "./nginx";
import { LoadBalancerKind, type LoadBalancerOptions } from "./options";

export interface BalancerSettings extends LoadBalancerOptions {
  /** Whether the machine is a control-plane node. */
  colocated?: boolean;
  proxy?: ProxyOptions;
  timeSync?: boolean;
}

/** The values that may come from Outputs, after they have resolved. */
export interface BalancerValues {
  backends: Backend[];
  caCertificate: string;
  /** The lines that identify the component that owns a dedicated load balancer machine. */
  owner?: string[];
  /** The addresses of this machine and of the other machines that share the virtual IP. */
  router?: { address: string; peers: string[] };
}

export function balancerFiles(settings: BalancerSettings, values: BalancerValues): InputFiles<"configureBalancer"> {
  const { kind = LoadBalancerKind.HaProxy, virtualAddress, colocated } = settings;
  const { backends, owner } = values;
  return {
    ...renderProxy[kind](backends, colocated ? virtualAddress : undefined),
    ...(owner && { owner: owner.map((line) => `${line}\n`).join("") }),
    "ca.crt": values.caCertificate,
    ...proxyFiles(settings.proxy),
    ...(settings.timeSync === false ? { "no-time-sync": "" } : {}),
    ...virtualRouterFiles(settings, values),
  };
}

/** The paths of the scripts that stay installed on the machine. */
export function balancerScripts({ colocated, virtualAddress }: BalancerSettings): InstalledScript[] {
  return [
    // keepalived's health checks. The other scripts recognize a control-plane node by check-node.sh.
    "load-balancer/check.sh",
    ...(colocated ? (["load-balancer/check-node.sh"] as const) : []),
    // The service that keeps a removed machine from holding the virtual IP.
    ...(virtualAddress === undefined ? [] : (["load-balancer/members.sh", "shell/host/neighbour.sh"] as const)),
  ];
}

const renderProxy: Record<LoadBalancerKind, (backends: Backend[], onlyAddress?: string) => Record<string, string>> = {
  haproxy: (backends, onlyAddress) => ({
    "haproxy.cfg": haproxyConfig(backends, onlyAddress),
    "down-state": downState(backends),
  }),
  nginx: (backends) => ({ "nginx.conf": nginxConfig(backends) }),
};

function virtualRouterFiles(
  { virtualAddress, virtualRouterId, colocated }: BalancerSettings,
  { backends, router }: BalancerValues,
): Record<string, string> {
  if (virtualAddress === undefined || router === undefined) return {};
  const { address, peers } = router;
  // A single load balancer has no standby, so it keeps the address in any case.
  const witnesses = peers.length === 0 ? [] : [backends.map((backend) => backend.address), colocated ? [] : peers];
  return {
    witnesses: witnesses.map((addresses) => `${addresses.join(" ")}\n`).join(""),
    address: `${address}\n`,
    "keepalived.conf": keepalivedConfig({ address, peers, virtualAddress, virtualRouterId, colocated }),
  };
}
