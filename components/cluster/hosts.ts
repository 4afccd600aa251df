import * as pulumi from "@pulumi/pulumi";
import { Host, type HostRequirements, HostRole, type HostSettings } from "../host/host";
import { InstallMode, type InstallOptions } from "../host/options";
import type { Registry } from "../host/registries";
import { EtcdSoftware, etcdInstallArgs, Software } from "../host/software";
import { type SoftwareValues, softwareFiles } from "../host/software-files";
import type { ControlPlaneOptions } from "../kubeadm/options";
import { patchesKubelet } from "../kubeadm/patches";
import { mergeKubelet } from "../kubeadm/pool-kubelet";
import type { ResolvedPatch } from "../kubeadm/resolved-options";
import { type Release, sandboxImage } from "../kubeadm/versions/supported";
import { plainValues } from "../machine-spec/plain-values";
import type { PoolSettings } from "../machine-spec/worker-pool";
import type { InputFiles } from "../remote/step-kinds";
import type { ManagedMachine } from "../remote/takeovers";
import { etcdRequirements } from "./requirements";

/** `Text` is `string` if no value is an Output. */
export interface PrepareArgs<Text = pulumi.Input<string>> {
  kubernetesVersion: string;
  /** The etcd, flannel and other versions that were tested with this Kubernetes version. */
  release: Release;
  install: InstallOptions;
  imageRepository?: string;
  kubelet?: ControlPlaneOptions["kubelet"];
  patches?: ControlPlaneOptions["patches"];
  /** The DNS name of the API endpoint. If it is set, each node must be able to resolve it. */
  endpointName?: Text;
}

type Role = "controlPlane" | "worker";

/** The files that are sent to a machine with a script, as a map from file path to content. */
type Files = pulumi.Input<InputFiles<"installNode">>;

/** Renders the files that the software installation script reads: one set for control-plane nodes, one for workers. */
export function nodeSoftware(args: PrepareArgs, etcdTag: Promise<string>): Record<Role, Files> {
  const { registries } = args.install;
  const files = (controlPlane: boolean): Files =>
    pulumi
      .all([registries && pulumi.secret(registries), etcdTag])
      .apply(([registries, etcdTag]) => nodeSoftwareFiles(args, { registries, etcdTag, controlPlane }));
  return { controlPlane: files(true), worker: files(false) };
}

/** One set of `nodeSoftware`, after its Outputs have resolved. */
export function nodeSoftwareFiles(
  { release, install, imageRepository }: PrepareArgs,
  { registries, ...node }: Pick<SoftwareValues, "etcdTag" | "controlPlane"> & { registries?: Registry[] },
): InputFiles<"installNode"> {
  return softwareFiles({
    install: { ...install, registries },
    imageRepository,
    sandboxImage: sandboxImage(release, imageRepository),
    ...node,
  });
}

/** Adds the settings of a worker pool to the cluster's. */
export function withPoolSettings<Text>(args: PrepareArgs<Text>, pool: PoolSettings = {}): PrepareArgs<Text> {
  const { install } = args;
  const extraPackages = pool.extraPackages && [...(install.extraPackages ?? []), ...pool.extraPackages];
  return {
    ...args,
    install: extraPackages ? { ...install, extraPackages } : install,
    kubelet: mergeKubelet(args.kubelet, pool.kubelet),
  };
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
  args: PrepareArgs,
  parent: pulumi.ComponentResourceOptions,
  requirements?: HostRequirements,
): Prepared<Software>[] {
  const { kubernetesVersion, install } = args;
  const settings = { ...nodeHostSettings(args), requirements };
  return machines.map((machine) => {
    const id = `${name}-${machine.name}`;
    const host = new Host(id, { machine, ...settings }, parent);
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
  const settings = etcdHostSettings(install);
  return machines.map((machine) => {
    const id = `${name}-${machine.name}`;
    const host = new Host(id, { machine, ...settings }, parent);
    return { host, software: new EtcdSoftware(id, { machine, install }, { ...parent, dependsOn: host }) };
  });
}

export function nodeHostSettings<Text>({
  install,
  endpointName,
  kubelet = {},
  patches = [],
}: PrepareArgs<Text>): HostSettings<Text> {
  const selinuxPermissive = install.mode === InstallMode.Packages ? (install.selinuxPermissive ?? false) : undefined;
  // `swapInContainers` also needs `failSwapOn: false`, but allows swap only on machines that are containers.
  const wantsSwap = !install.swapInContainers || kubelet.memorySwap?.swapBehavior === "LimitedSwap";
  const keepSwap = kubelet.failSwapOn === false && wantsSwap;
  // The content of a patch that is an Output is not known yet.
  const known = (plainValues(patches) ?? []).filter((each): each is ResolvedPatch => typeof each?.patch === "string");
  const protectKernelDefaults =
    kubelet.protectKernelDefaults === true || patchesKubelet(known, "protectKernelDefaults");
  return {
    installMode: install.mode,
    looksUp: endpointName,
    selinuxPermissive,
    keepSwap,
    protectKernelDefaults,
    extraPackages: install.extraPackages,
    ...hostOptions(install),
  };
}

export function etcdHostSettings(install: InstallOptions): HostSettings<string> {
  const [installMode] = etcdInstallArgs(install);
  return { role: HostRole.Etcd, installMode, requirements: etcdRequirements, ...hostOptions(install) };
}

function hostOptions({ proxy, timeSync, swapInContainers }: InstallOptions) {
  return { proxy, timeSync, swapInContainers };
}
