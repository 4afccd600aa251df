import type { ActionName } from "./actions";
import type { Seat } from "./seats";
import type { Step } from "./steps";
import { position, triggerOf } from "./triggers";
import { compare, isHidden } from "./values";

/** What comes of a step, by what the engine does with it; nothing of what is left out. */
export interface Meaning {
  /** When it is done. */
  done?: ActionName | Choice;
  /**
   * What a replacement depends on: the `machine` or the `generation` in the step's triggers. If the preview does not
   * show whether that changes, the event is unknown. `resource` is for a key, a machine or a cloud resource, which
   * every replacement creates again.
   * @default any trigger
   */
  subject?: "machine" | "generation" | "resource";
  /** For a `resource`: when it is updated in place. An updated step only reruns its script. */
  updated?: ActionName | Choice;
  /**
   * When it is replaced because its subject changes.
   * @default done
   */
  again?: ActionName | Choice;
  /** When it is replaced, for any cause. Takes precedence over `again`. */
  replaced?: Choice;
  /** When another machine takes the place: what the former one does first. */
  left?: ActionName;
  /** When its machine or the whole cluster goes. */
  gone?: ActionName | Choice;
  /** What is permanently lost when it is deleted, or replaced because its subject changes. */
  lost?: string;
  /** Set where one step has all of those leave that have no place any more: in which component they had one. */
  leavers?: Seat["role"];
}

/** Chooses an action by the inputs of a step. Returns `unknown` if the preview does not show them. */
type Choice = (step: Step, seat?: Seat) => ActionName | "unknown" | undefined;

const nothing: Meaning = {};
const resource: Meaning = { subject: "resource" };
const surroundings: Meaning = { ...resource, done: "surroundings", updated: "surroundings", gone: "surroundings" };
const machine: Meaning = {
  ...resource,
  done: "machine",
  updated: machineUpdated,
  again: "machine-anew",
  gone: "destroy-machine",
  lost: "the machine",
};
const certificate: Meaning = { ...resource, again: "renew" };
const authority: Meaning = { ...resource, done: "authorities", lost: "the CA" };
const balancerHook: Meaning = { subject: "machine", left: "end-balancer", gone: endedBalancer };
const join = (done: ActionName): Meaning => ({ subject: "machine", done });
const leave = (left: ActionName): Meaning => ({ subject: "machine", left, gone: "reset" });
const init = (done: ActionName): Meaning => ({ subject: "generation", done, lost: "all that is in" });

/**
 * What the steps of each component mean, by what follows the component's name in theirs, and before that their type
 * where it is no Command. <machine> stands for a machine's name, * for anything; the first that fits counts.
 */
export const meanings: Record<string, Record<string, Meaning | Meaning[]>> = {
  // Machines.
  AwsMachines: { "*": surroundings },
  AwsNetwork: { "*": surroundings },
  AwsSecurity: { "*": surroundings },
  AwsProfiles: { "*": surroundings },
  AwsBastion: { "*": surroundings },
  AwsBalancer: { "LoadBalancer *": { ...surroundings, lost: "the address of the API:" }, "*": surroundings },
  AwsInstance: {
    "Instance *": machine,
    "Volume *": { ...resource, lost: "the volume for etcd of" },
    "NetworkInterface *": { ...resource, lost: "the address of" },
    "*": nothing,
  },
  LabMachines: { network: surroundings, "<machine>": machine, "*": nothing },
  Host: { prepare: { done: "prepare" } },
  Software: { stage: { done: "prepare" } },
  EtcdSoftware: { stage: { done: "prepare" } },

  // Certificates.
  Pki: {
    "SelfSignedCert *": authority,
    "PrivateKey service-account-key": { ...authority, lost: "the key of service accounts" },
    "*": certificate,
  },
  EtcdCertificates: { "SelfSignedCert *": authority, "*": certificate },
  EncryptionKeys: { "*": { ...resource, lost: "the encryption key" } },
  ClusterCa: { make: { ...authority, subject: "generation" } },
  KubeadmCertificates: { "PrivateKey seed": nothing, "*": { done: "share" } },
  RevokeCredentials: { revoke: nothing },

  // Load balancers.
  LoadBalancers: { "balancers-settings": nothing },
  VirtualAddress: {
    "PrivateKey password": nothing,
    "<machine>-farewell": balancerHook,
  },
  LoadBalancer: {
    configure: { done: "balance", replaced: balancedAgain },
    leave: balancerHook,
  },

  // etcd on machines of its own.
  EtcdCluster: {
    "etcd-init": init("start-etcd"),
    "<machine>-join": join("join-etcd"),
    "<machine>-leave": leave("leave-etcd-for-another"),
  },
  Members: { prune: { done: "remove-members", leavers: "EtcdCluster" } },
  ExternalEtcd: { "etcd-dissolve": nothing, "members-list": nothing },

  // The cluster.
  KubeadmCluster: {
    dissolve: nothing,
    "etcd-dissolve": nothing,
    "roster-dissolve": nothing,
    "members-list": nothing,
    "balancers-settings": nothing,
    former: nothing,
  },
  Init: { init: init("init") },
  Network: { flannel: { done: "network" } },
  NetworkCheck: { verify: { done: "verify-network" } },
  // Who may be a Node follows from who joins and who leaves.
  Admission: { admit: nothing },
  ControlPlane: { join: join("join"), leave: leave("leave-for-another") },
  Worker: { forget: nothing, join: join("join-pool"), leave: leave("leave-pool-for-another") },
  Rollout: {
    check: nothing,
    save: nothing,
    "*-settings": nothing,
    secrets: { again: "keys" },
    "<machine>-key": nothing,
    "<machine>": { done: rolledOut },
  },
  Roster: {
    list: nothing,
    depart: { left: "leave", leavers: "ControlPlane" },
    settle: [{ done: "leave-pool", leavers: "Worker" }, { done: "settle" }],
  },
};

/** EC2 stops an instance for another type, and changes tags while it runs. */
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

/** The hook is also deleted when a virtual address is added or removed. The load balancer keeps running then. */
function endedBalancer(_step: Step, seat?: Seat): ActionName | undefined {
  return seat === undefined || seat.after ? undefined : "end-balancer";
}

/** Without `--show-sames`, only the name of the step's script shows the role of the machine. */
function rolledOut({ after, settings }: Step, seat?: Seat): ActionName | "unknown" {
  if (seat?.joins) return "look";
  if (settings === "same") return "rerun";
  const script = /rollout\/([a-z-]+)\.sh/.exec(`${after?.inputs.create}`)?.[1];
  return rollouts[seat?.role ?? script ?? ""] ?? "unknown";
}

/** By role, and by script name. */
const rollouts: Record<string, ActionName> = {
  ControlPlane: "rollout",
  "control-plane": "rollout",
  EtcdCluster: "rollout-etcd",
  etcd: "rollout-etcd",
  Worker: "rollout-pool",
  worker: "rollout-pool",
};
