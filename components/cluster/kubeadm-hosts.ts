import * as pulumi from "@pulumi/pulumi";
import type { InstallOptions } from "../host/options";
import { withoutPasswords } from "../host/registries";
import { releaseOf } from "../kubeadm/versions/supported";
import { type MachineWithPath, placeProblems, sshProblems } from "../machines/checks";
import type { MachineArgs } from "../machines/machine";
import { listProblems, withPaths } from "../machines/machine-lists";
import { addressesOf, derived, type NamedComponent, nameConflicts, namesOf, reserveNames } from "../machines/names";
import { deferredProblems, type PlainValues, plainValues } from "../machines/plain-values";
import { machineShapeProblems } from "../machines/schema";
import { agentProblems } from "../remote/agent";
import { lifecycleOptions } from "../remote/lifecycle";
import { childOptions } from "../remote/run-on";
import { hideConfigSecrets } from "../remote/secrets";
import { userError } from "../util/errors";
import { type Problem, problemText } from "../util/problems";
import { shapeProblems } from "../util/schema-errors";
import { nodeSoftware, prepareNodes } from "./hosts";
import { installProblems } from "./validation/install";
import { optionProblems } from "./validation/options";
import { clusterSchema, deferredOptions } from "./validation/schema";

/** The arguments of {@link KubeadmHosts}. */
export interface KubeadmHostsArgs {
  /** The version of Kubernetes, e.g. `1.36.3`. */
  kubernetesVersion: string;
  /**
   * Machines that are to be control planes: the images of a control plane are there before kubeadm runs.
   * @default none
   */
  controlPlanes?: MachineArgs[];
  /**
   * Machines that are to be workers.
   * @default none
   */
  workers?: MachineArgs[];
  /** How they get container runtime, kubelet, kubeadm and images. */
  install: InstallOptions;
  /**
   * Where the images of Kubernetes come from.
   * @default "registry.k8s.io"
   */
  imageRepository?: string;
}

/**
 * Machines that are ready for `kubeadm init` and `kubeadm join`, which are left to you: operating system, container
 * runtime, kubelet, kubeadm and images. A machine that is a node by then keeps its software and what that is told, also
 * for another version: an upgrade has an order that is not known here. One that you have reset since gets what changed
 * meanwhile by `pulumi up --replace '**-<machine>-stage'`.
 */
export class KubeadmHosts extends pulumi.ComponentResource {
  /** The names of the machines. Whoever uses them thereby waits until all are ready. */
  readonly ready: pulumi.Output<string[]>;
  /**
   * The tag of etcd's image that control planes have: kubeadm's `etcd.local.imageTag`. Without it kubeadm 1.35 and 1.36
   * pull an older one, which admits no member while another one is away.
   */
  readonly etcdImageTag: pulumi.Output<string>;

  constructor(name: string, args: KubeadmHostsArgs, opts?: pulumi.ComponentResourceOptions) {
    const { kubernetesVersion, controlPlanes = [], workers = [], install, imageRepository } = args;
    const release = releaseOf(kubernetesVersion);
    const problems = argumentProblems(args, () => named(name, args, opts));
    if (problems.length > 0 || release === undefined) throw userError(problemText(problems, `KubeadmHosts "${name}"`));
    reserveNames(named(name, args, opts));
    const names = (machines: MachineArgs[]) => machines.map((machine) => machine.name);
    super(
      "kubeadm-ha:index:KubeadmHosts",
      name,
      {
        kubernetesVersion,
        controlPlanes: names(controlPlanes),
        workers: names(workers),
        install: hideConfigSecrets(withoutPasswords(install)),
      },
      lifecycleOptions(opts),
    );
    const prepared = { kubernetesVersion, release, install, imageRepository };
    const software = nodeSoftware(prepared);
    const leaves = (files: Record<string, string>) => ({ ...files, "leave-nodes": "" });
    const prepare = (machines: MachineArgs[], files: pulumi.Input<{ [path: string]: string }>) =>
      prepareNodes(name, machines, pulumi.output(files).apply(leaves), prepared, childOptions(this, opts));
    const hosts = [...prepare(controlPlanes, software.controlPlane), ...prepare(workers, software.worker)];
    this.ready = pulumi
      .all(hosts.map(({ software }) => software.staged))
      .apply(() => [...names(controlPlanes), ...names(workers)]);
    this.etcdImageTag = pulumi.output(release.etcd);
    this.registerOutputs({ ready: this.ready, etcdImageTag: this.etcdImageTag });
  }
}

const optionsSchema = clusterSchema
  .pick({ kubernetesVersion: true, install: true, imageRepository: true })
  .required({ install: true });

function placedHosts({ controlPlanes = [], workers = [] }: PlainValues<KubeadmHostsArgs>): MachineWithPath[] {
  return [...withPaths(controlPlanes, "controlPlanes"), ...withPaths(workers, "workers")];
}

function named(name: string, args: KubeadmHostsArgs, opts?: pulumi.ComponentResourceOptions): NamedComponent {
  const machines = placedHosts(plainValues(args));
  const names = derived("Host", name, namesOf(machines));
  return { word: "hosts", name, parent: opts?.parent, names, addresses: addressesOf(machines) };
}

function argumentProblems(args: KubeadmHostsArgs, component: () => NamedComponent): Problem[] {
  const { controlPlanes = [], workers = [], ...options } = plainValues(args);
  const noLists = listProblems({ controlPlanes, workers });
  if (noLists.length > 0) return noLists;
  const later = deferredProblems(args, [/^(controlPlanes|workers)\[/, ...deferredOptions]);
  if (later.length > 0) return later;
  const machines = placedHosts(plainValues(args));
  const shape = [...shapeProblems(optionsSchema, options, deferredOptions), ...machineShapeProblems(machines)];
  if (shape.length > 0) return shape;
  const paths = { machines: "", options: "" };
  const none = { path: "controlPlanes", message: "no machine here nor in workers; needed: 1 at least, in either" };
  return [
    ...optionProblems({ options }, paths),
    ...sshProblems(machines),
    ...placeProblems(machines),
    ...(machines.length === 0 ? [none] : []),
    ...installProblems({ etcd: [], options }, paths),
    ...agentProblems(),
    ...nameConflicts(component()),
  ];
}
