// Chooses the stack configuration for a new cluster from the facts about its machines.

import { randomInt } from "node:crypto";
import ipaddr from "ipaddr.js";
import { listSiteHosts } from "../../../components/cluster/validation/site-hosts";
import { ContainerdSource, InstallMode } from "../../../components/host/options";
import { clusterRanges, parseRanges } from "../../../components/kubeadm/ranges";
import { Cni, cniOf } from "../../../components/network/network";
import type { SshLogin } from "../../../components/remote/ssh-files";
import { type Cidr, contains, familyOf, isDnsLabel, overlap } from "../../../components/util/addresses";
import { sshPort } from "../../../components/util/ports";
import type { Inspected } from "../login/inspect";
import type { Settings } from "./chosen-settings";
import { type StackConfig, staticMachinesConfig } from "./config";
import { protectionSettings, type Size } from "./protection";

/** containerd's long-term support version. Without a version, each new node would get Docker's latest package. */
const containerdLts = "2.3";

export interface Machines {
  controlPlanes: Inspected[];
  workers: Inspected[];
  loadBalancers?: Inspected[];
  etcd?: Inspected[];
  bastion?: SshLogin;
}

/** Returns the `machines` key of the configuration. */
export function machinesConfig(
  { controlPlanes, workers, loadBalancers = [], etcd = [], bastion }: Machines,
  given: Settings,
): object {
  const all = [...controlPlanes, ...workers, ...loadBalancers, ...etcd];
  const [{ user }] = all;
  const hostnames = all.map(({ hostname }) => hostname.split(".")[0].toLowerCase());
  const usable = hostnames.every(
    (name, i) => isDnsLabel(name) && name !== "localhost" && hostnames.indexOf(name) === i,
  );
  const addressOf = (machine: Inspected): string => clusterAddress(machine, given.loadBalancer?.virtualAddress);
  const listed = (machines: Inspected[], prefix: string): object[] =>
    machines.map((machine, i) => ({
      name: usable ? hostnames[all.indexOf(machine)] : `${prefix}-${i + 1}`,
      address: machine.host,
      privateAddress: unless(addressOf(machine), machine.host),
      user: unless(machine.user, user),
      port: unless(machine.port, sshPort),
      hostKey: machine.hostKey,
    }));
  return {
    ...staticMachinesConfig(
      { user, proxy: proxyConfig(bastion) },
      listed(controlPlanes, "cp"),
      listed(workers, "worker"),
    ),
    ...(loadBalancers.length > 0 && { loadBalancers: listed(loadBalancers, "lb") }),
    ...(etcd.length > 0 && { etcd: listed(etcd, "etcd") }),
  };
}

export function proxyConfig(bastion?: SshLogin): object | undefined {
  return (
    bastion && { host: bastion.host, user: bastion.user, port: unless(bastion.port, sshPort), hostKey: bastion.hostKey }
  );
}

/** `given` has the user's own settings, which take precedence. */
export function chooseConfig(machines: Machines, given: Settings): StackConfig {
  const { controlPlanes, workers, etcd = [] } = machines;
  const all = [...controlPlanes, ...workers];
  const cluster: Settings = {
    kubernetesVersion: given.kubernetesVersion,
    ...(familyOf(clusterAddress(all[0], given.loadBalancer?.virtualAddress)) === "IPv6"
      ? uniqueLocalCidrs()
      : freeCidrs(all, given)),
    schedulable: workers.length === 0 || undefined,
    ...chooseSharedSettings(given, { sizes: all, containerd: containerdSource(all), externalEtcd: etcd.length > 0 }),
    kubeProxy: all.every(supportsNftables) ? given.kubeProxy : { mode: "iptables", ...given.kubeProxy },
  };
  return { machines: machinesConfig(machines, given), cluster };
}

interface Nodes {
  sizes: Size[];
  /** The source of containerd that suits all nodes, if they install packages. */
  containerd?: ContainerdSource;
  externalEtcd?: boolean;
}

/** Adds the settings that every new cluster gets, whether its machines exist or not. */
export function chooseSharedSettings(given: Settings, nodes: Nodes): Settings {
  const { mode = InstallMode.Packages } = given.install ?? {};
  const { containerd = mode === InstallMode.Packages ? nodes.containerd : undefined } = given.install ?? {};
  const containerdVersion = containerd === ContainerdSource.Docker ? containerdLts : undefined;
  return {
    kubernetesVersion: given.kubernetesVersion,
    backup: {},
    networkPolicy: cniOf(given) === Cni.Flannel || undefined,
    ...given,
    ...protectionSettings(nodes.sizes, given, nodes.externalEtcd),
    install: { mode, containerd, containerdVersion, ...given.install },
  };
}

export function unless<Value>(value: Value, usual: Value): Value | undefined {
  return value === usual ? undefined : value;
}

export function parseNetworks(texts: string[]): Cidr[] {
  return texts.filter((text) => ipaddr.isValidCIDR(text)).map((text) => ipaddr.parseCIDR(text));
}

/** Prefers an address in the virtual IP's subnet, then the SSH address, then the machine's first address. */
function clusterAddress({ host, addresses }: Inspected, virtualIp?: string): string {
  const own = parseNetworks(addresses).filter(
    ([ip]) => virtualIp === undefined || familyOf(`${ip}`) === familyOf(virtualIp),
  );
  const near = own.filter((cidr) => virtualIp !== undefined && contains(cidr, virtualIp));
  const candidates = (near.length > 0 ? near : own).map(([ip]) => `${ip}`);
  return candidates.includes(host) ? host : (candidates[0] ?? host);
}

/** Returns the default CIDRs, or private /16 networks instead of those that overlap a network or a server in use. */
function freeCidrs(machines: Inspected[], given: Settings): Settings {
  const known = parseNetworks(machines.flatMap(({ addresses, routes }) => [...addresses, ...routes]));
  // VPNs replace the default route with 0.0.0.0/1 and 128.0.0.0/1. Such routes are not networks.
  const taken = known.filter(([, length]) => length >= 8);
  taken.push(...parseRanges(`${given.podCidr},${given.serviceCidr}`).map(({ cidr }) => cidr));
  const servers = [
    ...machines.flatMap(({ nameServers = [] }) => nameServers),
    ...listSiteHosts(given).map(({ host }) => host),
  ];
  const series = (first: number, from: number, length: number): string[] =>
    Array.from({ length }, (_, i) => `${first}.${from + i}.0.0/16`);
  const others = [...series(10, 245, 10), ...series(172, 24, 8), ...series(100, 64, 64)];
  const choose = (key: "podCidr" | "serviceCidr"): string => {
    const free = parseRanges([clusterRanges({})[key], ...others].join(",")).find(
      ({ cidr }) => !taken.some((other) => overlap(other, cidr)) && !servers.some((host) => contains(cidr, host)),
    );
    if (free === undefined)
      throw new Error(`the machines have routes to all candidates for ${key}; set ${key} in a --settings file`);
    taken.push(free.cidr);
    return free.text;
  };
  return { podCidr: given.podCidr ?? choose("podCidr"), serviceCidr: given.serviceCidr ?? choose("serviceCidr") };
}

/** Returns two CIDRs in a random prefix, as RFC 4193 recommends. */
function uniqueLocalCidrs(): Settings {
  const groups = [randomInt(0xfd00, 0xfe00), randomInt(1, 0x10000), randomInt(1, 0x10000)];
  const prefix = groups.map((group) => group.toString(16)).join(":");
  return { podCidr: `${prefix}:100::/56`, serviceCidr: `${prefix}:200::/112` };
}

/** Prefers Docker's package, because most distributions have an older containerd than Kubernetes supports. */
function containerdSource(machines: Inspected[]): ContainerdSource | undefined {
  const suits = ({ system, hasContainerd }: Inspected): boolean =>
    !hasContainerd && /^(debian|ubuntu|fedora|rhel|centos|rocky|almalinux|ol)\b/.test(system);
  return machines.every(suits) ? ContainerdSource.Docker : undefined;
}

function supportsNftables({ kernel }: Inspected): boolean {
  return kernel.localeCompare("5.13", "en", { numeric: true }) >= 0;
}
