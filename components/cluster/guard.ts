// Rejects changes that would break a running cluster, before any machine is modified.

import * as pulumi from "@pulumi/pulumi";
import { z } from "zod";
import { InstallMode } from "../host/options";
import { CertificateMode } from "../kubeadm/certificate-options";
import { initialKeySet, keySetNames } from "../kubeadm/key-sets";
import { type KeptImages, selectImages } from "../kubeadm/versions/kept-images";
import type { Release } from "../kubeadm/versions/supported";
import {
  checkColocation,
  checkEndpoint,
  checkKeylessEtcd,
  checkMembers,
  checkNewNodes,
  checkVersion,
  type GuardResult,
} from "../membership/change-guards";
import { type Members, membersSchema, parseLostBastion } from "../membership/members";
import { isReplacedAlready, plainMembers, resolvedMembers } from "../membership/resolved-members";
import { keyHistorySchema, keysRevision } from "../pki/encryption-history";
import { machinesRevision, refuseTakenOver } from "../recovery/owner";
import { requireBastions } from "../remote/listed";
import { StateRecord } from "../remote/record";
import { Removals } from "../remote/run-on-delete";
import type { ManagedMachine } from "../remote/takeovers";
import { refuseProblems } from "../util/errors";
import type { Problem } from "../util/problems";
import { knownValue } from "../util/sdk-internals";
import { versionPattern } from "../util/versions";
import { type EncryptionGuardArgs, type EncryptionReview, reviewEncryption } from "./encryption-guard";
import { endpointPath } from "./endpoint";
import type { ClusterSpec } from "./validation/cluster-spec";
import { argumentPaths, type Paths } from "./validation/plan";
import { siteHostProblems } from "./validation/site-hosts";

const endpointSchema = z.object({ address: z.string(), secret: z.boolean().optional() });

/**
 * The schema of the cluster data that is saved in the Pulumi state. Existing stacks already contain this data, so add
 * new fields but never rename or remove a field.
 */
const recordSchema = membersSchema.extend({
  version: z.string().regex(versionPattern).optional(),
  etcdTag: z.string().optional(),
  networkImages: z.object({ flannel: z.string(), flannelPlugin: z.string(), kubeRouter: z.string() }).optional(),
  endpoint: endpointSchema.optional(),
  colocated: z.boolean().optional(),
  addons: z.boolean().optional(),
  keySets: z.boolean().optional(),
  kubeadmRecords: z.boolean().optional(),
  machines: z.string().optional(),
  encryption: keyHistorySchema.optional(),
});

/**
 * The data about a cluster or an external etcd that is saved in the Pulumi state: its members, version and endpoint. It
 * describes the last update in which all members joined.
 */
export type ClusterRecord = z.infer<typeof recordSchema>;

/** Extra information that the stack program has about its cluster. It is not part of the public arguments. */
export interface StackContext {
  /** The prefixes that turn an argument name into its key in the stack configuration, for error messages. */
  paths: Paths;
  /** Whether a string contains a secret of the stack configuration. */
  isSecret(text: string): boolean;
  /** The `machines` key of an AWS stack, from which a recovery creates the machines again. */
  aws?: object;
  /** Reads the data about the previous update from the stack outputs, where kubeadm-ha 0.2 saved it. */
  formerRecord(): Promise<ClusterRecord | undefined>;
}

/** The desired state of a cluster or an external etcd. */
export interface GuardArgs {
  /** The component's name in error messages. If it is omitted, the messages refer to the stack configuration. */
  title?: string;
  generation: string;
  controlPlanes: ManagedMachine[];
  etcd: ManagedMachine[];
  giveUp?: string[];
  /** Whether the component is protected from a destroy. */
  protect?: boolean;
  /** The names that error messages use for the list of control-plane nodes and for the list of etcd machines. */
  paths: Record<"controlPlanes" | "etcd", string>;
  /**
   * The desired Kubernetes version. `anyAvailable` is true if nodes install from package repositories. A new node can
   * then still install the version that the cluster runs before an upgrade.
   */
  version?: { path: string; value: string; anyAvailable: boolean };
  /** The row of the desired Kubernetes version in the version table. */
  release?: Release;
  /** The cluster's endpoint, as `host:port`. */
  endpoint?: { path: string; value: pulumi.Output<string> };
  /** Whether the load balancers run on the control-plane nodes. */
  colocated?: { path: string; value: boolean };
  /** The configured addresses inside the cluster's CIDRs. `mayExist` is set if the cluster can be older than the stack. */
  overlaps?: { problems: Problem[]; mayExist: boolean };
  hasAddons?: boolean;
  hasKeySets?: boolean;
  /** Whether this update protects the records of the certificate mode `kubeadm`. */
  protectsKubeadmRecords?: boolean;
  encryption?: EncryptionGuardArgs;
  /** A hash of all machines of a cluster. */
  machines?: Promise<string>;
  /** Whether the CA key of the external etcd is lost. */
  etcdKeyIsLost?: boolean;
  /** This promise is rejected if an option that is a Pulumi Output resolves to an invalid value. */
  validated: Promise<void>;
  /** Reads the data that kubeadm-ha 0.2 saved about the last update. Used if the state has no `StateRecord` value. */
  formerRecord?: StackContext["formerRecord"];
}

/**
 * Compares a component's arguments with the values that its last update saved in the Pulumi state, and rejects unsafe
 * changes.
 */
export class Guard {
  /** Resolves if the new arguments are safe to apply. The first command on every machine waits for this promise. */
  readonly passed: Promise<pulumi.Resource[]>;
  /** Registers the resources that clean up a machine when the machine is removed from the stack. */
  readonly removals: Removals;
  readonly previous: Promise<ClusterRecord | undefined>;
  private readonly record: StateRecord<ClusterRecord>;
  private readonly encryption: Promise<EncryptionReview | undefined>;

  constructor(
    private readonly name: string,
    private readonly args: GuardArgs,
    parent: pulumi.Resource,
  ) {
    this.record = new StateRecord(name, recordSchema, parent, args.protect);
    this.previous = this.record.previous.then((found) => found ?? args.formerRecord?.());
    this.removals = new Removals(this.record.previous, args.giveUp);
    requireBastions((args.giveUp ?? []).flatMap((entry) => parseLostBastion(entry) ?? []));
    this.encryption = this.previous.then(
      (previous) => args.encryption && reviewEncryption(name, args.encryption, args.generation, previous),
    );
    this.passed = Promise.all([args.validated, this.check()]).then(() => []);
  }

  /**
   * Saves the new members, version and endpoint in the Pulumi state after all members have joined. If the update fails
   * before that, the state keeps the old values.
   */
  recordAfter(joined: pulumi.Input<unknown>[]): void {
    const record = Promise.all([this.resolved(), this.args.machines, this.encryption]).then(
      ([rest, machines, review]) => ({ ...rest, machines, ...(review && { encryption: review.history }) }),
    );
    this.record.write(record, [this.passed, ...joined, ...this.removals.updated()]);
  }

  /** Whether any earlier update of the cluster had add-ons. */
  async hadAddons(): Promise<boolean> {
    return (await this.record.previous)?.addons ?? false;
  }

  /** Whether this update or any earlier update has a key set other than the initial set. */
  async usesKeySets(): Promise<boolean> {
    return this.args.hasKeySets || ((await this.record.previous)?.keySets ?? false);
  }

  /** Whether this update or any earlier update has protected the records of the certificate mode `kubeadm`. */
  async keepsKubeadmRecords(): Promise<boolean> {
    return this.args.protectsKubeadmRecords || ((await this.record.previous)?.kubeadmRecords ?? false);
  }

  /** Changes with every edit of the encryption keys, even if the edit repeats an earlier list. */
  async encryptionRevision(): Promise<string> {
    const review = await this.encryption;
    return review ? keysRevision(review.history) : "";
  }

  /** The images in this update, for a row of the version table. An empty etcd tag selects kubeadm's default. */
  async images(release: Release): Promise<KeptImages> {
    const wanted = { generation: this.args.generation, version: this.args.version?.value ?? "" };
    return selectImages((await this.previous) ?? ((await this.isNew()) ? undefined : wanted), wanted, release);
  }

  /** Whether no update of this stack has created the cluster yet. */
  async isNew(): Promise<boolean> {
    // A library stack of kubeadm-ha 0.2 has no record, but its delete commands show that the cluster exists.
    const isOld = (await this.removals.unguarded).some((each) => each.name.startsWith(`${this.name}-`));
    return !isOld && (await this.previous) === undefined;
  }

  async hasNewGeneration(): Promise<boolean> {
    const previous = await this.previous;
    return previous !== undefined && previous.generation !== this.args.generation;
  }

  /** An existing cluster gets only a warning, because its CIDRs cannot be changed. */
  private async checkOverlaps(): Promise<GuardResult> {
    const { problems = [], mayExist } = this.args.overlaps ?? {};
    if (mayExist || !(await this.isNew()))
      return { problems: [], notes: problems.map(({ path, message }) => `${path}: ${message}`) };
    const fix = "choose a different CIDR (it cannot be changed later)";
    return { problems: problems.map(({ path, message }) => ({ path, message: `${message}; ${fix}` })), notes: [] };
  }

  private async check(): Promise<void> {
    const { generation, controlPlanes, etcd } = this.args;
    const previous = await this.previous;
    // First check the values that are not Outputs, such as machine names. By the time an instance ID Output resolves,
    // the cloud provider may already have replaced the instance.
    const plain = { generation, controlPlanes: plainMembers(controlPlanes), etcd: plainMembers(etcd) };
    this.refuse(this.compare(previous, plain));
    const results = this.compare(previous, previous === undefined ? plain : this.preventable(await this.resolved()));
    results.push(await this.checkOverlaps());
    this.refuse([...results, { problems: (await this.encryption)?.problems ?? [], notes: [] }]);
    if (previous !== undefined && previous.machines !== (await this.args.machines))
      await refuseTakenOver(controlPlanes);
    for (const note of results.flatMap(({ notes }) => notes)) await pulumi.log.warn(note);
  }

  /**
   * Excludes a machine's instance ID from the checks if the ID resolves only after the cloud provider has replaced the
   * machine. It is then too late to reject the replacement.
   */
  private preventable(wanted: ClusterRecord): ClusterRecord {
    const members = (list: "controlPlanes" | "etcd") =>
      wanted[list].map((each, i) => (isReplacedAlready(this.args[list][i]) ? { ...each, instance: undefined } : each));
    return { ...wanted, controlPlanes: members("controlPlanes"), etcd: members("etcd") };
  }

  private compare(previous: ClusterRecord | undefined, wanted: Members & Partial<ClusterRecord>): GuardResult[] {
    const { giveUp, paths, version, endpoint, colocated } = this.args;
    const results = [checkMembers(previous, wanted, giveUp, paths)];
    if (this.args.etcdKeyIsLost && previous) results.push(checkKeylessEtcd(previous.etcd, wanted.etcd, paths.etcd));
    if (previous?.generation !== wanted.generation) return results;
    if (colocated) results.push(checkColocation(previous.colocated ?? false, colocated.value, colocated.path));
    if (endpoint && previous.endpoint && wanted.endpoint)
      results.push(checkEndpoint(previous.endpoint, wanted.endpoint, endpoint.path));
    if (version && previous.version !== undefined && previous.version !== version.value) {
      results.push(checkVersion(previous.version, version.value, version.path));
      if (!version.anyAvailable)
        results.push(
          checkNewNodes(previous.controlPlanes, wanted.controlPlanes, previous.version, paths.controlPlanes),
        );
    }
    return results;
  }

  private refuse(results: GuardResult[]): void {
    const problems = results.flatMap((each) => each.problems);
    refuseProblems(problems, this.args.title);
  }

  private async resolved(): Promise<ClusterRecord> {
    const { generation, controlPlanes, etcd, version, release, endpoint } = this.args;
    const address = endpoint && (await knownValue(endpoint.value));
    return {
      generation,
      controlPlanes: await resolvedMembers(controlPlanes),
      etcd: await resolvedMembers(etcd),
      version: version?.value,
      ...(release && (await this.images(release))),
      ...(this.args.colocated?.value && { colocated: true }),
      ...((this.args.hasAddons || (await this.hadAddons())) && { addons: true }),
      ...((await this.usesKeySets()) && { keySets: true }),
      ...((await this.keepsKubeadmRecords()) && { kubeadmRecords: true }),
      endpoint: endpoint && address ? { address, secret: await pulumi.isSecret(endpoint.value) } : undefined,
    };
  }
}

/** The validated settings of a cluster, and the values that its checks need in addition. */
export interface GuardedSpec extends ClusterSpec {
  endpoint: pulumi.Output<string>;
  /** Whether the argument or the resource option `protect` protects the cluster. */
  protect: boolean;
  /** Set only in the stack program. */
  stack?: StackContext;
}

export function createClusterGuard(spec: GuardedSpec, parent: pulumi.Resource): Guard {
  const { name, options: args, controlPlanes, etcdMachines, generation, validated, endpoint, protect, stack } = spec;
  const paths = stack?.paths ?? argumentPaths;
  const isKubeadmMode = args.certificates?.mode === CertificateMode.Kubeadm;
  const guardArgs: GuardArgs = {
    title: stack ? undefined : `KubeadmCluster "${name}"`,
    generation,
    controlPlanes,
    etcd: etcdMachines,
    giveUp: args.giveUp,
    protect,
    paths: { controlPlanes: `${paths.machines}controlPlanes`, etcd: stack ? `${paths.machines}etcd` : "etcdMachines" },
    version: {
      path: `${paths.options}kubernetesVersion`,
      value: args.kubernetesVersion,
      anyAvailable: spec.install.mode === InstallMode.Packages,
    },
    release: spec.release,
    endpoint: { path: endpointPath(args, paths), value: endpoint },
    colocated: { path: `${paths.machines}loadBalancers`, value: spec.colocated },
    etcdKeyIsLost: spec.etcdKeyIsLost,
    hasKeySets: `${keySetNames(args.certificates)}` !== initialKeySet,
    protectsKubeadmRecords: protect && isKubeadmMode,
    encryption: {
      path: `${paths.options}security.encryption.keys`,
      keys: spec.encryptionKeys,
      imported: args.importedKeys?.encryption,
    },
    overlaps: {
      problems: siteHostProblems(args, paths),
      mayExist: args.importedKeys !== undefined || isKubeadmMode,
    },
    hasAddons: (args.addons ?? []).length > 0,
    machines: machinesRevision([...spec.nodes, ...spec.loadBalancers, ...etcdMachines]),
    validated,
    formerRecord: stack?.formerRecord,
  };
  return new Guard(name, guardArgs, parent);
}
