import * as pulumi from "@pulumi/pulumi";
import type { InstallOptions } from "../host/options";
import { withoutPasswords } from "../host/registries";
import { releaseOf } from "../kubeadm/versions/supported";
import { type MachineWithPath, placeProblems, sshProblems } from "../machine-spec/checks";
import type { MachineArgs } from "../machine-spec/machine";
import { listProblems, withPaths } from "../machine-spec/machine-lists";
import {
  derived,
  listAddresses,
  listNames,
  type NamedComponent,
  nameConflicts,
  reserveNames,
} from "../machine-spec/names";
import { deferredProblems, type PlainValues, plainValues } from "../machine-spec/plain-values";
import { machineShapeProblems } from "../machine-spec/schema";
import { agentProblems } from "../remote/agent";
import { lifecycleOptions } from "../remote/lifecycle";
import { childOptions } from "../remote/run-on";
import { hideConfigSecrets } from "../remote/secrets";
import type { InputFiles } from "../remote/step-kinds";
import { anyTakeovers, withTakeovers } from "../remote/takeovers";
import { userError } from "../util/errors";
import { type Problem, problemText } from "../util/problems";
import { shapeProblems } from "../util/schema-errors";
import { previousOutputs } from "../util/sdk-internals";
import { nodeSoftware, prepareNodes } from "./hosts";
import { canonical } from "./validation/canonical";
import { installProblems } from "./validation/install";
import { optionProblems } from "./validation/options";
import { argumentPaths } from "./validation/plan";
import { clusterSchema, deferredOptions } from "./validation/schema";
import { versionWarnings } from "./validation/version";

/** The arguments of {@link KubeadmHosts}. */
export interface KubeadmHostsArgs {
  /** The Kubernetes version to install, such as `1.36.3`. */
  kubernetesVersion: string;
  /**
   * Set to true to accept a `kubernetesVersion` that is one minor version newer than kubeadm-ha supports. That version
   * is untested, and uses kubeadm's default images. This setting has no effect on a supported version.
   * @default false
   */
  allowUntestedKubernetesVersion?: boolean;
  /**
   * The machines to prepare as control-plane nodes. They also get the control-plane images before you run kubeadm.
   * @default No control-plane nodes are prepared.
   */
  controlPlanes?: MachineArgs[];
  /**
   * The machines to prepare as worker nodes.
   * @default No workers are prepared.
   */
  workers?: MachineArgs[];
  /** How the container runtime, kubelet, kubeadm and container images are installed on the machines. */
  install: InstallOptions;
  /**
   * The registry, with an optional path, that the Kubernetes images are pulled from.
   * @default "registry.k8s.io"
   */
  imageRepository?: string;
}

/**
 * Prepares machines for kubeadm: configures the operating system and installs the container runtime, kubelet, kubeadm
 * and images. You run `kubeadm init` and `kubeadm join` yourself.
 *
 * After a machine has joined a cluster, this component no longer changes its software or the software's configuration,
 * even if you change `kubernetesVersion`. Upgrade joined nodes yourself, with `kubeadm upgrade`. If you
 * later reset the node, apply the skipped changes with `kubeadm-ha repair --rerun software MACHINE --yes`.
 */
export class KubeadmHosts extends pulumi.ComponentResource {
  /** The names of the machines. This output resolves when all machines are ready, so you can use it as a dependency. */
  readonly ready: pulumi.Output<string[]>;
  /**
   * The tag of the etcd image for the control-plane nodes. Set kubeadm's `etcd.local.imageTag` to this value. Otherwise
   * kubeadm pulls an older etcd, which lacks fixes and is not in a bundle.
   * For an untested Kubernetes version, the tag is empty, which selects kubeadm's default.
   */
  readonly etcdImageTag: pulumi.Output<string>;

  constructor(name: string, args: KubeadmHostsArgs, opts?: pulumi.ComponentResourceOptions) {
    const options = canonical(args);
    const { kubernetesVersion, controlPlanes = [], workers = [], install, imageRepository } = options;
    const release = releaseOf(kubernetesVersion, options.allowUntestedKubernetesVersion);
    const problems = argumentProblems(options, () => named(name, options, opts));
    if (problems.length > 0 || release === undefined) throw userError(problemText(problems, `KubeadmHosts "${name}"`));
    reserveNames(named(name, options, opts));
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
      // This component changes no machine on deletion, so protecting the component itself is enough.
      { ...lifecycleOptions(opts), protect: opts?.protect },
    );
    for (const { path, message } of versionWarnings(options, argumentPaths))
      pulumi.log.warn(`${path}: ${message}`, this);
    const prepared = { kubernetesVersion, release, install, imageRepository };
    // Pulumi discards the previous outputs when an input changes. Until then, a program that passes the tag to kubeadm
    // sees no change from an update of kubeadm-ha.
    const etcdTag = previousOutputs(this).then(({ etcdImageTag }) =>
      typeof etcdImageTag === "string" ? etcdImageTag : release.etcd,
    );
    const software = nodeSoftware(prepared, etcdTag);
    const skipJoined = (files: InputFiles<"installNode">) => ({ ...files, "leave-nodes": "" });
    const parent = { ...childOptions(this, opts), protect: false };
    const prepare = (machines: MachineArgs[], files: pulumi.Input<InputFiles<"installNode">>) =>
      prepareNodes(
        name,
        withTakeovers(machines, anyTakeovers),
        pulumi.output(files).apply(skipJoined),
        prepared,
        parent,
      );
    const hosts = [...prepare(controlPlanes, software.controlPlane), ...prepare(workers, software.worker)];
    this.ready = pulumi
      .all(hosts.map(({ software }) => software.staged))
      .apply(() => [...names(controlPlanes), ...names(workers)]);
    this.etcdImageTag = pulumi.output(etcdTag);
    this.registerOutputs({ ready: this.ready, etcdImageTag: this.etcdImageTag });
  }
}

const optionsSchema = clusterSchema
  .pick({ kubernetesVersion: true, allowUntestedKubernetesVersion: true, install: true, imageRepository: true })
  .required({ install: true });

function hostsWithPaths({ controlPlanes = [], workers = [] }: PlainValues<KubeadmHostsArgs>): MachineWithPath[] {
  return [...withPaths(controlPlanes, "controlPlanes"), ...withPaths(workers, "workers")];
}

function named(name: string, args: KubeadmHostsArgs, opts?: pulumi.ComponentResourceOptions): NamedComponent {
  const machines = hostsWithPaths(plainValues(args));
  const names = derived("Host", name, listNames(machines));
  return { word: "hosts", name, parent: opts?.parent, names, addresses: listAddresses(machines) };
}

function argumentProblems(args: KubeadmHostsArgs, component: () => NamedComponent): Problem[] {
  const { controlPlanes = [], workers = [], ...options } = plainValues(args);
  const notLists = listProblems({ controlPlanes, workers });
  if (notLists.length > 0) return notLists;
  const deferred = deferredProblems(args, [/^(controlPlanes|workers)\[/, ...deferredOptions]);
  if (deferred.length > 0) return deferred;
  const machines = hostsWithPaths(plainValues(args));
  const shape = [...shapeProblems(optionsSchema, options, deferredOptions), ...machineShapeProblems(machines)];
  if (shape.length > 0) return shape;
  const message = "controlPlanes and workers are both empty; add at least 1 machine to either list";
  return [
    ...optionProblems({ options }, argumentPaths),
    ...sshProblems(machines),
    ...placeProblems(machines),
    ...(machines.length === 0 ? [{ path: "controlPlanes", message }] : []),
    ...installProblems({ etcd: [], options }, argumentPaths),
    ...agentProblems(),
    ...nameConflicts(component()),
  ];
}
