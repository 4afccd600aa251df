import * as pulumi from "@pulumi/pulumi";
import { Host, type HostArgs, type HostRequirements, HostRole } from "../host/host";
import { InstallMode, type InstallOptions } from "../host/options";
import { EtcdSoftware, etcdInstallArgs, Software } from "../host/software";
import { softwareFiles } from "../host/software-files";
import type { ControlPlaneOptions } from "../kubeadm/options";
import { patchesKubelet } from "../kubeadm/patches";
import type { ResolvedPatch } from "../kubeadm/resolved-options";
import { type Release, sandboxImage } from "../kubeadm/versions/supported";
import { plainValues } from "../machines/plain-values";
import type { InputFiles } from "../remote/step-kinds";
import type { ManagedMachine } from "../remote/takeovers";
import { etcdRequirements } from "./requirements";

export interface PrepareArgs {
  kubernetesVersion: string;
  /** The etcd, flannel and other versions that were tested with this Kubernetes version. */
  release: Release;
  install: InstallOptions;
  imageRepository?: string;
  kubelet?: ControlPlaneOptions["kubelet"];
  patches?: ControlPlaneOptions["patches"];
  /** The DNS name of the API endpoint. If it is set, each node must be able to resolve it. */
  endpointName?: pulumi.Input<string>;
}

type Role = "controlPlane" | "worker";

/** The files that are sent to a machine with a script, as a map from file path to content. */
type Files = pulumi.Input<InputFiles<"installNode">>;

/** Renders the files that the software installation script reads: one set for control-plane nodes, one for workers. */
export function nodeSoftware(
  { release, install, imageRepository }: PrepareArgs,
  etcdTag: Promise<string>,
): Record<Role, Files> {
  const { registries, ...plain } = install;
  const files = (controlPlane: boolean): Files =>
    pulumi.all([registries && pulumi.secret(registries), etcdTag]).apply(([all, etcdTag]) =>
      softwareFiles({
        install: { ...plain, registries: all },
        imageRepository,
        sandboxImage: sandboxImage(release, imageRepository),
        etcdTag,
        controlPlane,
      }),
    );
  return { controlPlane: files(true), worker: files(false) };
}

/** The resources that prepare one machine. */
export interface Prepared<Installer> {
  /** Prepares the operating system. This is the first resource that connects to the machine. */
  host: Host;
  /** Installs the software after `host` is ready. */
  software: Installer;
}

/** Prepares the operating system of each future node and then installs its software. The machines run in parallel. */
export function prepareNodes(
  name: string,
  machines: ManagedMachine[],
  files: Files,
  { kubernetesVersion, install, endpointName, kubelet, patches }: PrepareArgs,
  parent: pulumi.ComponentResourceOptions,
  requirements?: HostRequirements,
): Prepared<Software>[] {
  const hostArgs = {
    installMode: install.mode,
    looksUp: endpointName,
    requirements,
    ...nodeHostOptions(install, kubelet, patches),
  };
  return machines.map((machine) => {
    const id = `${name}-${machine.name}`;
    const host = new Host(id, { machine, ...hostArgs }, parent);
    const software = new Software(id, { machine, kubernetesVersion, install, files }, { ...parent, dependsOn: host });
    return { host, software };
  });
}

/** Prepares dedicated etcd machines. They get no Kubernetes software. */
export function prepareEtcd(
  name: string,
  machines: ManagedMachine[],
  install: InstallOptions,
  parent: pulumi.ComponentResourceOptions,
): Prepared<EtcdSoftware>[] {
  const [installMode] = etcdInstallArgs(install);
  const hostArgs = { role: HostRole.Etcd, installMode, requirements: etcdRequirements, ...hostOptions(install) };
  return machines.map((machine) => {
    const id = `${name}-${machine.name}`;
    const host = new Host(id, { machine, ...hostArgs }, parent);
    return { host, software: new EtcdSoftware(id, { machine, install }, { ...parent, dependsOn: host }) };
  });
}

export function nodeHostOptions(
  install: InstallOptions,
  kubelet: PrepareArgs["kubelet"] = {},
  patches: PrepareArgs["patches"] = [],
): Omit<HostArgs, "machine" | "installMode"> {
  const selinuxPermissive = install.mode === InstallMode.Packages ? (install.selinuxPermissive ?? false) : undefined;
  // `swapInContainers` also needs `failSwapOn: false`, but allows swap only on machines that are containers.
  const wantsSwap = !install.swapInContainers || kubelet.memorySwap?.swapBehavior === "LimitedSwap";
  const keepSwap = kubelet.failSwapOn === false && wantsSwap;
  // The content of a patch that is an Output is not known yet.
  const known = (plainValues(patches) ?? []).filter((each): each is ResolvedPatch => typeof each?.patch === "string");
  const protectKernelDefaults =
    kubelet.protectKernelDefaults === true || patchesKubelet(known, "protectKernelDefaults");
  return { selinuxPermissive, keepSwap, protectKernelDefaults, ...hostOptions(install) };
}

function hostOptions({ proxy, timeSync, swapInContainers }: InstallOptions) {
  return { proxy, timeSync, swapInContainers };
}
