import type * as pulumi from "@pulumi/pulumi";
import { InstallMode } from "../../host/options";
import { clusterRanges } from "../../kubeadm/ranges";
import { encryptionKeys } from "../../kubeadm/security";
import type { Release } from "../../kubeadm/versions/supported";
import type { MachineArgs } from "../../machines/machine";
import { Cni, namespacesOf } from "../../network/network";
import type { KubeadmClusterArgs } from "../args";
import { validateArgs } from "./validate-args";

type Defaulted = "loadBalancers" | "etcdMachines" | "workerPools" | "cni" | "install" | "generation" | "schedulable";

/** A cluster's arguments after validation, with their defaults and the values that follow from them. */
export interface ClusterSpec extends Required<Pick<KubeadmClusterArgs, "controlPlanes" | "dnsDomain" | Defaulted>> {
  name: string;
  /** The arguments as they were given. Renderers read their settings here, and leave unset ones to kubeadm. */
  options: KubeadmClusterArgs;
  /** The machines of all worker pools. */
  workers: MachineArgs[];
  /** The control-plane nodes and the workers. */
  nodes: MachineArgs[];
  /** Whether the control-plane nodes run etcd. */
  stackedEtcd: boolean;
  podCidr: string;
  /** The namespaces whose pods on a node must be ready. Empty without a CNI. */
  namespaces: string[];
  /** The names of the keys that encrypt Secrets. The first one writes. */
  encryptionKeys: string[];
  release: Release;
  /** Rejects if options that are resolved later turn out to be invalid. */
  validated: Promise<void>;
}

/** Throws one error with every problem of the arguments, before any resource is registered. */
export function clusterSpec(name: string, options: KubeadmClusterArgs, parent?: pulumi.Resource): ClusterSpec {
  const checked = validateArgs(name, options, parent);
  const { controlPlanes, loadBalancers = [], etcdMachines = [], workerPools = [], cni = Cni.Flannel } = options;
  const workers = workerPools.flatMap((pool) => pool.machines);
  return {
    ...checked,
    ...{ name, options, controlPlanes, loadBalancers, etcdMachines, workerPools, workers, cni },
    nodes: [...controlPlanes, ...workers],
    install: options.install ?? { mode: InstallMode.Preinstalled },
    generation: options.generation ?? "1",
    schedulable: options.schedulable ?? false,
    dnsDomain: options.dnsDomain ?? "cluster.local",
    stackedEtcd: etcdMachines.length === 0 && options.etcdEndpoints === undefined,
    podCidr: clusterRanges(options).podCidr,
    namespaces: namespacesOf[cni],
    encryptionKeys: encryptionKeys(options.security),
  };
}
