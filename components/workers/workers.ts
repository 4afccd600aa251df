import * as pulumi from "@pulumi/pulumi";
import type { ControlPlaneOptions } from "../kubeadm/options";
import type { ResolvedPatch } from "../kubeadm/resolved-options";
import { type WorkerOptions, workerConfiguration, workerKubeadm, workerPatches } from "../kubeadm/worker-configuration";
import { drainFiles } from "../machine-spec/drain";
import { instanceOf } from "../machine-spec/machine";
import { nodeOf, withoutRegistrationFields } from "../machine-spec/node";
import type { WorkerPool } from "../machine-spec/worker-pool";
import { childOptions, runOn, withDependencies } from "../remote/run-on";
import { runOnAny } from "../remote/run-on-any";
import { type Removals, removalArgs } from "../remote/run-on-delete";
import { resolveOptions } from "../remote/secrets";
import { dataDeadline, type Files, type InputFiles } from "../remote/step-kinds";
import type { ManagedMachine } from "../remote/takeovers";
import { withOldType } from "../util/aliases";
import { memoize } from "../util/memoize";
import { prefixPaths } from "../util/shell-words";

export interface WorkerArgs {
  machine: ManagedMachine;
  pool: WorkerPool;
  /** The pool's kubelet settings, from `renderPoolPatch`. */
  poolPatch?: string;
  /** The control-plane nodes. If this worker replaces a machine, one of them deletes the old machine's Node. */
  controlPlanes: ManagedMachine[];
  /** A short-lived kubeconfig with which the kubelet requests its certificate. A secret. */
  discovery: pulumi.Input<string>;
  /** The API endpoint, as `host:port`. */
  endpoint: pulumi.Input<string>;
  /** The cluster CA's certificate in PEM. */
  caCertificate: pulumi.Input<string>;
  /**
   * The namespaces whose pods on this node must be ready. Empty without a CNI, because the node cannot become Ready.
   */
  namespaces: string[];
  /** The input files for the software installation, from `softwareFiles`. */
  software: pulumi.Input<InputFiles<"installNode">>;
  options: ControlPlaneOptions;
  removals: Removals;
  /** `upgrade.drainTimeout` in seconds. */
  drainTimeout?: number;
}

/** Joins one worker, and waits until its Node is Ready. */
export class Worker extends pulumi.ComponentResource {
  readonly joined: pulumi.Resource;
  /** The input files for this worker's rollout, by path. */
  readonly files: pulumi.Output<InputFiles<"updateWorker">>;

  constructor(name: string, args: WorkerArgs, opts?: pulumi.ComponentResourceOptions) {
    const { machine, pool, options, caCertificate } = args;
    const { kubernetesVersion } = options;
    super(
      "kubeadm-ha:index:Worker",
      name,
      { machine: machine.name, pool: pool.name, kubernetesVersion },
      withOldType(opts, "kubeadm-ha:workers:Worker"),
    );
    this.files = workerFiles(args, machine);
    const removal = args.removals.runOnDelete(
      "removeWorker",
      name,
      {
        machine,
        args: removalArgs(machine),
        input: { "pki/ca.crt": caCertificate, ...drainFiles(args.drainTimeout) },
        deadline: dataDeadline,
        insists: true,
        fix: "run 'kubeadm reset --force' on it",
      },
      { parent: this },
    );
    const { providerId } = machine;
    // Delete the Node of a replaced machine first. The new kubelet would reuse that Node, which has the same name, but
    // a Node's provider ID cannot be changed.
    const oldNodeDeleted =
      providerId === undefined
        ? removal
        : runOnAny(
            "deleteOldNode",
            name,
            {
              machines: args.controlPlanes,
              args: [machine.name],
              input: { "provider-id": pulumi.interpolate`${providerId}\n`, "pki/ca.crt": caCertificate },
              deadline: 300,
              replaceOn: [instanceOf(machine)],
            },
            withDependencies(childOptions(this, opts), removal),
          );
    this.joined = runOn(
      "joinWorker",
      name,
      {
        machine,
        args: [machine.name, args.namespaces.join(",")],
        input: pulumi
          .all([this.files, nodeOf(machine), args.discovery, resolvePatches(options)])
          .apply(([files, node, discovery, patches]) => ({
            ...files,
            "join.yaml": workerConfiguration(
              { node, pool: pool.name, taints: pool.taints ?? [] },
              withPatches(options, patches, args.poolPatch),
            ),
            "discovery.conf": discovery,
          })),
        deadline: 900,
        // The join credentials can change in every update, so they are not a trigger. Only a different machine reruns
        // the join.
        replaceOn: [instanceOf(machine)],
      },
      withDependencies(childOptions(this, opts), oldNodeDeleted),
    );
    this.registerOutputs();
  }
}

type WorkerSettings = Pick<WorkerArgs, "endpoint" | "caCertificate" | "software" | "options">;

/** The input files for the scripts on a worker. */
function workerFiles(
  { options, poolPatch, ...args }: WorkerArgs,
  machine: ManagedMachine,
): pulumi.Output<InputFiles<"updateWorker">> {
  const later = [args.endpoint, args.caCertificate, args.software, resolvePatches(options)] as const;
  return pulumi.all([nodeOf(withoutRegistrationFields(machine)), ...later]).apply(
    ([node, endpoint, caCertificate, software, patches]): InputFiles<"updateWorker"> => ({
      address: `${node.address}\n`,
      "kubeadm.yaml": workerKubeadm(node, endpoint, withPatches(options, patches, poolPatch)),
      "pki/ca.crt": caCertificate,
      ...prefixPaths("patches", workerPatches({ patches, poolPatch })),
      ...software,
    }),
  );
}

/** The content of the input files that is the same for all workers. */
export function sharedWorkerFiles({ options, ...args }: WorkerSettings): pulumi.Output<Files> {
  return pulumi.all([args.endpoint, args.software, resolvePatches(options), args.caCertificate]).apply(
    ([endpoint, software, patches]): Files => ({
      "kubeadm.yaml": workerKubeadm(undefined, endpoint, withPatches(options, patches)),
      ...prefixPaths("patches", workerPatches({ patches })),
      ...software,
    }),
  );
}

const resolvePatches = memoize(({ patches }: ControlPlaneOptions) => resolveOptions(patches));

/**
 * Returns `options` with the resolved patches. If there are no patches, returns `options` itself instead of a copy,
 * because the rendered kubelet configuration is cached by object identity.
 */
function withPatches(options: ControlPlaneOptions, patches?: ResolvedPatch[], poolPatch?: string): WorkerOptions {
  const isPatched = options.patches !== undefined || poolPatch !== undefined;
  return isPatched ? { ...options, patches, poolPatch } : (options as WorkerOptions);
}
