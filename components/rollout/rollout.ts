import * as pulumi from "@pulumi/pulumi";
import { z } from "zod";
import { identityFile } from "../kubeadm/key-sets";
import { drainFiles } from "../machine-spec/drain";
import { planBatches, type Role } from "../machine-spec/order";
import { changeToken } from "../remote/change-token";
import { serviceScripts } from "../remote/installed-scripts";
import { StateRecord } from "../remote/record";
import { childOptions, hashInputFiles, runOn } from "../remote/run-on";
import { runOnAny } from "../remote/run-on-any";
import { dataDeadline, type Files, type InputName, type ResourceKind, type StepKind } from "../remote/step-kinds";
import type { ManagedMachine } from "../remote/takeovers";
import { secretFingerprint } from "../util/fingerprint";
import { knownValue } from "../util/sdk-internals";
import { pkiFiles, prefixPaths } from "../util/shell-words";
import { trackPoolSettings } from "./pool-settings";
import { renderRestartHashes } from "./restart-hashes";
import { computeRevision, identifyInput } from "./revision";

type PemFiles = pulumi.Input<Files>;
/** The rollout itself adds the CA to the files of a control-plane node. */
type ControlPlaneRole = RolloutRole<Exclude<InputName<"updateControlPlane">, "pki/ca.crt">>;
type EtcdRole = RolloutRole<InputName<"updateEtcd">>;
type Options = pulumi.CustomResourceOptions;

/** A running machine, and the input files of its script. */
interface RolloutMachine<Name extends string> {
  machine: ManagedMachine;
  files: pulumi.OutputInstance<Files<Name>>;
  /** The kubelet settings of a worker's pool. They are also in `files`. */
  poolPatch?: string;
}

/** The machines of one role: etcd members, control-plane nodes or workers. */
export interface RolloutRole<Name extends string> {
  /** The machines, in the order in which they are updated. */
  machines: RolloutMachine<Name>[];
  /** The content of the input files that is the same for all of these machines. */
  shared: pulumi.Input<Files>;
}

export interface RolloutArgs {
  /** The members of an external etcd. */
  etcd?: EtcdRole;
  controlPlanes?: ControlPlaneRole;
  workers?: RolloutRole<InputName<"updateWorker">>;
  /** `etcd.quotaBackendBytes`, if it is set and this stack manages etcd. */
  etcdQuota?: number;
  /** Absent if only an etcd cluster is deployed, without Kubernetes. */
  kubernetesVersion?: string;
  /** The shared CAs and keys in PEM, by path below `/etc/kubernetes/pki`. */
  pki: PemFiles;
  /** The names of the keys that encrypt Secrets. New data is encrypted with the first key. */
  encryptionKeys: string[];
  /**
   * The trigger of the steps that load and apply these keys. The next update reads it from the Pulumi state, to find
   * out how far a key rotation got.
   * @default The names of the keys
   */
  encryptionRevision?: pulumi.Input<string>;
  /** The namespaces whose pods on a node must be ready before the next node is updated. Empty without a CNI. */
  namespaces: string[];
  /**
   * How many workers are updated at the same time.
   * @default 10% of the workers, and at least 1
   */
  maxUnavailable?: number;
  /** `upgrade.drainTimeout` in seconds. */
  drainTimeout?: number;
  /** If true, new members take no first backup. It would have no data, but would be the newest backup. */
  awaitsRestore?: Promise<boolean>;
  /** Whether the record of the revisions is protected from deletion. */
  protect?: boolean;
}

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
    const { etcd, controlPlanes, workers, encryptionKeys, maxUnavailable } = args;
    super("kubeadm-ha:index:Rollout", name, { encryptionKeys }, opts);
    const untracked = pulumi
      .output(args.awaitsRestore)
      .apply((awaitsRestore) => ({ ...drainFiles(args.drainTimeout), ...(awaitsRestore && { "awaits-restore": "" }) }));
    // `also` adds the Kubernetes version to each node's triggers. The Pulumi state then shows the version of each node,
    // even if an upgrade fails halfway.
    const node = { args: [args.namespaces.join(",")], also: [`Kubernetes ${args.kubernetesVersion}`], untracked };
    let after = raiseQuota(name, args, childOptions(this, opts));
    if (etcd && controlPlanes) after = checkUpgrade(name, { ...args, etcd, controlPlanes }, after);
    if (etcd)
      after = update(
        "updateEtcd",
        "etcdSettings",
        name,
        { ...etcd, role: "etcd", args: [], also: [], untracked },
        after,
      );
    const withPki = controlPlanes && withCertificates(controlPlanes, args.pki);
    if (controlPlanes && withPki) {
      after = readNewKey(name, controlPlanes, args, after);
      const group = { ...withPki, ...node };
      after = update("updateControlPlane", "controlPlaneSettings", name, { ...group, role: "control-plane" }, after);
      rewriteSecrets(name, controlPlanes, args, after);
    }
    if (workers)
      after = update(
        "updateWorker",
        "workerSettings",
        name,
        { ...workers, role: "worker", maxUnavailable, ...node },
        after,
      );
    // A child would wait for the joins, so `protect: false` could not reach the record while a join fails.
    const record = new StateRecord(`${name}-revisions`, z.unknown(), opts?.parent ?? this, args.protect);
    record.write(listRevisions([etcd, withPki, workers]), []);
    this.lastSteps = after.dependsOn;
    this.registerOutputs();
  }
}

/** Returns what each machine will report after its step, so that the CLI detects a return to an earlier snapshot. */
function listRevisions(roles: (RolloutRole<never> | undefined)[]): pulumi.Inputs {
  const machines = roles.flatMap((role) => role?.machines ?? []);
  const entries = machines.map(({ machine, files }) => [
    machine.name,
    files.apply((all) => ({ input: identifyInput(hashInputFiles(all)), revision: computeRevision(all) })),
  ]);
  return Object.fromEntries(entries);
}

/** Updates the machines of one role. Returns resource options whose `dependsOn` is the last batch. */
function update<Kind extends StepKind>(
  kind: Kind,
  settingsKind: ResourceKind,
  name: string,
  group: RolloutRole<InputName<NoInfer<Kind>>> & {
    role: Role;
    maxUnavailable?: number;
    args: string[];
    also: string[];
    untracked: pulumi.Input<Files>;
  },
  after: Options,
): Options {
  if (group.machines.length === 0) return after;
  const { parent } = after;
  const text = pulumi.output(group.shared).apply((files) => secretFingerprint(Object.entries(files).flat().join("\n")));
  const token = changeToken(settingsKind, name, [pulumi.unsecret(text)], { parent });
  const tokenOf = kind === "updateWorker" ? trackPoolSettings(name, token, parent) : () => token;
  const common = {
    deadline: dataDeadline,
    untracked: group.untracked,
    installs: kind === "updateWorker" ? undefined : serviceScripts,
  };
  const machines = group.machines.map((each) => ({ ...each, role: group.role }));
  return planBatches(machines, group.maxUnavailable).reduce((previous: Options, batch): Options => {
    const steps = batch.map(({ machine, files: input, poolPatch }) => {
      const also = [tokenOf(machine.name, poolPatch), ...group.also];
      const comment = kind === "updateControlPlane" ? describeSettings(input) : undefined;
      const args = [machine.name, ...group.args];
      return runOn(kind, name, { machine, args, input, also, comment, ...common }, previous);
    });
    return { parent, dependsOn: steps };
  }, after);
}

async function describeSettings(files: pulumi.OutputInstance<Files>): Promise<string> {
  const text = await knownValue(files.apply((all) => all["kubeadm.yaml"]));
  return text === undefined ? "" : renderRestartHashes(text);
}

/**
 * Runs the Kubernetes upgrade checks, and then backs up the external etcd. Both must finish before etcd is upgraded,
 * which happens before any node is upgraded.
 */
function checkUpgrade(
  name: string,
  {
    etcd,
    controlPlanes,
    kubernetesVersion = "",
    pki,
  }: RolloutArgs & { etcd: EtcdRole; controlPlanes: ControlPlaneRole },
  after: Options,
): Options {
  const version = { args: [kubernetesVersion], replaceOn: [kubernetesVersion] };
  const software = ["bundle.env", "sources.env", "images.env"].map((file) => `software/${file}`);
  const input = pulumi.all([controlPlanes.machines[0].files, pki]).apply(([all, pki]) => ({
    ...pick(all, ["kubeadm.yaml", "software/way"], ["proxy.env", ...etcdAccess, ...software]),
    "pki/ca.crt": pki["ca.crt"],
  }));
  const check = { ...version, machines: listMachines(controlPlanes), input, deadline: 600 };
  const checked = runOnAny("checkUpgrade", name, check, after);
  const etcdInput = etcd.machines[0].files.apply((all) => pick(all, ["etcd-software"], ["proxy.env"]));
  const save = { ...version, machines: listMachines(etcd), input: etcdInput, deadline: dataDeadline };
  const { parent } = after;
  return { parent, dependsOn: runOnAny("saveEtcd", name, save, { parent, dependsOn: checked }) };
}

/** A full etcd rejects the writes that a rollout needs, so its members get a larger quota first, one at a time. */
function raiseQuota(name: string, { etcd, controlPlanes, etcdQuota }: RolloutArgs, after: Options): Options {
  const role = etcd ?? controlPlanes;
  if (etcdQuota === undefined || role === undefined) return after;
  return listMachines(role).reduce((previous: Options, machine, i, all): Options => {
    const args = [machine.name, `${etcdQuota}`, ...(i === all.length - 1 ? ["last"] : [])];
    const step = { machine, args, input: {}, deadline: dataDeadline, replaceOn: [`${etcdQuota}`] };
    return { parent: after.parent, dependsOn: runOn("raiseQuota", name, step, previous) };
  }, after);
}

/** Every API server must be able to decrypt with a new key before any API server encrypts with it. */
function readNewKey(
  name: string,
  { machines }: ControlPlaneRole,
  { encryptionKeys, encryptionRevision = `${encryptionKeys}` }: RolloutArgs,
  after: Options,
): Options {
  if (encryptionKeys.length < 2) return after;
  const paths = [...etcdAccess, "security/encryption.yaml", "security/encryption-before.yaml"];
  const steps = machines.map(({ machine, files }) => {
    const input = files.apply((all) => pick(all, ["address"], paths));
    const step = { machine, args: [machine.name], input, deadline: 300, also: [encryptionRevision] };
    return runOn("readNewKey", name, step, after);
  });
  return { parent: after.parent, dependsOn: steps };
}

/** Re-encrypts the Secrets after all API servers encrypt with the first key in `encryptionKeys`. */
function rewriteSecrets(
  name: string,
  role: ControlPlaneRole,
  { encryptionKeys, encryptionRevision = `${encryptionKeys}`, pki }: RolloutArgs,
  after: Options,
): void {
  const keys = [encryptionKeys.join(",")];
  const input = pulumi
    .all([role.machines[0].files, pki])
    .apply(([all, pki]) => ({ ...pick(all, [], etcdAccess), "pki/ca.crt": pki["ca.crt"] }));
  const replaceOn = [encryptionRevision];
  const args = { machines: listMachines(role), args: keys, input, deadline: dataDeadline, replaceOn };
  runOnAny("rewriteSecrets", name, args, after);
}

/**
 * Adds certificates to each node's input files: the CA certificate, which identifies the cluster, and the API server's
 * etcd client certificate and key, so that a renewed certificate reaches the node. From the first rotation on, it also
 * adds all shared files.
 */
function withCertificates(
  { machines, shared }: ControlPlaneRole,
  pki: PemFiles,
): RolloutRole<InputName<"updateControlPlane">> {
  const paths = ["ca.crt", "apiserver-etcd-client.crt", "apiserver-etcd-client.key"];
  return {
    shared,
    machines: machines.map(({ machine, files }) => ({
      machine,
      files: pulumi.all([files, pki]).apply(([files, pki]) => ({
        ...files,
        ...pkiFiles(pick(pki, [], paths)),
        ...(identityFile in pki && prefixPaths("keys", pki)),
      })),
    })),
  };
}

function listMachines({ machines }: { machines: { machine: ManagedMachine }[] }): ManagedMachine[] {
  return machines.map(({ machine }) => machine);
}

function pick<All extends Files, const Name extends keyof All & string = never>(
  files: All,
  required: Name[],
  optional: string[],
): Pick<All, Name> {
  const paths = [...required, ...optional];
  return Object.fromEntries(Object.entries(files).filter(([path]) => paths.includes(path))) as Pick<All, Name>;
}
