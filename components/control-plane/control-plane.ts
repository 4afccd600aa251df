import { readFileSync } from "node:fs";
import { join } from "node:path";
import * as pulumi from "@pulumi/pulumi";
import { sharedConfiguration } from "../kubeadm/cluster-configuration";
import { documents, initConfiguration, joinConfiguration } from "../kubeadm/configuration";
import { defaultDataDir } from "../kubeadm/etcd-flags";
import type { ControlPlaneOptions } from "../kubeadm/options";
import { controlPlanePatches, patchFiles } from "../kubeadm/patches";
import { securityFiles } from "../kubeadm/security";
import { clusterAddress, instanceOf, type MachineArgs } from "../machines/machine";
import { nodeOf } from "../machines/node";
import { childOptions, runOn } from "../remote/run-on";
import { type Removal, type Removals, removalArgs } from "../remote/run-on-delete";
import type { BundledStep } from "../remote/ssh-bundle";
import type { StepKind } from "../remote/step-kinds";
import { withOldType } from "../util/aliases";
import { chainFile } from "../util/certificates";
import { prefixPaths } from "../util/shell-words";
import { resolvedOptions } from "./resolve-options";

/** What every machine of a control plane is told. */
export interface ControlPlaneArgs {
  /** Where clients reach the API, as `host:port`; never changes in a cluster's life. */
  endpoint: pulumi.Input<string>;
  /**
   * Hosts at which they reach it besides: those of load balancers.
   * @default nowhere else
   */
  alsoAt?: pulumi.Input<string>[];
  /** The shared CAs and keys, PEM by path below `/etc/kubernetes/pki`. */
  pki: pulumi.Input<{ [path: string]: string }>;
  /** Keys for what is encrypted in etcd: 32 bytes in base64, by name. */
  encryptionKeys: pulumi.Input<{ [name: string]: string }>;
  /**
   * The client URLs of an external etcd.
   * @default none: every control plane has a member of its own
   */
  etcdEndpoints?: pulumi.Input<string[]>;
  /** The tag of etcd's image, where every control plane has a member of its own. */
  etcdTag: string;
  /** What the machine's software is installed from, as softwareFiles renders it. */
  software: pulumi.Input<{ [path: string]: string }>;
  /**
   * What backups of its member of etcd are taken with, as renderBackupFiles renders it.
   * @default none are taken
   */
  backup?: pulumi.Input<{ [path: string]: string }>;
  /** What can be tuned. */
  options: ControlPlaneOptions;
}

/** The arguments of {@link Init}. */
export interface InitArgs extends ControlPlaneArgs {
  /** All control planes; the first one makes the cluster. */
  machines: MachineArgs[];
  /** Namespaces of the network and of the control plane; empty where somebody else brings a network. */
  namespaces: string[];
  /**
   * Names the cluster's generation. A new value says that the former cluster is gone with all its machines, and that a
   * new one is to be made; anything else never initialises a cluster a second time.
   * @default "1"
   */
  generation?: string;
}

/** The arguments of {@link ControlPlane}. */
export interface ControlPlaneMachineArgs extends ControlPlaneArgs {
  /** The machine. */
  machine: MachineArgs;
  /** Namespaces whose pods on this node have to be ready; empty where no network makes nodes ready. */
  namespaces: string[];
  /** What is done first on the machine: one that cannot be reached takes nobody's place. */
  host: pulumi.Resource;
  /** Registers the machine's removal. */
  removals: Removals;
}

/**
 * `kubeadm init`, once in a cluster's life, on the first machine of the list. What follows makes no difference between
 * machines.
 */
export class Init extends pulumi.ComponentResource {
  /** What the life of the cluster depends on. */
  readonly init: pulumi.CustomResource;

  constructor(name: string, args: InitArgs, opts?: pulumi.ComponentResourceOptions) {
    const { machines, generation = "1" } = args;
    super("kubeadm-ha:index:Init", name, { generation }, withOldType(opts, "kubeadm-ha:control-plane:Bootstrap"));
    const [machine, ...others] = machines;
    const peers = pulumi.all(others.map(clusterAddress));
    this.init = runOn(
      "initCluster",
      name,
      {
        machine,
        args: [machine.name, args.namespaces.join(",")],
        input: pulumi
          .all([controlPlaneFiles(args, machine), args.pki, peers])
          .apply(([files, pki, peers]) => ({ ...files, ...prefixPaths("pki", pki), peers: `${peers.join("\n")}\n` })),
        deadline: 1200,
        // Done is done: whichever machine is the first of the list later, and whatever is configured, this never runs
        // again.
        replaceOn: [generation],
      },
      childOptions(this, opts),
    );
    this.registerOutputs();
  }
}

/**
 * The place of one control plane. Who has it leaves the cluster when the place goes, or another machine gets it: then
 * before that joins. One that was taken off the list has left by then (membership/), and is reset. It is not let go of
 * while it is alive and cannot leave.
 */
export class ControlPlane extends pulumi.ComponentResource {
  /** What it does when its place goes; there before there is a cluster. */
  readonly leave: Removal;

  constructor(
    private readonly name: string,
    private readonly args: ControlPlaneMachineArgs,
    opts?: pulumi.ComponentResourceOptions,
  ) {
    const { machine, options, host } = args;
    super(
      "kubeadm-ha:index:ControlPlane",
      name,
      { machine: machine.name, kubernetesVersion: options.kubernetesVersion },
      withOldType(opts, "kubeadm-ha:control-plane:Member"),
    );
    const { kind, args: words, ...leave } = removalStep(args);
    this.leave = args.removals.runOnDelete(
      kind,
      name,
      {
        ...leave,
        machine,
        args: words(machine),
        insists: true,
        fix: "shut it down; the others take its member and its Node out of the cluster",
      },
      { parent: this, dependsOn: host },
    );
  }

  /**
   * Has the machine join after others: then its etcd member is a voter, its API server ready, its node Ready. Resolves
   * once it is a control plane in every respect.
   */
  join(others: pulumi.Resource[]): pulumi.Output<string> {
    const { name, args } = this;
    const { machine, options } = args;
    const joined = runOn(
      "joinControlPlane",
      name,
      {
        machine,
        args: [machine.name, args.namespaces.join(",")],
        input: pulumi
          .all([controlPlaneFiles(args, machine), args.pki, nodeOf(machine)])
          .apply(([files, pki, node]) => ({
            ...files,
            ...prefixPaths("pki", pki),
            "join.yaml": joinConfiguration(node, options),
          })),
        deadline: 1200,
        // A join only joins: what changes on a machine that lives is its roll-out's. A machine that is another joins
        // again.
        replaceOn: [instanceOf(machine)],
      },
      { parent: this, dependsOn: [...others, this.leave] },
    );
    this.registerOutputs();
    // Its id is not known before it has joined, and neither would be what waits for it.
    return joined.urn;
  }
}

/** The step that removes a control-plane node from its cluster. It runs on that node. */
export function removalStep({
  pki,
  options,
  etcdEndpoints,
}: Pick<ControlPlaneArgs, "pki" | "options" | "etcdEndpoints">): BundledStep & { kind: StepKind } {
  return {
    kind: "removeControlPlane",
    args: removalArgs,
    input: pulumi.output(pki).apply(
      (files): Record<string, string> => ({
        "pki/ca.crt": files["ca.crt"],
        ...(etcdEndpoints ? {} : { "etcd-data-dir": `${options.etcd?.dataDir ?? defaultDataDir}\n` }),
      }),
    ),
    // Covers the drain, the wait for the lock, and the wait for quorum.
    deadline: 1800,
  };
}

/** The input files of a control-plane node's scripts. Without a machine: the part that all of these nodes share. */
export function controlPlaneFiles(
  args: ControlPlaneArgs,
  machine?: MachineArgs,
): pulumi.Output<Record<string, string>> {
  const api = pulumi.all([args.endpoint, pulumi.all(args.alsoAt ?? [])]);
  const later = [args.pki, args.encryptionKeys, args.etcdEndpoints, args.software, args.backup] as const;
  return pulumi
    .all([machine && nodeOf(machine), resolvedOptions(args.options), api, ...later])
    .apply(([node, resolved, [endpoint, alsoAt], pki, keys, etcd, software, backup]): Record<string, string> => {
      const options = { ...args.options, ...resolved };
      const rootCa = chainFile in pki ? chainFile : undefined;
      const context = { etcd, etcdTag: args.etcdTag, rootCa, alsoAt };
      return {
        ...(node
          ? { address: `${node.address}\n`, "kubeadm.yaml": initConfiguration(node, endpoint, options, context) }
          : { "kubeadm.yaml": documents(...sharedConfiguration(endpoint, options, context)) }),
        ...(etcd
          ? { "etcd-endpoints": `${etcd.join(",")}\n` }
          : { "etcd-data-dir": `${options.etcd?.dataDir ?? defaultDataDir}\n` }),
        ...prefixPaths("patches", patchFiles(controlPlanePatches(options, !etcd))),
        ...prefixPaths("security", securityFiles(options.security, keys)),
        ...(options.security?.kubeletServingCertificates === false ? {} : prefixPaths("approver", approver)),
        ...software,
        ...backup,
      };
    });
}

const approver = Object.fromEntries(
  ["approve.sh", "kubeadm-ha-approve.service"].map((file) => [
    file,
    readFileSync(join(__dirname, "approver", file), "utf8"),
  ]),
);
