import type * as pulumi from "@pulumi/pulumi";
import { type Release, releaseOf } from "../../kubeadm/versions/supported";
import { placeProblems, sshProblems } from "../../machines/checks";
import { listProblems, placed, placedMachines, poolLists } from "../../machines/machine-lists";
import { addressesOf, sharedAddress, takeNames, takenNames } from "../../machines/names";
import { laterProblems, plainValues } from "../../machines/plain-values";
import { machineShapeProblems } from "../../machines/schema";
import { giveUpSchema } from "../../membership/members";
import { customCasSchema } from "../../pki/schema";
import { agentProblems } from "../../remote/agent";
import { userError } from "../../util/errors";
import { type Problem, problemText } from "../../util/problems";
import { shapeProblems } from "../../util/schema-errors";
import type { KubeadmClusterArgs } from "../args";
import { validate } from "./checks";
import { laterEndpoint } from "./plan";
import { clusterNames } from "./resource-names";
import { clusterSchema, laterOptions } from "./schema";
import { checkLaterOptions, type WithPlainOptions, withoutLaterOptions } from "./secret-options";

/** Options that outputs may be given for. */
const inputs = [
  /^(controlPlaneEndpoint|etcdEndpoints)$/,
  ...laterOptions,
  /^authorities\.\w+\.(certificate|privateKey)$/,
  // Machines are judged by themselves.
  /^(controlPlanes|loadBalancers|etcdMachines|workerPools)\[/,
];

const optionsSchema = clusterSchema.extend({ authorities: customCasSchema, giveUp: giveUpSchema.optional() });

/** What the validation of a cluster's arguments yields. */
export interface Checked {
  /** The tested companions of the version. */
  release: Release;
  /** Rejects if options that are resolved later turn out to be invalid. */
  validated: Promise<void>;
}

/** Validates a cluster's arguments, and throws one error with every problem before any resource is registered. */
export function validateArgs(name: string, args: KubeadmClusterArgs, parent?: pulumi.Resource): Checked {
  const title = `KubeadmCluster "${name}"`;
  const problemsOf = (given: WithPlainOptions<KubeadmClusterArgs>) => clusterProblems(name, given, parent);
  const problems = problemsOf(withoutLaterOptions(args));
  const release = problems.length === 0 ? releaseOf(args.kubernetesVersion) : undefined;
  if (release === undefined) throw userError(problemText(problems, title));
  return { release, validated: checkLaterOptions(title, args, problemsOf) };
}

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
    controlPlaneEndpoint = args.controlPlaneEndpoint && laterEndpoint,
    authorities,
    ...plain
  } = plainValues(args);
  const later = laterProblems(args, inputs);
  const laterLists = later.filter(({ path }) => /^(controlPlanes|loadBalancers|etcdMachines|workerPools)$/.test(path));
  if (laterLists.length > 0) return laterLists;
  const noLists = listProblems({ controlPlanes, loadBalancers, etcdMachines: etcd, ...poolLists(workerPools) });
  if (noLists.length > 0) return noLists;
  const options = { ...plain, authorities, controlPlaneEndpoint };
  const plan = { controlPlanes, loadBalancers, etcd, workerPools, options };
  const paths = { machines: "", options: "" };
  const machines = placedMachines(plan, "");
  // Not every program is type-checked, and configuration that it passes on never is. What judges options relies on it.
  const ofMachines = machineShapeProblems(machines, workerPools);
  const shape = [...shapeProblems(optionsSchema, { ...plain, authorities }, inputs), ...ofMachines];
  const names = shape.length > 0 ? [] : clusterNames(name, plan, paths);
  const balancers = placed(loadBalancers, "loadBalancers");
  const { virtualAddress } = options.loadBalancer ?? {};
  const shared = sharedAddress("loadBalancer.virtualAddress", virtualAddress, balancers);
  const addresses = [...addressesOf(machines), ...shared];
  const cluster = { word: "cluster", name, parent, names, addresses };
  const found =
    shape.length > 0
      ? [...shape, ...(ofMachines.length > 0 ? [] : placeProblems(machines))]
      : [...validate(plan, paths), ...takenNames(cluster)];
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
  if (problems.length === 0) takeNames(cluster);
  return problems;
}
