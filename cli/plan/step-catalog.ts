import { type ResourceKind, type Script, stepKinds } from "../../components/remote/step-kinds";
import type { ActionName } from "./actions";
import type { Slot } from "./slots";
import type { Step } from "./step";
import { position, triggerOf } from "./triggers";
import { compare, isHidden } from "./values";

/** The actions of a step, for each Pulumi operation. An omitted field without a default means no action. */
export interface CatalogEntry {
  /** The action when the step is created. */
  done?: ActionName | Choice;
  /**
   * What a replacement depends on: the `machine` or the `generation` in the step's triggers. If the preview does not
   * show whether that value changes, the event is unknown. `resource` is for a key, a machine or a cloud resource,
   * which every replacement creates again. If omitted, a change to any trigger counts.
   */
  subject?: "machine" | "generation" | "resource";
  /** The action when a `resource` is updated in place. An updated step only reruns its script. */
  updated?: ActionName | Choice;
  /** The action when the step is replaced because its subject changes. Defaults to `done`. */
  again?: ActionName | Choice;
  /** The action when the step is replaced for any cause. Takes precedence over `again`. */
  replaced?: Choice;
  /** The action on the old machine, before a new machine replaces it. */
  left?: ActionName;
  /** The action when the step is deleted, because its machine or the whole cluster is removed. */
  gone?: ActionName | Choice;
  /** What is permanently lost when the step is deleted, or replaced because its subject changes. */
  lost?: string;
  /**
   * Set for a step that removes all machines that are no longer configured. The value is the role of those machines.
   */
  leavers?: Slot["role"];
}

/** Chooses an action by the inputs of a step. Returns `unknown` if the preview does not show them. */
type Choice = (step: Step, slot?: Slot) => ActionName | "unknown" | undefined;

const nothing: CatalogEntry = {};
const resource: CatalogEntry = { subject: "resource" };
const infrastructure: CatalogEntry = {
  ...resource,
  done: "surroundings",
  updated: "surroundings",
  gone: "surroundings",
};
const machine: CatalogEntry = {
  ...resource,
  done: "machine",
  updated: machineUpdated,
  again: "machine-anew",
  gone: "destroy-machine",
  lost: "the machine",
};
const certificate: CatalogEntry = { ...resource, again: "renew" };
const authority: CatalogEntry = { ...resource, done: "authorities", lost: "the CA" };
const balancerHook: CatalogEntry = { subject: "machine", left: "end-balancer", gone: endedBalancer };
const join = (done: ActionName): CatalogEntry => ({ subject: "machine", done });
const leave = (left: ActionName): CatalogEntry => ({ subject: "machine", left, gone: "reset" });
const init = (done: ActionName): CatalogEntry => ({ subject: "generation", done, lost: "all data in" });

/** The effects of each kind of step. */
const steps: Record<ResourceKind, CatalogEntry | CatalogEntry[]> = {
  prepareHost: { done: "prepare" },
  installNode: { done: "prepare" },
  installEtcd: { done: "prepare" },

  createCa: { ...authority, subject: "generation" },
  uploadCertificates: { done: "share" },
  downloadCertificates: { done: "share" },
  signAdministrator: { done: "share" },
  revokeCredentials: nothing,

  balancerSettings: nothing,
  configureBalancer: { done: "balance", replaced: balancedAgain },
  removeBalancer: balancerHook,
  releaseVirtualIp: balancerHook,

  initEtcd: init("start-etcd"),
  joinEtcd: join("join-etcd"),
  removeEtcd: leave("leave-etcd-for-another"),
  etcdList: nothing,
  pruneEtcd: { done: "remove-members", leavers: "EtcdCluster" },

  initCluster: init("init"),
  joinControlPlane: join("join"),
  removeControlPlane: leave("leave-for-another"),
  deleteOldNode: nothing,
  joinWorker: join("join-pool"),
  removeWorker: leave("leave-pool-for-another"),
  applyNetwork: { done: "network" },
  verifyNetwork: { done: "verify-network" },

  checkUpgrade: nothing,
  saveEtcd: nothing,
  readNewKey: nothing,
  rewriteSecrets: { again: "keys" },
  etcdSettings: nothing,
  controlPlaneSettings: nothing,
  workerSettings: nothing,
  updateEtcd: { done: rolledOut },
  updateControlPlane: { done: rolledOut },
  updateWorker: { done: rolledOut },

  // The allowlist follows from the joins and removals.
  writeAllowlist: nothing,
  nodeList: nothing,
  removeUnlisted: { left: "leave", leavers: "ControlPlane" },
  reconcileNodes: [{ done: "leave-pool", leavers: "Worker" }, { done: "settle" }],
  teardown: nothing,
  teardownEtcd: nothing,
  teardownUnlisted: nothing,
  retiredWorkerPools: nothing,
};

/** The effects of other resources: by component, then by `<type> <name>`, by type, or `*` for the rest. */
const resources: Partial<Record<string, Partial<Record<string, CatalogEntry>>>> = {
  AwsMachines: { "*": infrastructure },
  AwsNetwork: { "*": infrastructure },
  AwsSecurity: { "*": infrastructure },
  AwsProfiles: { "*": infrastructure },
  AwsBastion: { "*": infrastructure },
  AwsBalancer: {
    LoadBalancer: { ...infrastructure, lost: "the API address of the load balancer" },
    "*": infrastructure,
  },
  AwsInstance: {
    Instance: machine,
    Volume: { ...resource, lost: "the etcd volume of" },
    NetworkInterface: { ...resource, lost: "the IP address of" },
    "*": nothing,
  },
  LabMachines: { "Command network": infrastructure, Command: machine, "*": nothing },
  Pki: {
    SelfSignedCert: authority,
    "PrivateKey service-account-key": { ...authority, lost: "the service account key" },
    "*": certificate,
  },
  EtcdCertificates: { SelfSignedCert: authority, "*": certificate },
  EncryptionKeys: { "*": { ...resource, lost: "the encryption key" } },
  KubeadmCertificates: { "PrivateKey seed": nothing, "*": { done: "share" } },
  VirtualAddress: { "PrivateKey password": nothing },
};

/** Undefined for a resource that this version does not know. */
export function catalogEntries({ kind, component, type, key }: Step): CatalogEntry[] | undefined {
  const own = resources[component.name];
  const found = kind ? steps[kind] : (own?.[`${type} ${key}`] ?? own?.[type] ?? own?.["*"]);
  return found && [found].flat();
}

/** EC2 stops an instance to change its type. Tags change while the instance keeps running. */
function machineUpdated({ before, after, diff }: Step): ActionName | "unknown" {
  const type = compare(before?.inputs.instanceType, after?.inputs.instanceType);
  if (type === "different") return "machine-stops";
  return type === "same" || (diff.length > 0 && !diff.includes("instanceType")) ? "surroundings" : "unknown";
}

/** A new machine or a different kind starts a new load balancer. Any other change is a reload. */
function balancedAgain(step: Step): ActionName | "unknown" {
  if (step.cause === "different") return "balance-anew";
  if (step.cause === "unknown") return "unknown-machine";
  if (step.settings === "same") return "rerun";
  const [before, after] = (["before", "after"] as const).map((side) => kindOf(step, side));
  if (before === undefined || after === undefined) return "unknown";
  return before === after ? "reload" : "balance-anew";
}

/** The step's own arguments come first, because a failed run may have updated the component but not the step. */
function kindOf(step: Step, side: "before" | "after"): unknown {
  const args = triggerOf(step[side], position.args);
  if (typeof args === "string" && !isHidden(args)) return args.split(" ")[0];
  const kind = step.component[side]?.kind;
  return isHidden(kind) ? undefined : kind;
}

/** The hook is also deleted when a virtual IP is added or removed. The load balancer keeps running then. */
function endedBalancer(_step: Step, slot?: Slot): ActionName | undefined {
  return slot === undefined || slot.after ? undefined : "end-balancer";
}

/** Without `--show-sames`, only the name of the step's script shows the role of the machine. */
function rolledOut({ after, settings }: Step, slot?: Slot): ActionName | "unknown" {
  if (slot?.joins) return "look";
  if (settings === "same") return "rerun";
  const byScript = ({ script }: Script): boolean => `${after?.inputs.create}`.includes(script);
  return rollouts.find((each) => (slot ? each.role === slot.role : byScript(each)))?.action ?? "unknown";
}

const rollouts = [
  { ...stepKinds.updateControlPlane, role: "ControlPlane", action: "rollout" },
  { ...stepKinds.updateEtcd, role: "EtcdCluster", action: "rollout-etcd" },
  { ...stepKinds.updateWorker, role: "Worker", action: "rollout-pool" },
] as const;
