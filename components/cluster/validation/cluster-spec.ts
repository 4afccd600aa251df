import type * as pulumi from "@pulumi/pulumi";
import { InstallMode } from "../../host/options";
import { initialKeySet, keySetNames } from "../../kubeadm/key-sets";
import { clusterRanges } from "../../kubeadm/ranges";
import { encryptionKeys } from "../../kubeadm/security";
import { type Release, releaseOf } from "../../kubeadm/versions/supported";
import { placeProblems, sshProblems } from "../../machine-spec/checks";
import type { MachineArgs } from "../../machine-spec/machine";
import { listProblems, machinesWithPaths, poolLists, withPaths } from "../../machine-spec/machine-lists";
import { listAddresses, nameConflicts, reserveNames, sharedAddress } from "../../machine-spec/names";
import { deferredProblems, plainValues } from "../../machine-spec/plain-values";
import { machineShapeProblems } from "../../machine-spec/schema";
import type { WorkerPool } from "../../machine-spec/worker-pool";
import { giveUpSchema } from "../../membership/members";
import { cniOf, namespacesByCni } from "../../network/network";
import { customCasSchema, importedKeysSchema } from "../../pki/schema";
import { agentProblems } from "../../remote/agent";
import { type ManagedMachine, withTakeovers } from "../../remote/takeovers";
import { userError } from "../../util/errors";
import { type Problem, problemText } from "../../util/problems";
import { shapeProblems } from "../../util/schema-errors";
import type { KubeadmClusterArgs } from "../args";
import { withAwsDefaults } from "../aws-defaults";
import { canonical } from "./canonical";
import { validate } from "./checks";
import { checkImportedKeys } from "./imported-keys";
import { argumentPaths, defaultDnsDomain, isColocated, placeholderEndpoint } from "./plan";
import { clusterNames } from "./resource-names";
import { clusterSchema, deferredOptions } from "./schema";
import { checkDeferredOptions, type WithPlainOptions, withoutDeferredOptions } from "./secret-options";

type Defaulted = "cni" | "dnsDomain" | "install" | "generation" | "schedulable";

/** A cluster's validated arguments, with defaults applied and derived values added. */
export interface ClusterSpec extends Required<Pick<KubeadmClusterArgs, Defaulted>> {
  name: string;
  /**
   * The arguments without defaults. kubeadm's configuration is built from them, so unset options keep kubeadm's
   * defaults.
   */
  options: KubeadmClusterArgs;
  controlPlanes: ManagedMachine[];
  loadBalancers: ManagedMachine[];
  etcdMachines: ManagedMachine[];
  workerPools: (Omit<WorkerPool, "machines"> & { machines: ManagedMachine[] })[];
  /** The machines of all worker pools. */
  workers: ManagedMachine[];
  /** The control-plane nodes and the workers. */
  nodes: ManagedMachine[];
  /** Whether the control-plane nodes run etcd. */
  stackedEtcd: boolean;
  /** Whether the CA that signs for the etcd machines has no key. */
  etcdKeyIsLost: boolean;
  /** Whether the control-plane nodes run the load balancers. */
  colocated: boolean;
  podCidr: string;
  /** The namespaces whose pods must be ready before a node counts as ready. Empty if no CNI is installed. */
  namespaces: string[];
  /** The names of the keys that encrypt Secrets. The first key encrypts new writes. */
  encryptionKeys: string[];
  release: Release;
  /** This promise is rejected if an option that is a Pulumi Output resolves to an invalid value. */
  validated: Promise<void>;
}

/** Validates the arguments before any resource is registered. Throws one error that lists every problem. */
export function validateCluster(name: string, args: KubeadmClusterArgs, parent?: pulumi.Resource): ClusterSpec {
  const given = canonical(args);
  const title = `KubeadmCluster "${name}"`;
  const findProblems = (plain: WithPlainOptions<KubeadmClusterArgs>) => clusterProblems(name, plain, parent);
  const problems = findProblems(withoutDeferredOptions(given));
  const release =
    problems.length === 0 ? releaseOf(given.kubernetesVersion, given.allowUntestedKubernetesVersion) : undefined;
  if (release === undefined) throw userError(problemText(problems, title));
  const options = withAwsDefaults(given);
  const manage = (machines: MachineArgs[] = []): ManagedMachine[] => withTakeovers(machines, options.takeovers ?? 0);
  const controlPlanes = manage(options.controlPlanes);
  const loadBalancers = manage(options.loadBalancers);
  const etcdMachines = manage(options.etcdMachines);
  const workerPools = (options.workerPools ?? []).map((pool) => ({ ...pool, machines: manage(pool.machines) }));
  const cni = cniOf(options);
  const workers = workerPools.flatMap((pool) => pool.machines);
  return {
    validated: checkDeferredOptions(title, given, findProblems).then(() =>
      checkImportedKeys(title, options.importedKeys),
    ),
    ...{ name, options, controlPlanes, loadBalancers, etcdMachines, workerPools, workers, cni, release },
    nodes: [...controlPlanes, ...workers],
    install: options.install ?? { mode: InstallMode.Preinstalled },
    generation: options.generation ?? "1",
    schedulable: options.schedulable ?? false,
    dnsDomain: options.dnsDomain ?? defaultDnsDomain,
    stackedEtcd: etcdMachines.length === 0 && options.etcdEndpoints === undefined,
    etcdKeyIsLost:
      etcdMachines.length > 0 &&
      options.importedKeys?.etcdClient !== undefined &&
      keySetNames(options.certificates)[0] === initialKeySet,
    colocated: isColocated({ loadBalancers, options }),
    podCidr: clusterRanges(options).podCidr,
    namespaces: namespacesByCni[cni],
    encryptionKeys: encryptionKeys(options.security),
  };
}

/** Patterns for the arguments that may be Pulumi Outputs. */
const inputs = [
  /^(controlPlaneEndpoint|etcdEndpoints)$/,
  ...deferredOptions,
  /^(authorities|importedKeys\.keySets\[\d+\])\.\w+\.(certificate|privateKey)$/,
  /^importedKeys\.(serviceAccount|encryption\[\d+\]\.secret|etcdClient\.\w+)$/,
  // The fields of each machine are validated separately.
  /^(controlPlanes|loadBalancers|etcdMachines)\[/,
  /^workerPools\[\d+\](?!\.(kubelet|extraPackages))/,
];

const optionsSchema = clusterSchema.extend({
  authorities: customCasSchema,
  importedKeys: importedKeysSchema.optional(),
  giveUp: giveUpSchema.optional(),
});

/**
 * Returns every validation error in the arguments. If there are no errors, it also reserves the cluster's resource
 * names, so that a second component cannot use the same names.
 */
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
  const deferred = deferredProblems(args, inputs);
  const deferredLists = deferred.filter(({ path }) =>
    /^(controlPlanes|loadBalancers|etcdMachines|workerPools)$/.test(path),
  );
  if (deferredLists.length > 0) return deferredLists;
  const notLists = listProblems({ controlPlanes, loadBalancers, etcdMachines: etcd, ...poolLists(workerPools) });
  if (notLists.length > 0) return notLists;
  const options = { ...plain, authorities, controlPlaneEndpoint };
  const plan = { controlPlanes, loadBalancers, etcd, workerPools, options };
  const machines = machinesWithPaths(plan, "");
  // Check the argument types at run time, because the later checks assume correct types. Some Pulumi programs are not
  // type-checked, and values from the stack configuration are never type-checked.
  const machineShape = machineShapeProblems(machines, workerPools);
  const shape = [...shapeProblems(optionsSchema, { ...plain, authorities }, inputs), ...machineShape];
  const names = shape.length > 0 ? [] : clusterNames(name, plan, argumentPaths);
  const balancers = isColocated(plan)
    ? withPaths(controlPlanes, "controlPlanes")
    : withPaths(loadBalancers, "loadBalancers");
  const { virtualAddress } = options.loadBalancer ?? {};
  const shared = sharedAddress("loadBalancer.virtualAddress", virtualAddress, balancers);
  const addresses = [...listAddresses(machines), ...shared];
  const cluster = { word: "cluster", name, parent, names, addresses };
  const found =
    shape.length > 0
      ? [...shape, ...(machineShape.length > 0 ? [] : placeProblems(machines))]
      : [...validate(plan, argumentPaths), ...nameConflicts(cluster)];
  const problems = [
    ...(machineShape.length > 0 ? [] : sshProblems(machines)),
    ...deferred,
    // If an option is an Output where a plain value is required, other checks also report it as missing. Drop those
    // duplicate errors.
    ...found.filter(({ path }) => !deferred.some((each) => each.path === path)),
    ...agentProblems(),
  ].map(({ path, message }) => ({
    // Error messages call the list of etcd machines `etcd`, which is its name in the stack configuration. Rename it to
    // `etcdMachines`, which is its name in the arguments of `KubeadmCluster`.
    path: path.replace(/^etcd(?=\[|$)/, "etcdMachines"),
    message: message.replace(/\betcd(?=\[)/g, "etcdMachines"),
  }));
  if (problems.length === 0) reserveNames(cluster);
  return problems;
}
