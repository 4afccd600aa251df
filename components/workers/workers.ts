import * as pulumi from "@pulumi/pulumi";
import type { ControlPlaneOptions } from "../kubeadm/options";
import type { ResolvedPatch } from "../kubeadm/resolved-options";
import { type WorkerOptions, workerConfiguration, workerKubeadm, workerPatches } from "../kubeadm/worker-configuration";
import { instanceOf, type MachineArgs } from "../machines/machine";
import { nodeOf, registered } from "../machines/node";
import type { WorkerPool } from "../machines/worker-pool";
import { childOptions, runOn, withDependencies } from "../remote/run-on";
import { runOnAny } from "../remote/run-on-any";
import { type Removals, removalArgs } from "../remote/run-on-delete";
import { resolveOptions } from "../remote/secrets";
import { withOldType } from "../util/aliases";
import { memoize } from "../util/memoize";
import { prefixPaths } from "../util/shell-words";

/** The arguments of {@link Worker}. */
export interface WorkerArgs {
  /** The machine, one of the pool's. */
  machine: MachineArgs;
  /** The pool it belongs to. */
  pool: WorkerPool;
  /** The control planes, any of which has the Node of a former machine deleted. */
  controlPlanes: MachineArgs[];
  /** A kubeconfig that lets a kubelet ask for its certificate; short-lived, a secret. */
  discovery: pulumi.Input<string>;
  /** Where clients reach the API, as `host:port`. */
  endpoint: pulumi.Input<string>;
  /** The cluster CA's certificate in PEM. */
  caCertificate: pulumi.Input<string>;
  /** Namespaces whose pods on this node have to be ready; empty where no network makes nodes ready. */
  namespaces: string[];
  /** What the machine's software is installed from, as softwareFiles renders it. */
  software: pulumi.Input<{ [path: string]: string }>;
  /** What can be tuned. */
  options: ControlPlaneOptions;
  /** Registers the machine's removal. */
  removals: Removals;
}

/** One worker: joined, its Node Ready. */
export class Worker extends pulumi.ComponentResource {
  /** Its join. */
  readonly joined: pulumi.Resource;
  /** What is configured of the machine: what its roll-out reads. Text by path. */
  readonly files: pulumi.Output<Record<string, string>>;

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
    const former = args.removals.runOnDelete(
      "removeWorker",
      name,
      {
        machine,
        args: removalArgs(machine),
        input: pulumi.output(args.caCertificate).apply((pem): Record<string, string> => ({ "pki/ca.crt": pem })),
        deadline: 600,
        insists: true,
        fix: "'kubeadm reset --force' there",
      },
      { parent: this },
    );
    const { providerId } = machine;
    // A kubelet goes on with the Node of its name, whose provider ID never changes.
    const forgotten =
      providerId === undefined
        ? former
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
            withDependencies(childOptions(this, opts), former),
          );
    this.joined = runOn(
      "joinWorker",
      name,
      {
        machine,
        args: [machine.name, args.namespaces.join(",")],
        input: pulumi
          .all([this.files, nodeOf(machine), args.discovery, patchesOf(options)])
          .apply(([files, node, discovery, patches]) => ({
            ...files,
            "join.yaml": workerConfiguration(
              { node, pool: pool.name, taints: pool.taints ?? [] },
              withPatches(options, patches),
            ),
            "discovery.conf": discovery,
          })),
        deadline: 900,
        // What it joins with is new in every run, and of use only to the one that really joins. A machine that is
        // another joins again.
        replaceOn: [instanceOf(machine)],
      },
      withDependencies(childOptions(this, opts), forgotten),
    );
    this.registerOutputs();
  }
}

/** The input files of a worker's scripts. Without a machine: the part that all workers share. */
export function workerFiles(
  args: Pick<WorkerArgs, "endpoint" | "caCertificate" | "software" | "options">,
  machine?: MachineArgs,
): pulumi.Output<Record<string, string>> {
  const { options } = args;
  const later = [args.endpoint, args.caCertificate, args.software, patchesOf(options)] as const;
  return pulumi.all([machine && nodeOf(registered(machine)), ...later]).apply(
    ([node, endpoint, caCertificate, software, patches]): Record<string, string> => ({
      ...(node && { address: `${node.address}\n` }),
      "kubeadm.yaml": workerKubeadm(node, endpoint, withPatches(options, patches)),
      ...(node && { "pki/ca.crt": caCertificate }),
      ...prefixPaths("patches", workerPatches({ patches })),
      ...software,
    }),
  );
}

const patchesOf = memoize(({ patches }: ControlPlaneOptions) => resolveOptions(patches));

/** Without patches this is the same object, for which the renderers have cached what all workers share. */
function withPatches(options: ControlPlaneOptions, patches?: ResolvedPatch[]): WorkerOptions {
  return options.patches === undefined ? (options as WorkerOptions) : { ...options, patches };
}
