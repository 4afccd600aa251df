// What each role requires of a new machine. Both `pulumi up` and `kubeadm-ha check` verify these requirements.

import type { HostRequirements } from "../host/host";
import { clusterRanges } from "../kubeadm/ranges";
import { Cni, cniOf } from "../network/network";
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

const etcdPorts = [etcdClientPort, etcdPeerPort];
const tcp = (port: number): string => `${port}/tcp`;
const isFree = (port: number): string => `Port-${port}`;

export const etcdRequirements: HostRequirements<string> = { ports: etcdPorts.map(tcp) };

interface Layout<Text> {
  stackedEtcd: boolean;
  colocated: boolean;
  controlPlaneAddresses: Text[];
  options: Pick<KubeadmClusterArgs, "cni" | "addons" | "podCidr" | "ignorePreflightErrors">;
}

export function nodeRequirements<Text>({
  stackedEtcd,
  colocated,
  controlPlaneAddresses,
  options,
}: Layout<Text>): Record<"controlPlane" | "worker", HostRequirements<Text>> {
  const flannelCidrs = cniOf(options) === Cni.None ? undefined : clusterRanges(options).podCidr;
  const ignored = (options.ignorePreflightErrors ?? []).map((name) => name.toLowerCase());
  const node = (ports: number[], checks: string[]): HostRequirements<Text> => ({
    ports: [...ports.map(tcp), tcp(kubeletPort), ...(flannelCidrs === undefined ? [] : [`${vxlanPort}/udp`])],
    flannelCidrs,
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
