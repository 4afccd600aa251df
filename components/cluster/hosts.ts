import * as pulumi from "@pulumi/pulumi";
import { Host, type HostNetwork, HostRole } from "../host/host";
import { InstallMode, type InstallOptions } from "../host/options";
import type { Registry } from "../host/registries";
import { EtcdSoftware, etcdInstallArgs, Software } from "../host/software";
import { softwareFiles } from "../host/software-files";
import { type Release, sandboxImage } from "../kubeadm/versions/supported";
import type { MachineArgs } from "../machines/machine";
import { apiPort, etcdClientPort, etcdPeerPort, kubeletPort, vxlanPort } from "../util/ports";

export interface PrepareArgs {
  kubernetesVersion: string;
  /** The etcd, flannel and other versions that were tested with this Kubernetes version. */
  release: Release;
  install: InstallOptions;
  imageRepository?: string;
  /** The DNS name of the API endpoint. If it is set, each node must be able to resolve it. */
  endpointName?: pulumi.Input<string>;
}

/** The input files of a step: content by path. */
type Files = pulumi.Input<{ [path: string]: string }>;

/** Renders the input files of the install step, for control-plane nodes and for workers. */
export function nodeSoftware({ release, install, imageRepository }: PrepareArgs): {
  controlPlane: Files;
  worker: Files;
} {
  const { registries, ...plain } = install;
  const files = (controlPlane: boolean): Files => {
    const render = (all?: Registry[]) =>
      softwareFiles({
        install: { ...plain, registries: all },
        imageRepository,
        sandboxImage: sandboxImage(release, imageRepository),
        etcdTag: release.etcd,
        controlPlane,
      });
    return registries === undefined ? render() : pulumi.secret(registries).apply((all) => render(all));
  };
  return { controlPlane: files(true), worker: files(false) };
}

const etcdPorts = [`${etcdClientPort}/tcp`, `${etcdPeerPort}/tcp`];

/** Returns the network requirements of each node role. `flannelCidrs` is undefined if flannel is not used. */
export function nodeNetworks(
  stackedEtcd: boolean,
  flannelCidrs?: string,
): Record<"controlPlane" | "worker", HostNetwork> {
  const ports = [`${kubeletPort}/tcp`, ...(flannelCidrs === undefined ? [] : [`${vxlanPort}/udp`])];
  return {
    controlPlane: { ports: [`${apiPort}/tcp`, ...(stackedEtcd ? etcdPorts : []), ...ports], flannelCidrs },
    worker: { ports, flannelCidrs },
  };
}

/** The resources that prepare one machine. */
export interface Prepared<Installer> {
  /** Prepares the operating system. This is the first step that connects to the machine. */
  host: Host;
  /** Installs the software after `host` is ready. */
  software: Installer;
}

/** Prepares the operating system of each future node and then installs its software. The machines run in parallel. */
export function prepareNodes(
  name: string,
  machines: MachineArgs[],
  files: Files,
  { kubernetesVersion, install, endpointName }: PrepareArgs,
  parent: pulumi.ComponentResourceOptions,
  network?: HostNetwork,
): Prepared<Software>[] {
  return machines.map((machine) => {
    const host = new Host(
      `${name}-${machine.name}`,
      {
        machine,
        way: install.mode,
        looksUp: endpointName,
        network,
        ...hostOptions(install),
        selinuxPermissive: install.mode === InstallMode.Packages ? (install.selinuxPermissive ?? false) : undefined,
      },
      parent,
    );
    const software = new Software(
      `${name}-${machine.name}`,
      { machine, kubernetesVersion, install, files },
      { ...parent, dependsOn: host },
    );
    return { host, software };
  });
}

/** Prepares dedicated etcd machines. They get no Kubernetes software. */
export function prepareEtcd(
  name: string,
  machines: MachineArgs[],
  install: InstallOptions,
  parent: pulumi.ComponentResourceOptions,
): Prepared<EtcdSoftware>[] {
  const [way] = etcdInstallArgs(install);
  return machines.map((machine) => {
    const host = new Host(
      `${name}-${machine.name}`,
      { machine, role: HostRole.Etcd, way, network: { ports: etcdPorts }, ...hostOptions(install) },
      parent,
    );
    const after = { ...parent, dependsOn: host };
    return { host, software: new EtcdSoftware(`${name}-${machine.name}`, { machine, install }, after) };
  });
}

function hostOptions({ proxy, timeSync, swapInContainers }: InstallOptions) {
  return { proxy, timeSync, swapInContainers };
}
