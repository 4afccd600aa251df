// Builds the input files of check.sh with the functions that `pulumi up` uses for its own scripts.

import { nodeHostOptions } from "../../../components/cluster/hosts";
import { etcdRequirements, nodeRequirements } from "../../../components/cluster/requirements";
import { isColocated } from "../../../components/cluster/validation/plan";
import { type HostRequirements, hostFiles, preflightFiles } from "../../../components/host/host";
import { InstallMode } from "../../../components/host/options";
import { etcdInstallArgs } from "../../../components/host/software";
import { softwareFiles } from "../../../components/host/software-files";
import { kubeProxyDocuments, networking } from "../../../components/kubeadm/cluster-configuration";
import { documents } from "../../../components/kubeadm/configuration";
import { defaultDataDir } from "../../../components/kubeadm/etcd-flags";
import { type Release, releaseOf, sandboxImage } from "../../../components/kubeadm/versions/supported";
import { keepalivedConfig } from "../../../components/load-balancer/keepalived";
import { checkScripts } from "../../../components/load-balancer/load-balancer";
import { LoadBalancerKind } from "../../../components/load-balancer/options";
import { Cni, cniOf } from "../../../components/network/network";
import { scriptFiles } from "../../../components/remote/installed-scripts";
import type { Role } from "../../../components/remote/inventory";
import type { Files, InputFiles } from "../../../components/remote/step-kinds";
import { apiPort, etcdClientPort, etcdPeerPort, kubeletPort } from "../../../components/util/ports";
import { etcdMachines, runsBalancer } from "../roles";
import type { Target, TargetMachine } from "./target";

/** Returns a function that builds the input files for one machine of the target. */
export function prepareInput({
  machines,
  options,
  caCertificate = "",
}: Target): (machine: TargetMachine) => InputFiles<"checkMachine"> {
  const withRole = (role: Role): TargetMachine[] => machines.filter((machine) => machine.role === role);
  const { install = { mode: InstallMode.Preinstalled }, kubernetesVersion, endpointName, imageRepository } = options;
  const colocated = isColocated({ loadBalancers: withRole("load-balancer"), options });
  const balancers = machines.filter((machine) => runsBalancer({ colocated }, machine));
  const members = etcdMachines({ machines, etcdEndpoints: options.etcdEndpoints });
  const nodes = nodeRequirements({ stackedEtcd: members[0]?.role === "control-plane", colocated, options });
  const requirements: Record<Role, HostRequirements> = {
    "control-plane": nodes.controlPlane,
    worker: nodes.worker,
    etcd: etcdRequirements,
    "load-balancer": { ports: [`${apiPort}/tcp`] },
  };
  const release = releaseOf(kubernetesVersion, options.allowUntestedKubernetesVersion) as Release;
  const sandbox = sandboxImage(release, imageRepository);
  const common = {
    ...hostFiles(nodeHostOptions(install, options.kubelet, options.patches)),
    // No check needs the registry passwords.
    ...softwareFiles({
      install: { ...install, registries: [] },
      sandboxImage: sandbox,
      etcdTag: release.etcd,
      controlPlane: false,
    }),
    ...(endpointName === undefined ? {} : { "looks-up": endpointName }),
    // A load balancer of this cluster may hold the virtual IP, even if it is no longer listed.
    "ca.crt": caCertificate,
    version: kubernetesVersion,
    "kubeadm.yaml": documents(networking(options), ...kubeProxyDocuments(options)),
    registries: registryLines(
      [sandbox, ...(cniOf(options) === Cni.None ? [] : [release.flannel])],
      install.registryMirrors,
    ),
  };
  return (machine) => {
    const { name, role, address, secondAddress } = machine;
    const isBalancer = balancers.includes(machine);
    const vrrpAddresses = colocated && isBalancer ? balancers.map((each) => each.address) : [];
    // A load balancer machine listens on all addresses, so a router may translate its address.
    const own = role === "load-balancer" ? [] : [address, secondAddress];
    return {
      ...{ ...common, name, role, address },
      ...preflightFiles(own, { ...requirements[role], vrrpAddresses }),
      ...(members.includes(machine) && { "etcd-directory": options.etcd?.dataDir ?? defaultDataDir }),
      ...(role === "etcd" && { "etcd-install-mode": etcdInstallArgs(install)[0] }),
      ...(role === "control-plane" && options.security?.kubeletServingCertificates !== false && { approver: "" }),
      ...(role === "control-plane" &&
        options.schedulable && { "kubelet-keys": Object.keys(options.kubelet ?? {}).join("\n") }),
      ...(isBalancer && balancerFiles(machine, balancers, options)),
      targets: machines
        .filter((other) => other !== machine)
        .flatMap((other) =>
          portsBetween(machine, other, members).map((port) => `${other.name} ${other.address} ${port}`),
        )
        .join("\n"),
    };
  };
}

/** One line for each registry of the images: the URL of its mirror, if it has one, and its own URL. */
function registryLines(images: string[], mirrors: Record<string, string> = {}): string {
  const hosts = new Set(images.map((image) => image.split("/")[0]));
  return [...hosts].map((host) => `${mirrors[host] ?? ""} https://${host}/v2/`.trim()).join("\n");
}

function balancerFiles(machine: TargetMachine, all: TargetMachine[], { loadBalancer = {} }: Target["options"]): Files {
  const { kind = LoadBalancerKind.HaProxy, virtualAddress, virtualRouterId } = loadBalancer;
  if (virtualAddress === undefined) return { balancer: kind };
  const peers = all.filter((other) => other !== machine).map(({ address }) => address);
  return {
    balancer: `${kind} ${virtualAddress} ${loadBalancer.interface ?? ""}`,
    "keepalived.conf": keepalivedConfig({ address: machine.address, peers, virtualAddress, virtualRouterId }),
    ...scriptFiles(checkScripts(machine.role === "control-plane")),
  };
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
