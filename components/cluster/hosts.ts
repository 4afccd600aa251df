import * as pulumi from "@pulumi/pulumi";
import { Host, type HostNetwork, HostRole } from "../host/host";
import { InstallMode, type InstallOptions } from "../host/options";
import type { Registry } from "../host/registries";
import { EtcdSoftware, etcdInstallArgs, Software } from "../host/software";
import { softwareFiles } from "../host/software-files";
import { type Release, sandboxImage } from "../kubeadm/versions/supported";
import type { MachineArgs } from "../machines/machine";
import { apiPort, etcdClientPort, etcdPeerPort, kubeletPort, vxlanPort } from "../util/ports";

/** What {@link prepareNodes} is given. */
export interface PrepareArgs {
  /** The version of Kubernetes. */
  kubernetesVersion: string;
  /** Its tested companions. */
  release: Release;
  /** How machines get their software. */
  install: InstallOptions;
  /**
   * Where the images of Kubernetes come from.
   * @default "registry.k8s.io"
   */
  imageRepository?: string;
  /**
   * The name of the API's endpoint, where the machines have to find its address.
   * @default none
   */
  endpointName?: pulumi.Input<string>;
}

/** What a step reads on a machine: text by path. */
type Files = pulumi.Input<{ [path: string]: string }>;

/** What a node's software is installed from, for a control plane and for a worker. */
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

/** What control-plane nodes and workers need of their network. `flannelCidrs` is undefined without flannel. */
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

/** A machine that is made ready. */
export interface Prepared<Programs> {
  /** Its operating system: the first that is done there, by who reaches it. */
  host: Host;
  /** Its programs, after that. */
  software: Programs;
}

/** Makes machines ready to become nodes, all at the same time: operating system, then software. */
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

/** Makes machines ready for etcd and nothing else. */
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
