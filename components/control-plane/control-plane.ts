import { readFileSync } from "node:fs";
import { join } from "node:path";
import * as pulumi from "@pulumi/pulumi";
import { sharedConfiguration } from "../kubeadm/cluster-configuration";
import { documents, initConfiguration, joinConfiguration } from "../kubeadm/configuration";
import { defaultDataDir } from "../kubeadm/etcd-flags";
import type { ImportedEncryptionKey } from "../kubeadm/imported-keys";
import { keyRevisions } from "../kubeadm/key-sets";
import type { ControlPlaneOptions } from "../kubeadm/options";
import { controlPlanePatches, patchFiles } from "../kubeadm/patches";
import { securityFiles } from "../kubeadm/security";
import { withoutPortCheck, withSharedPort } from "../kubeadm/shared-port";
import { drainFiles } from "../machine-spec/drain";
import { clusterAddress, instanceOf } from "../machine-spec/machine";
import { nodeOf } from "../machine-spec/node";
import { serviceScripts, updateScripts } from "../remote/installed-scripts";
import { childOptions, runOn } from "../remote/run-on";
import { type Removal, type Removals, removalArgs } from "../remote/run-on-delete";
import type { BundledStep } from "../remote/ssh-bundle";
import { dataDeadline, type Files, type InputFiles } from "../remote/step-kinds";
import type { ManagedMachine } from "../remote/takeovers";
import { withOldType } from "../util/aliases";
import { chainFile } from "../util/certificates";
import { pkiFiles, prefixPaths } from "../util/shell-words";
import { resolvedOptions } from "./resolve-options";

/** The settings that all control-plane nodes share. */
export interface ControlPlaneArgs {
  /** The API endpoint, as `host:port`. It cannot change after the cluster is created. */
  endpoint: pulumi.Input<string>;
  /** Additional hosts at which clients reach the API: the addresses of the load balancers. */
  alsoAt?: pulumi.Input<string>[];
  /** The shared CAs and keys in PEM, by path below `/etc/kubernetes/pki`. */
  pki: pulumi.Input<{ [path: string]: string }>;
  /** The keys for encryption at rest, by name. Each key is 32 bytes in base64. */
  encryptionKeys: pulumi.Input<{ [name: string]: string }>;
  /** An imported key may have a different provider than the generated keys. */
  importedEncryption?: ImportedEncryptionKey[];
  /** The client URLs of an external etcd. Absent with stacked etcd. */
  etcdEndpoints?: pulumi.Input<string[]>;
  /** The tag of the etcd image. Only stacked etcd uses it. */
  etcdTag: pulumi.Input<string>;
  /** The input files for the software installation, from `softwareFiles`. */
  software: pulumi.Input<InputFiles<"installNode">>;
  /** The input files for backups of the node's etcd member, from `renderBackupFiles`. Absent if it takes no backups. */
  backup?: pulumi.Input<{ [path: string]: string }>;
  /** Whether a load balancer on each node also listens on the API server's port. */
  sharesPort?: boolean;
  /** `upgrade.drainTimeout` in seconds. */
  drainTimeout?: number;
  options: ControlPlaneOptions;
}

export interface InitArgs extends ControlPlaneArgs {
  /** All control-plane nodes. `kubeadm init` runs on the first node. */
  machines: ManagedMachine[];
  /** The namespaces of the CNI and of the control plane. Empty if the user installs the CNI. */
  namespaces: string[];
  /**
   * Changing this reruns `kubeadm init` and creates an empty cluster, so all previous machines must be gone. No other
   * change reruns it.
   * @default "1"
   */
  generation?: string;
}

export interface ControlPlaneMachineArgs extends ControlPlaneArgs {
  machine: ManagedMachine;
  /**
   * The namespaces whose pods on this node must be ready. Empty without a CNI, because the node cannot become Ready.
   */
  namespaces: string[];
  /**
   * The first resource that connects to the machine. The resource that removes the node depends on it, so an existing
   * node is not removed if its replacement machine is unreachable.
   */
  host: pulumi.Resource;
  removals: Removals;
}

/**
 * Runs `kubeadm init` once per cluster, on the first machine in `machines`. Afterwards that machine has no special
 * role.
 */
export class Init extends pulumi.ComponentResource {
  /** The resource that runs `kubeadm init`. Resources that need the cluster to exist depend on it. */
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
        input: pulumi.all([controlPlaneFiles(args, machine), args.pki, peers]).apply(([files, pki, peers]) => ({
          ...files,
          ...pkiFiles(pki),
          ...balancerFiles(machine),
          peers: `${peers.join("\n")}\n`,
        })),
        deadline: 1200,
        // Only a new `generation` reruns `kubeadm init`. A different first machine or a configuration change does not.
        replaceOn: [generation],
      },
      childOptions(this, opts),
    );
    this.registerOutputs();
  }
}

/**
 * One control-plane node. The node is removed from the cluster when this resource is deleted, or before a different
 * machine joins under the same name. If the machine is reachable but the removal fails, the deletion fails.
 *
 * If the node was dropped from `controlPlanes`, the `Membership` component has already removed it from the cluster.
 * Deleting this resource then only resets the machine.
 */
export class ControlPlane extends pulumi.ComponentResource {
  /** The resource whose deletion removes the node. It is created before the cluster exists. */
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
        fix: "power it off. The remaining nodes remove its etcd member and its Node",
      },
      { parent: this, dependsOn: host },
    );
  }

  /**
   * Joins the machine after the resources in `others`. The result resolves when the node's etcd member is a voting
   * member, its API server is ready, and its Node is Ready.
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
            ...pkiFiles(pki),
            "join.yaml": joinConfiguration(node, args.sharesPort ? withoutPortCheck(options) : options),
            ...balancerFiles(machine),
          })),
        installs: serviceScripts,
        deadline: dataDeadline,
        // Only a different machine reruns the join. The `Rollout` component applies changes to a running node.
        replaceOn: [instanceOf(machine)],
      },
      { parent: this, dependsOn: [...others, this.leave] },
    );
    updateScripts("updateScripts", name, machine, { parent: this, dependsOn: joined });
    this.registerOutputs();
    // Return the URN, not the ID. The ID is unknown in a preview, which would make every dependent value unknown too.
    return joined.urn;
  }
}

/** Describes how to run leave.sh, which removes a control-plane node from its cluster. The script runs on that node. */
export function removalStep({
  pki,
  options,
  etcdEndpoints,
  drainTimeout,
}: Pick<ControlPlaneArgs, "pki" | "options" | "etcdEndpoints" | "drainTimeout">): BundledStep<"removeControlPlane"> {
  return {
    kind: "removeControlPlane",
    args: removalArgs,
    input: pulumi.output(pki).apply(
      (files): InputFiles<"removeControlPlane"> => ({
        "pki/ca.crt": files["ca.crt"],
        ...drainFiles(drainTimeout),
        ...(etcdEndpoints ? {} : { "etcd-data-dir": `${options.etcd?.dataDir ?? defaultDataDir}\n` }),
      }),
    ),
    deadline: dataDeadline,
  };
}

/** Makes a new node wait until a Network Load Balancer uses it. Other endpoints may never select the node. */
function balancerFiles({ aws }: ManagedMachine): Record<string, string> {
  return aws?.networkLoadBalancer ? { "network-load-balancer": "" } : {};
}

type SettingsFile = "kubeadm.yaml" | "software/way";

/** The input files for the scripts on a control-plane node. */
export function controlPlaneFiles(
  args: ControlPlaneArgs,
  machine: ManagedMachine,
): pulumi.Output<Files<SettingsFile | "address">> {
  return pulumi
    .all([nodeOf(machine), settingsFiles(args, machine)])
    .apply(([node, files]): Files<SettingsFile | "address"> => ({ address: `${node.address}\n`, ...files }));
}

/** If `machine` is omitted, returns only the content that is the same for all control-plane nodes. */
export function settingsFiles(args: ControlPlaneArgs, machine?: ManagedMachine): pulumi.Output<Files<SettingsFile>> {
  const cluster = pulumi.all([args.endpoint, pulumi.all(args.alsoAt ?? []), args.etcdTag]);
  const later = [args.pki, args.encryptionKeys, args.etcdEndpoints, args.software, args.backup] as const;
  return pulumi
    .all([machine && nodeOf(machine), resolvedOptions(args.options), cluster, ...later])
    .apply(([node, resolved, [endpoint, alsoAt, etcdTag], pki, keys, etcd, software, backup]): Files<SettingsFile> => {
      const given = { ...args.options, ...resolved };
      const options = args.sharesPort ? withSharedPort(given) : given;
      const rootCa = chainFile in pki ? chainFile : undefined;
      const context = { etcd, etcdTag, rootCa, alsoAt, rotation: keyRevisions(pki) };
      return {
        ...(node
          ? { "kubeadm.yaml": initConfiguration(node, endpoint, options, context) }
          : { "kubeadm.yaml": documents(...sharedConfiguration(endpoint, options, context)) }),
        ...(etcd
          ? { "etcd-endpoints": `${etcd.join(",")}\n` }
          : { "etcd-data-dir": `${options.etcd?.dataDir ?? defaultDataDir}\n` }),
        ...prefixPaths("patches", patchFiles(controlPlanePatches(options, !etcd))),
        ...prefixPaths("security", securityFiles(options.security, keys, args.importedEncryption)),
        ...(options.security?.kubeletServingCertificates === false ? {} : approver),
        ...software,
        ...backup,
      };
    });
}

const approverUnit = "approver/kubeadm-ha-approve.service";
const approver = { [approverUnit]: readFileSync(join(__dirname, approverUnit), "utf8") };
