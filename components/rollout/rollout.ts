import * as pulumi from "@pulumi/pulumi";
import type { MachineArgs } from "../machines/machine";
import { changeToken } from "../remote/change-token";
import { childOptions, runOn } from "../remote/run-on";
import { runOnAny } from "../remote/run-on-any";
import type { ResourceKind, StepKind } from "../remote/step-kinds";
import { secretFingerprint } from "../util/fingerprint";
import { prefixPaths } from "../util/shell-words";

/** Input files: their text, by path. */
type Files = pulumi.Input<{ [path: string]: string }>;
type Options = pulumi.CustomResourceOptions;

/** A running machine, and the input files of its script. */
interface RolloutMachine {
  machine: MachineArgs;
  files: Files;
}

/** The machines of one role. */
export interface RolloutRole {
  /** In the order in which they are updated. */
  machines: RolloutMachine[];
  /** The part of their input files that is the same for all of them. */
  shared: Files;
}

export interface RolloutArgs {
  /** The members of an external etcd. */
  etcd?: RolloutRole;
  controlPlanes?: RolloutRole;
  workers?: RolloutRole;
  /** Absent for an etcd without a cluster. */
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

/** In seconds. Each wait has its own shorter limit, but copying an etcd backup may take an hour. */
const stepDeadline = 7200;

/** The files that describe how a control-plane node reaches etcd. */
const etcdAccess = ["etcd-endpoints", "etcd-data-dir"];

/**
 * Applies the configuration to running machines: etcd members and control-plane nodes one at a time, then workers in
 * batches. The resource graph enforces the order, so nothing follows a step that failed. On a new machine the step
 * finds nothing to do.
 */
export class Rollout extends pulumi.ComponentResource {
  /**
   * The final steps that update machines. The step that re-encrypts Secrets disrupts nothing, so it is not included.
   */
  readonly lastSteps: pulumi.ResourceOptions["dependsOn"];

  constructor(name: string, args: RolloutArgs, opts?: pulumi.ComponentResourceOptions) {
    const { etcd, controlPlanes, workers, encryptionKeys } = args;
    super("kubeadm-ha:index:Rollout", name, { encryptionKeys }, opts);
    // This trigger records each node's version in the state, even if the update then fails on a different node.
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

/** Updates machines in batches of `size`. Like the functions below, returns the resource options for the next step. */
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
  return batches(role.machines, role.size).reduce((previous: Options, batch): Options => {
    const steps = batch.map(({ machine, files: input }) =>
      runOn(kind, name, { machine, args: [machine.name, ...role.args], input, deadline: stepDeadline, also }, previous),
    );
    return { parent, dependsOn: steps };
  }, after);
}

/** An external etcd is upgraded before the nodes, so the upgrade checks and the etcd backup must come before it. */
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

/** Re-encrypts the Secrets after all API servers have switched to the first key. */
function rewriteSecrets(name: string, role: RolloutRole, { encryptionKeys, pki }: RolloutArgs, after: Options): void {
  const keys = [encryptionKeys.join(",")];
  const input = clusterFiles(role, pki, etcdAccess);
  const args = { machines: machinesOf(role), args: keys, input, deadline: stepDeadline, replaceOn: keys };
  runOnAny("rewriteSecrets", name, args, after);
}

/** Adds the CA certificate, which identifies the cluster, and the etcd client certificate, which gets renewed. */
function withCertificates({ machines, shared }: RolloutRole, pki: Files): RolloutRole {
  const paths = ["ca.crt", "apiserver-etcd-client.crt", "apiserver-etcd-client.key"];
  const add = (files: Files): Files =>
    pulumi.all([files, pki]).apply(([files, pki]) => ({ ...files, ...prefixPaths("pki", pick(pki, paths)) }));
  return { shared, machines: machines.map(({ machine, files }) => ({ machine, files: add(files) })) };
}

/** The input for a step that runs on any control-plane node: `paths` from the first node, and the CA certificate. */
function clusterFiles({ machines }: RolloutRole, pki: Files, paths: string[]): Files {
  return pulumi
    .all([machines[0].files, pki])
    .apply(([all, pki]) => ({ ...pick(all, paths), "pki/ca.crt": pki["ca.crt"] }));
}

/** Splits machines into the batches of a rollout. */
export function batches<Machine>(
  machines: Machine[],
  size = Math.max(1, Math.floor(machines.length / 10)),
): Machine[][] {
  return Array.from({ length: Math.ceil(machines.length / size) }, (_, i) => machines.slice(i * size, (i + 1) * size));
}

function machinesOf({ machines }: RolloutRole): MachineArgs[] {
  return machines.map(({ machine }) => machine);
}

function pick(files: Record<string, string>, paths: string[]): Record<string, string> {
  return Object.fromEntries(Object.entries(files).filter(([path]) => paths.includes(path)));
}
