// What each role requires of a new machine. Both `pulumi up` and `kubeadm-ha check` verify these requirements.

import type { HostRequirements } from "../host/host";
import { clusterRanges } from "../kubeadm/ranges";
import { Cni, cniOf } from "../network/network";
import { dnsAddress } from "../util/addresses";
import {
  apiPort,
  controllerManagerPort,
  etcdClientPort,
  etcdPeerPort,
  kubeletPort,
  schedulerPort,
  vxlanPort,
} from "../util/ports";
import type { KubeadmClusterArgs } from "./args";
import { listSiteHosts } from "./validation/site-hosts";

const etcdPorts = [etcdClientPort, etcdPeerPort];
const tcp = (port: number): string => `${port}/tcp`;
const isFree = (port: number): string => `Port-${port}`;

export const etcdRequirements: HostRequirements<string> = { ports: etcdPorts.map(tcp) };

interface Layout<Text> {
  stackedEtcd: boolean;
  colocated: boolean;
  controlPlaneAddresses: Text[];
  /** The result of `renderRanges`. */
  ranges?: Text;
  options: Pick<KubeadmClusterArgs, "cni" | "addons" | "podCidr" | "ignorePreflightErrors">;
}

export function nodeRequirements<Text>({
  stackedEtcd,
  colocated,
  controlPlaneAddresses,
  ranges,
  options,
}: Layout<Text>): Record<"controlPlane" | "worker", HostRequirements<Text>> {
  const flannelCidrs = cniOf(options) === Cni.None ? undefined : clusterRanges(options).podCidr;
  const ignored = (options.ignorePreflightErrors ?? []).map((name) => name.toLowerCase());
  const node = (ports: number[], checks: string[]): HostRequirements<Text> => ({
    ports: [...ports.map(tcp), tcp(kubeletPort), ...(flannelCidrs === undefined ? [] : [`${vxlanPort}/udp`])],
    flannelCidrs,
    ranges,
    kubeadmChecks: ["SystemVerification", isFree(kubeletPort), ...checks].filter(
      (name) => !ignored.includes("all") && !ignored.includes(name.toLowerCase()),
    ),
  });
  const etcd = stackedEtcd ? etcdPorts : [];
  const exclusive = [...(colocated ? [] : [apiPort]), ...etcd, controllerManagerPort, schedulerPort];
  const controlPlane = node([apiPort, ...etcd], ["NumCPU", "Mem", ...exclusive.map(isFree)]);
  return {
    controlPlane: colocated ? { ...controlPlane, vrrpAddresses: controlPlaneAddresses } : controlPlane,
    worker: node([], []),
  };
}

/** Returns the input file of host/overlaps.sh. A cluster from a backup is not new, because it must keep its CIDRs. */
export function renderRanges(
  options: Pick<KubeadmClusterArgs, "podCidr" | "serviceCidr" | "importedKeys">,
  isNew: boolean,
): string {
  const ranges = clusterRanges(options);
  return [
    ...(isNew && options.importedKeys === undefined ? ["new"] : []),
    `dns ${dnsAddress(ranges.serviceCidr)}`,
    ...Object.entries(ranges).flatMap(([name, text]) => text.split(",").map((cidr) => `cidr ${cidr} ${name}`)),
    ...listSiteHosts(options).map(({ path, host }) => `host ${host} ${path}`),
  ].join("\n");
}
