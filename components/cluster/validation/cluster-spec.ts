import type * as pulumi from "@pulumi/pulumi";
import { InstallMode } from "../../host/options";
import { clusterRanges } from "../../kubeadm/ranges";
import { encryptionKeys } from "../../kubeadm/security";
import { type Release, releaseOf } from "../../kubeadm/versions/supported";
import { placeProblems, sshProblems } from "../../machines/checks";
import type { MachineArgs } from "../../machines/machine";
import { listProblems, machinesWithPaths, poolLists, withPaths } from "../../machines/machine-lists";
import { addressesOf, nameConflicts, reserveNames, sharedAddress } from "../../machines/names";
import { deferredProblems, plainValues } from "../../machines/plain-values";
import { machineShapeProblems } from "../../machines/schema";
import { giveUpSchema } from "../../membership/members";
import { Cni, namespacesOf } from "../../network/network";
import { customCasSchema } from "../../pki/schema";
import { agentProblems } from "../../remote/agent";
import { userError } from "../../util/errors";
import { type Problem, problemText } from "../../util/problems";
import { shapeProblems } from "../../util/schema-errors";
import type { KubeadmClusterArgs } from "../args";
import { validate } from "./checks";
import { placeholderEndpoint } from "./plan";
import { clusterNames } from "./resource-names";
import { clusterSchema, deferredOptions } from "./schema";
import { checkDeferredOptions, type WithPlainOptions, withoutDeferredOptions } from "./secret-options";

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
  const title = `KubeadmCluster "${name}"`;
  const problemsOf = (given: WithPlainOptions<KubeadmClusterArgs>) => clusterProblems(name, given, parent);
  const problems = problemsOf(withoutDeferredOptions(options));
  const release = problems.length === 0 ? releaseOf(options.kubernetesVersion) : undefined;
  if (release === undefined) throw userError(problemText(problems, title));
  const { controlPlanes, loadBalancers = [], etcdMachines = [], workerPools = [], cni = Cni.Flannel } = options;
  const workers = workerPools.flatMap((pool) => pool.machines);
  return {
    validated: checkDeferredOptions(title, options, problemsOf),
    ...{ name, options, controlPlanes, loadBalancers, etcdMachines, workerPools, workers, cni, release },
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

/** Options that outputs may be given for. */
const inputs = [
  /^(controlPlaneEndpoint|etcdEndpoints)$/,
  ...deferredOptions,
  /^authorities\.\w+\.(certificate|privateKey)$/,
  // Machines are judged by themselves.
  /^(controlPlanes|loadBalancers|etcdMachines|workerPools)\[/,
];

const optionsSchema = clusterSchema.extend({ authorities: customCasSchema, giveUp: giveUpSchema.optional() });

/** Every problem of the arguments. If there is none, the cluster's names are reserved. */
function clusterProblems(
  name: string,
  args: WithPlainOptions<KubeadmClusterArgs>,
  parent?: pulumi.Resource,
): Problem[] {
  const {
    controlPlanes,
    loadBalancers = [],
    etcdMachines: etcd = [],
    workerPools = [],
    controlPlaneEndpoint = args.controlPlaneEndpoint && placeholderEndpoint,
    authorities,
    ...plain
  } = plainValues(args);
  const later = deferredProblems(args, inputs);
  const laterLists = later.filter(({ path }) => /^(controlPlanes|loadBalancers|etcdMachines|workerPools)$/.test(path));
  if (laterLists.length > 0) return laterLists;
  const noLists = listProblems({ controlPlanes, loadBalancers, etcdMachines: etcd, ...poolLists(workerPools) });
  if (noLists.length > 0) return noLists;
  const options = { ...plain, authorities, controlPlaneEndpoint };
  const plan = { controlPlanes, loadBalancers, etcd, workerPools, options };
  const paths = { machines: "", options: "" };
  const machines = machinesWithPaths(plan, "");
  // Not every program is type-checked, and configuration that it passes on never is. What judges options relies on it.
  const ofMachines = machineShapeProblems(machines, workerPools);
  const shape = [...shapeProblems(optionsSchema, { ...plain, authorities }, inputs), ...ofMachines];
  const names = shape.length > 0 ? [] : clusterNames(name, plan, paths);
  const balancers = withPaths(loadBalancers, "loadBalancers");
  const { virtualAddress } = options.loadBalancer ?? {};
  const shared = sharedAddress("loadBalancer.virtualAddress", virtualAddress, balancers);
  const addresses = [...addressesOf(machines), ...shared];
  const cluster = { word: "cluster", name, parent, names, addresses };
  const found =
    shape.length > 0
      ? [...shape, ...(ofMachines.length > 0 ? [] : placeProblems(machines))]
      : [...validate(plan, paths), ...nameConflicts(cluster)];
  const problems = [
    ...(ofMachines.length > 0 ? [] : sshProblems(machines)),
    ...later,
    // Without a value, it also looks as if it were missing.
    ...found.filter(({ path }) => !later.some((each) => each.path === path)),
    ...agentProblems(),
  ].map(({ path, message }) => ({
    // A list in a configuration's `machines` is called etcd; among the arguments that is the name of its options.
    path: path.replace(/^etcd(?=\[|$)/, "etcdMachines"),
    message: message.replace(/\betcd(?=\[)/g, "etcdMachines"),
  }));
  if (problems.length === 0) reserveNames(cluster);
  return problems;
}
