// Builds the input files of check.sh with the functions that `pulumi up` uses for its own scripts.

import {
  etcdHostSettings,
  nodeHostSettings,
  nodeSoftwareFiles,
  type PrepareArgs,
  withPoolSettings,
} from "../../../components/cluster/hosts";
import { etcdRequirements, nodeRequirements, renderRanges } from "../../../components/cluster/requirements";
import { isColocated } from "../../../components/cluster/validation/plan";
import { hostFiles, preflightFiles } from "../../../components/host/host";
import { InstallMode } from "../../../components/host/options";
import { kubeProxyDocuments, networking } from "../../../components/kubeadm/cluster-configuration";
import { documents } from "../../../components/kubeadm/configuration";
import { defaultDataDir } from "../../../components/kubeadm/etcd-flags";
import { type Release, releaseOf, sandboxImage } from "../../../components/kubeadm/versions/supported";
import { balancerFiles, balancerScripts } from "../../../components/load-balancer/files";
import { LoadBalancerKind } from "../../../components/load-balancer/options";
import { Cni, cniOf } from "../../../components/network/network";
import { scriptFiles } from "../../../components/remote/installed-scripts";
import type { Role } from "../../../components/remote/inventory";
import type { Files, InputFiles } from "../../../components/remote/step-kinds";
import { apiPort, etcdClientPort, etcdPeerPort, kubeletPort } from "../../../components/util/ports";
import { etcdMachines, runsBalancer } from "../roles";
import type { Target, TargetMachine } from "./target";

/** A target, and the values that the files of all its machines are built from. */
interface Layout extends Target {
  prepared: PrepareArgs<string>;
  colocated: boolean;
  controlPlanes: TargetMachine[];
  balancers: TargetMachine[];
  /** The machines that run etcd. */
  members: TargetMachine[];
}

/** Returns a function that builds the input files for one machine of the target. */
export function prepareInput(target: Target): (machine: TargetMachine) => InputFiles<"checkMachine"> {
  const layout = describeLayout(target);
  const { options, prepared, caCertificate = "" } = layout;
  const { release, install, imageRepository } = prepared;
  const images = [
    sandboxImage(release, imageRepository),
    ...(cniOf(options) === Cni.None ? [] : [release.flannel]),
    ...(options.networkPolicy ? [release.kubeRouter] : []),
  ];
  const common = {
    // A load balancer of this cluster may hold the virtual IP, even if it is no longer listed.
    "ca.crt": caCertificate,
    version: options.kubernetesVersion,
    "kubeadm.yaml": documents(networking(options), ...kubeProxyDocuments(options)),
    registries: registryLines(images, install.registryMirrors),
  };
  return (machine) => {
    const { name, role, address } = machine;
    // check.sh reads the install mode on every machine. No check needs the registry passwords.
    const software = { registries: [], etcdTag: release.etcd, controlPlane: role === "control-plane" };
    return {
      ...nodeSoftwareFiles(prepared, software),
      ...renderHostFiles(machine, layout),
      ...renderBalancerFiles(machine, layout),
      ...renderOwnFiles(machine, layout),
      ...{ ...common, name, role, address },
    };
  };
}

function describeLayout(target: Target): Layout {
  const { machines, options } = target;
  const withRole = (role: Role): TargetMachine[] => machines.filter((machine) => machine.role === role);
  const colocated = isColocated({ loadBalancers: withRole("load-balancer"), options });
  // The options have been validated, so the version is in the table.
  const release = releaseOf(options.kubernetesVersion, options.allowUntestedKubernetesVersion) as Release;
  return {
    ...target,
    prepared: { ...options, release, install: options.install ?? { mode: InstallMode.Preinstalled } },
    colocated,
    controlPlanes: withRole("control-plane"),
    balancers: machines.filter((machine) => runsBalancer({ colocated }, machine)),
    members: etcdMachines({ machines, etcdEndpoints: options.etcdEndpoints }),
  };
}

/** The files that the component `Host` sends. */
function renderHostFiles({ role, address, secondAddress, ssh, pool }: TargetMachine, layout: Layout): Files {
  const { options, prepared, colocated, controlPlanes, members } = layout;
  // A load balancer machine has no `Host`. It listens on all addresses, so a router may translate its address.
  if (role === "load-balancer") return preflightFiles([], { ports: [`${apiPort}/tcp`] });
  const addresses = [address, secondAddress];
  if (role === "etcd")
    return {
      ...hostFiles(etcdHostSettings(prepared.install)),
      ...preflightFiles(addresses, etcdRequirements, ssh.login.host),
    };
  const requirements = nodeRequirements({
    stackedEtcd: members[0]?.role === "control-plane",
    colocated,
    controlPlaneAddresses: controlPlanes.map((each) => each.address),
    ranges: renderRanges(options, layout.caCertificate === undefined),
    options,
  })[role === "worker" ? "worker" : "controlPlane"];
  const settings = nodeHostSettings(withPoolSettings(prepared, pool));
  return {
    ...hostFiles(settings, { looksUp: settings.looksUp, addresses }),
    ...preflightFiles(addresses, requirements, ssh.login.host),
  };
}

/** The files that the component `LoadBalancer` sends, and its arguments in the file `balancer`. */
function renderBalancerFiles(machine: TargetMachine, layout: Layout): Files {
  const { options, prepared, colocated, controlPlanes, balancers, caCertificate = "" } = layout;
  if (!balancers.includes(machine)) return {};
  const { proxy, timeSync } = prepared.install;
  const settings = { ...options.loadBalancer, colocated, proxy, timeSync };
  const { kind = LoadBalancerKind.HaProxy, virtualAddress } = settings;
  const peers = balancers.filter((other) => other !== machine).map(({ address }) => address);
  return {
    ...balancerFiles(settings, { backends: controlPlanes, caCertificate, router: { address: machine.address, peers } }),
    ...scriptFiles(balancerScripts(settings)),
    balancer: virtualAddress === undefined ? kind : `${kind} ${virtualAddress} ${settings.interface ?? ""}`,
  };
}

/** The files that only check.sh reads. */
function renderOwnFiles(machine: TargetMachine, { machines, members, options, prepared }: Layout): Files<"targets"> {
  const { role } = machine;
  const { resolvConf } = withPoolSettings(prepared, machine.pool).kubelet ?? {};
  return {
    ...(members.includes(machine) && { "etcd-directory": options.etcd?.dataDir ?? defaultDataDir }),
    ...(role === "etcd" && { "etcd-install-mode": etcdHostSettings(prepared.install).installMode }),
    ...(role === "control-plane" && options.security?.kubeletServingCertificates !== false && { approver: "" }),
    ...(role === "control-plane" &&
      options.schedulable && { "kubelet-keys": Object.keys(options.kubelet ?? {}).join("\n") }),
    ...(options.loadBalancer?.nodeLocal && role !== "etcd" && { "node-local": "" }),
    ...(resolvConf !== undefined && { "resolv-conf": `${resolvConf}` }),
    ...(options.flannelMtu !== undefined && { "flannel-mtu": `${options.flannelMtu}` }),
    targets: machines
      .filter((other) => other !== machine)
      .flatMap((other) => portsBetween(machine, other, members).map((port) => `${other.name} ${other.address} ${port}`))
      .join("\n"),
  };
}

/** One line for each registry of the images: the URL of its mirror, if it has one, and its own URL. */
function registryLines(images: string[], mirrors: Record<string, string> = {}): string {
  const hosts = new Set(images.map((image) => image.split("/")[0]));
  return [...hosts].map((host) => `${mirrors[host] ?? ""} https://${host}/v2/`.trim()).join("\n");
}

/** The TCP ports of `to` that `from` must reach, as listed in docs/requirements.md. */
function portsBetween(from: TargetMachine, to: TargetMachine, members: TargetMachine[]): number[] {
  const isControlPlane = from.role === "control-plane";
  const needed: [number, boolean][] = [
    [apiPort, from.role !== "etcd" && ["control-plane", "load-balancer"].includes(to.role)],
    [etcdClientPort, members.includes(to) && (isControlPlane || members.includes(from))],
    [etcdPeerPort, members.includes(to) && members.includes(from)],
    [kubeletPort, isControlPlane && ["control-plane", "worker"].includes(to.role)],
  ];
  return needed.flatMap(([port, is]) => (is ? [port] : []));
}
