import * as pulumi from "@pulumi/pulumi";
import type { MachineArgs } from "../machines/machine";
import { changeToken } from "../remote/change-token";
import { scriptFiles, serviceScripts } from "../remote/installed-scripts";
import { childOptions, runOn } from "../remote/run-on";
import { runOnAny } from "../remote/run-on-any";
import type { ResourceKind, StepKind } from "../remote/step-kinds";
import { batches } from "../util/batches";
import { secretFingerprint } from "../util/fingerprint";
import { prefixPaths } from "../util/shell-words";

/** The input files of a script: a map from each file's path to its content. */
type Files = pulumi.Input<{ [path: string]: string }>;
type Options = pulumi.CustomResourceOptions;

/** A running machine, and the input files of its script. */
interface RolloutMachine {
  machine: MachineArgs;
  files: Files;
}

/** The machines of one role: etcd members, control-plane nodes or workers. */
export interface RolloutRole {
  /** The machines, in the order in which they are updated. */
  machines: RolloutMachine[];
  /** The content of the input files that is the same for all of these machines. */
  shared: Files;
}

export interface RolloutArgs {
  /** The members of an external etcd. */
  etcd?: RolloutRole;
  controlPlanes?: RolloutRole;
  workers?: RolloutRole;
  /** Absent if only an etcd cluster is deployed, without Kubernetes. */
  kubernetesVersion?: string;
  /** The shared CAs and keys in PEM, by path below `/etc/kubernetes/pki`. */
  pki: Files;
  /** The names of the keys that encrypt Secrets. New data is encrypted with the first key. */
  encryptionKeys: string[];
  /** The namespaces whose pods on a node must be ready before the next node is updated. Empty without a CNI. */
  namespaces: string[];
  /**
   * How many workers are updated at the same time.
   * @default 10% of the workers, and at least 1
   */
  maxUnavailable?: number;
}

/** The time limit of one rollout script, in seconds. It is long because copying an etcd backup may take an hour. */
const stepDeadline = 7200;

/** The files that describe how a control-plane node reaches etcd. */
const etcdAccess = ["etcd-endpoints", "etcd-data-dir"];

/**
 * Applies the configuration to running machines: etcd members and control-plane nodes one at a time, then workers in
 * batches. Each batch depends on the previous batch, so Pulumi stops at the first failure. A machine that has just
 * joined is already up to date, and is not changed.
 */
export class Rollout extends pulumi.ComponentResource {
  /**
   * The resources that update the last batch of machines. The resource that re-encrypts Secrets is not included,
   * because it disrupts nothing and no other resource needs to wait for it.
   */
  readonly lastSteps: pulumi.ResourceOptions["dependsOn"];

  constructor(name: string, args: RolloutArgs, opts?: pulumi.ComponentResourceOptions) {
    const { etcd, controlPlanes, workers, encryptionKeys } = args;
    super("kubeadm-ha:index:Rollout", name, { encryptionKeys }, opts);
    // `also` adds the Kubernetes version to each node's triggers. The Pulumi state then shows the version of each node,
    // even if an upgrade fails halfway.
    const node = { args: [args.namespaces.join(",")], also: [`Kubernetes ${args.kubernetesVersion}`] };
    let after = childOptions(this, opts);
    if (etcd && controlPlanes) after = checkUpgrade(name, { ...args, etcd, controlPlanes }, after);
    if (etcd) after = update("updateEtcd", "etcdSettings", name, { ...etcd, size: 1, args: [], also: [] }, after);
    if (controlPlanes) {
      after = readNewKey(name, controlPlanes, encryptionKeys, after);
      const role = { ...withCertificates(controlPlanes, args.pki), size: 1, ...node };
      after = update("updateControlPlane", "controlPlaneSettings", name, role, after);
      rewriteSecrets(name, controlPlanes, args, after);
    }
    if (workers)
      after = update("updateWorker", "workerSettings", name, { ...workers, size: args.maxUnavailable, ...node }, after);
    this.lastSteps = after.dependsOn;
    this.registerOutputs();
  }
}

/** Updates machines in batches of `size`. Returns resource options whose `dependsOn` is the last batch. */
function update(
  kind: StepKind,
  settingsKind: ResourceKind,
  name: string,
  role: RolloutRole & { size?: number; args: string[]; also: string[] },
  after: Options,
): Options {
  if (role.machines.length === 0) return after;
  const { parent } = after;
  const text = pulumi.output(role.shared).apply((files) => secretFingerprint(Object.entries(files).flat().join("\n")));
  const also = [changeToken(settingsKind, name, [pulumi.unsecret(text)], { parent }), ...role.also];
  const common = {
    deadline: stepDeadline,
    also,
    untracked: kind === "updateWorker" ? undefined : scriptFiles(serviceScripts),
  };
  return batches(role.machines, role.size).reduce((previous: Options, batch): Options => {
    const steps = batch.map(({ machine, files: input }) =>
      runOn(kind, name, { machine, args: [machine.name, ...role.args], input, ...common }, previous),
    );
    return { parent, dependsOn: steps };
  }, after);
}

/**
 * Runs the Kubernetes upgrade checks, and then backs up the external etcd. Both must finish before etcd is upgraded,
 * which happens before any node is upgraded.
 */
function checkUpgrade(
  name: string,
  { etcd, controlPlanes, kubernetesVersion = "", pki }: RolloutArgs & Record<"etcd" | "controlPlanes", RolloutRole>,
  after: Options,
): Options {
  const version = { args: [kubernetesVersion], replaceOn: [kubernetesVersion] };
  const software = ["way", "bundle.env", "sources.env", "images.env"].map((file) => `software/${file}`);
  const input = clusterFiles(controlPlanes, pki, ["kubeadm.yaml", "proxy.env", ...etcdAccess, ...software]);
  const check = { ...version, machines: machinesOf(controlPlanes), input, deadline: 600 };
  const checked = runOnAny("checkUpgrade", name, check, after);
  const etcdInput = pulumi.output(etcd.shared).apply((all) => pick(all, ["etcd-software", "proxy.env"]));
  const save = { ...version, machines: machinesOf(etcd), input: etcdInput, deadline: stepDeadline };
  const { parent } = after;
  return { parent, dependsOn: runOnAny("saveEtcd", name, save, { parent, dependsOn: checked }) };
}

/** Every API server must be able to decrypt with a new key before any API server encrypts with it. */
function readNewKey(name: string, { machines }: RolloutRole, keys: string[], after: Options): Options {
  if (keys.length < 2) return after;
  const paths = ["address", ...etcdAccess, "security/encryption.yaml", "security/encryption-before.yaml"];
  const steps = machines.map(({ machine, files }) => {
    const input = pulumi.output(files).apply((all) => pick(all, paths));
    return runOn("readNewKey", name, { machine, args: [machine.name], input, deadline: 300 }, after);
  });
  return { parent: after.parent, dependsOn: steps };
}

/** Re-encrypts the Secrets after all API servers encrypt with the first key in `encryptionKeys`. */
function rewriteSecrets(name: string, role: RolloutRole, { encryptionKeys, pki }: RolloutArgs, after: Options): void {
  const keys = [encryptionKeys.join(",")];
  const input = clusterFiles(role, pki, etcdAccess);
  const args = { machines: machinesOf(role), args: keys, input, deadline: stepDeadline, replaceOn: keys };
  runOnAny("rewriteSecrets", name, args, after);
}

/**
 * Adds certificates to each node's input files: the CA certificate, which identifies the cluster, and the API server's
 * etcd client certificate and key, so that a renewed certificate reaches the node.
 */
function withCertificates({ machines, shared }: RolloutRole, pki: Files): RolloutRole {
  const paths = ["ca.crt", "apiserver-etcd-client.crt", "apiserver-etcd-client.key"];
  const add = (files: Files): Files =>
    pulumi.all([files, pki]).apply(([files, pki]) => ({ ...files, ...prefixPaths("pki", pick(pki, paths)) }));
  return { shared, machines: machines.map(({ machine, files }) => ({ machine, files: add(files) })) };
}

/**
 * Returns the input files for a script that may run on any control-plane node: the CA certificate, and the first node's
 * files that are named in `paths`.
 */
function clusterFiles({ machines }: RolloutRole, pki: Files, paths: string[]): Files {
  return pulumi
    .all([machines[0].files, pki])
    .apply(([all, pki]) => ({ ...pick(all, paths), "pki/ca.crt": pki["ca.crt"] }));
}

function machinesOf({ machines }: RolloutRole): MachineArgs[] {
  return machines.map(({ machine }) => machine);
}

function pick(files: Record<string, string>, paths: string[]): Record<string, string> {
  return Object.fromEntries(Object.entries(files).filter(([path]) => paths.includes(path)));
}
