import { harmlessInstanceInputs } from "../../../components/machines/aws/instance-inputs";
import { type ResourceKind, type Script, stepKinds } from "../../../components/remote/step-kinds";
import { type ActionName, actions } from "./actions";
import type { Slot } from "./slots";
import type { Step } from "./step";
import { position, triggerOf } from "./triggers";
import { differing, isHidden } from "./values";

/**
 * Defines what `kubeadm-ha plan` reports when Pulumi creates, updates, replaces or deletes one kind of resource. If the
 * field for an operation is omitted and has no default, nothing is reported.
 */
export interface CatalogEntry {
  /** The action to report when Pulumi creates the resource. */
  done?: ActionName | Choice;
  /**
   * Pulumi can replace a Command although its inputs are unchanged, which only reruns the script. This field selects
   * what must differ before a replacement is reported as a change:
   * - `machine`: the machine's instance ID. If the preview hides the ID, the effect is reported as unknown.
   * - `generation`: the cluster's `generation` option, whose change creates a new, empty cluster. If the preview hides
   *   the option, the effect is reported as unknown.
   * - `resource`: nothing; every replacement is a change. Use this for keys, machines and cloud resources.
   * - Omitted: any of the Command's `triggers`.
   */
  subject?: "machine" | "generation" | "resource";
  /** The action to report when Pulumi updates a key, a machine or a cloud resource in place. */
  updated?: ActionName | Choice;
  /**
   * The action to report when Pulumi replaces the resource, unless the replacement only reruns an unchanged script.
   * Defaults to the action that is reported when the resource is created.
   */
  again?: ActionName | Choice;
  /** Chooses the action to report for every replacement of the resource. If set, no other field adds an action. */
  replaced?: Choice;
  /** The action to report for the old machine when a new machine replaces it, such as draining the old node. */
  left?: ActionName;
  /** The action to report when the resource is deleted, because its machine or the whole cluster is removed. */
  gone?: ActionName | Choice;
  /**
   * Names what is permanently lost, such as "the CA", when Pulumi deletes the resource or replaces it with a different
   * one. `kubeadm-ha plan` prints this text as a warning.
   */
  lost?: string;
  /**
   * Only for a Command that removes the machines that were dropped from the configuration: the role of those machines.
   */
  leavers?: Slot["role"];
}

/** Chooses the action to report, based on a resource's inputs. Returns `unknown` if the preview hides the inputs. */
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
// A machine that joins already gets the current scripts.
const scripts: CatalogEntry = { done: (_step, slot) => (slot?.joins ? undefined : "update-scripts") };
const join = (done: ActionName): CatalogEntry => ({ subject: "machine", done });
const leave = (left: ActionName): CatalogEntry => ({ subject: "machine", left, gone: "reset" });
const init = (done: ActionName): CatalogEntry => ({ subject: "generation", done, lost: "all data in" });

/** The actions to report for each kind of Command resource that kubeadm-ha creates. */
const steps: Record<ResourceKind, CatalogEntry | CatalogEntry[]> = {
  beginResize: { done: "machine-stops" },
  drainInstance: nothing,
  installHostKey: nothing,
  retireHostKey: nothing,
  awaitInstance: nothing,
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
  apiServerList: nothing,
  startApiProxy: { done: (step, slot) => (step.op === "create" || slot?.joins ? "start-proxy" : "reload-proxy") },
  updateApiProxies: { again: "update-proxies" },

  initEtcd: init("start-etcd"),
  joinEtcd: join("join-etcd"),
  updateEtcdScripts: scripts,
  removeEtcd: leave("leave-etcd-for-another"),
  etcdList: nothing,
  pruneEtcd: { done: "remove-members", leavers: "EtcdCluster" },

  initCluster: init("init"),
  joinControlPlane: join("join"),
  updateScripts: scripts,
  removeControlPlane: leave("leave-for-another"),
  deleteOldNode: nothing,
  joinWorker: join("join-pool"),
  removeWorker: leave("leave-pool-for-another"),
  applyNetwork: { done: "network" },
  dnsSettings: nothing,
  placeDns: { done: "place-dns" },
  verifyNetwork: { done: "verify-network" },

  addonList: nothing,
  applyAddon: { done: appliedAddon },
  awaitNodes: nothing,
  pruneAddons: { again: "prune-addons" },

  checkUpgrade: nothing,
  saveEtcd: nothing,
  raiseQuota: nothing,
  readNewKey: nothing,
  rewriteSecrets: { again: "keys" },
  etcdSettings: nothing,
  controlPlaneSettings: nothing,
  workerSettings: nothing,
  poolSettings: nothing,
  updateEtcd: { done: rolledOut },
  updateControlPlane: { done: rolledOut },
  updateWorker: { done: rolledOut },
  checkRotation: { done: rotationPhase },
  rotateKubelet: { done: (_step, slot) => (slot?.joins ? undefined : "rotate-kubelets") },
  finishRotation: { done: "publish-cas" },
  scheduleRenewal: { done: "schedule-renewal" },
  protectHost: { done: "protect" },
  pinNames: nothing,
  recordBaseline: nothing,
  sealNodeKeys: nothing,
  storeKeys: nothing,
  storeSettings: nothing,

  // Report nothing for the ConfigMap that lists the cluster's Nodes. It changes only when nodes join or leave, and both
  // of those are already reported.
  writeAllowlist: nothing,
  nodeList: nothing,
  removeUnlisted: { left: "leave", leavers: "ControlPlane" },
  reconcileNodes: [{ done: "leave-pool", leavers: "Worker" }, { done: "settle" }],
  awaitWorkloads: nothing,
  teardown: nothing,
  teardownEtcd: nothing,
  teardownUnlisted: nothing,
  retiredWorkerPools: nothing,
};

/**
 * The actions to report for keys, certificates, machines and cloud resources. They are looked up by the class of the
 * parent component, and then by `<type> <name>`, by `<type>`, or by `*`, which matches any resource.
 */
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
  VirtualMachines: { "*": nothing },
  VirtualMachine: { PrivateKey: nothing, "*": machine },
  LabMachines: { "Command network": infrastructure, Command: { ...machine, updated: "surroundings" }, "*": nothing },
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

/** Looks up the actions to report for a resource. Returns undefined if this kubeadm-ha version does not know it. */
export function catalogEntries({ kind, component, type, key }: Step): CatalogEntry[] | undefined {
  const own = resources[component.name];
  const inAnySet = key.replace(/^set_.*-(?=service-account-key$)/, "");
  const found = kind ? steps[kind] : (own?.[`${type} ${inAnySet}`] ?? own?.[type] ?? own?.["*"]);
  return found && [found].flat();
}

function rotationPhase({ after }: Step): ActionName | "unknown" {
  const action = `rotation-${triggerOf(after, 1)}`;
  return action in actions ? (action as ActionName) : "unknown";
}

function appliedAddon({ after }: Step): ActionName {
  return `${after?.inputs.create}`.includes(" before-rollout #") ? "network-addons" : "addons";
}

/**
 * The update of a VM is harmless only if all changed inputs are known to be. After a refresh, only the provider's diff
 * may show the change.
 */
function machineUpdated({ before, after, diff, component, isRestarted }: Step): ActionName | "unknown" {
  if (isRestarted) return "machine-stops";
  const paths = diff.length > 0 ? diff : differing(before?.inputs, after?.inputs);
  const changed = paths.map((path) => path.split(/[.[]/)[0]).filter((key) => !key.startsWith("__"));
  // The bastion has no restart step.
  if (component.name === "AwsInstance" && changed.includes("instanceType")) return "machine-stops";
  const harmless = component.name === "AwsInstance" ? harmlessInstanceInputs : [component.after?.updateOn].flat();
  return changed.length > 0 && changed.every((key) => harmless.includes(key)) ? "surroundings" : "unknown";
}

/** A load balancer is replaced if its machine or its kind (HAProxy or NGINX) changes. Other changes only reload it. */
function balancedAgain(step: Step): ActionName | "unknown" {
  if (step.cause === "different") return "balance-anew";
  if (step.cause === "unknown") return "unknown-machine";
  if (step.settings === "same") return "rerun";
  const [before, after] = (["before", "after"] as const).map((side) => kindOf(step, side));
  if (before === undefined || after === undefined) return "unknown";
  return before === after ? "reload" : "balance-anew";
}

/**
 * Returns the kind of a load balancer (`haproxy` or `nginx`). Prefers the arguments of the Command to the inputs of its
 * parent component, because a failed update may have changed only the component.
 */
function kindOf(step: Step, side: "before" | "after"): unknown {
  const args = triggerOf(step[side], position.args);
  if (typeof args === "string" && !isHidden(args)) return args.split(" ")[0];
  const kind = step.component[side]?.kind;
  return isHidden(kind) ? undefined : kind;
}

/**
 * Handles the deletion of the Command whose delete script stops a load balancer. Reports nothing if the machine is
 * still a load balancer: adding or removing a virtual IP also deletes that Command, but the load balancer keeps
 * running.
 */
function endedBalancer(_step: Step, slot?: Slot): ActionName | undefined {
  return slot === undefined || slot.after ? undefined : "end-balancer";
}

/**
 * Chooses the action for a Command that updates a node or an etcd member. Without `--show-sames`, the preview omits the
 * machine's role, so the role is inferred from the name of the Command's script.
 */
function rolledOut({ after, settings, restarts }: Step, slot?: Slot): ActionName | "unknown" {
  if (slot?.joins) return "look";
  if (settings === "same") return "rerun";
  if (restarts === "kubelet") return "rollout-kubelet";
  if (restarts === "nothing") return "configure";
  const byScript = ({ script }: Script): boolean => `${after?.inputs.create}`.includes(script);
  return rollouts.find((each) => (slot ? each.role === slot.role : byScript(each)))?.action ?? "unknown";
}

const rollouts = [
  { ...stepKinds.updateControlPlane, role: "ControlPlane", action: "rollout" },
  { ...stepKinds.updateEtcd, role: "EtcdCluster", action: "rollout-etcd" },
  { ...stepKinds.updateWorker, role: "Worker", action: "rollout-pool" },
] as const;
