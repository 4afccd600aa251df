import type { ActionName } from "./actions";
import type { Seat } from "./seats";
import type { Step } from "./steps";
import { triggersOf } from "./triggers";

/** What comes of a step, by what the engine does with it; nothing of what is left out. */
export interface Meaning {
  /** When it is done. */
  done?: ActionName | Choice;
  /**
   * When it is done again: a replaced step is one that is done again, and nothing is deleted by that.
   * @default done
   */
  again?: ActionName | Choice;
  /** When another machine takes the place: what the former one does first. */
  left?: ActionName;
  /** When its machine or the whole cluster goes. */
  gone?: ActionName | Choice;
  /** What is destroyed for good when it is deleted or done again. */
  lost?: string;
  /** Set where one step has all of those leave that have no place any more: in which component they had one. */
  leavers?: Seat["role"];
}

type Choice = (step: Step, seat?: Seat) => ActionName | undefined;

const nothing: Meaning = {};
const surroundings: Meaning = { done: "surroundings", gone: "surroundings" };
const machine: Meaning = { done: "machine", again: machineAgain, gone: "destroy-machine", lost: "the machine" };
const certificate: Meaning = { again: "renew" };
const authority: Meaning = { done: "authorities", lost: "the CA" };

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
    "Volume *": { lost: "the volume for etcd of" },
    "NetworkInterface *": { lost: "the address of" },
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
  EncryptionKeys: { "*": { lost: "the encryption key" } },
  ClusterCa: { make: authority },
  KubeadmCertificates: { "PrivateKey seed": nothing, "*": { done: "share" } },
  RevokeCredentials: { revoke: nothing },

  // Load balancers.
  LoadBalancers: { "balancers-settings": nothing },
  VirtualAddress: {
    "PrivateKey password": nothing,
    "<machine>-farewell": { left: "end-balancer", gone: endedBalancer },
  },
  LoadBalancer: {
    configure: { done: "balance", again: balancedAgain },
    leave: { left: "end-balancer", gone: endedBalancer },
  },

  // etcd on machines of its own.
  EtcdCluster: {
    "etcd-init": { done: "start-etcd", lost: "all that is in" },
    "<machine>-join": { done: "join-etcd" },
    "<machine>-leave": { left: "leave-etcd-for-another", gone: "reset" },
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
  Init: { init: { done: "init", lost: "all that is in" } },
  Network: { flannel: { done: "network" } },
  NetworkCheck: { verify: { done: "verify-network" } },
  // Who may be a Node follows from who joins and who leaves.
  Admission: { admit: nothing },
  ControlPlane: { join: { done: "join" }, leave: { left: "leave-for-another", gone: "reset" } },
  Worker: { forget: nothing, join: { done: "join-pool" }, leave: { left: "leave-pool-for-another", gone: "reset" } },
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
function machineAgain({ op, before, after }: Step): ActionName {
  if (op === "replace") return "machine-anew";
  return before?.inputs.instanceType === after?.inputs.instanceType ? "surroundings" : "machine-stops";
}

/** A reload, unless it is on another machine or of another kind, which is the first word that the step is run with. */
function balancedAgain(step: Step): ActionName {
  const [before, after] = [step.before, step.after].map(triggersOf);
  return before.machine === after.machine && before.words.split(" ")[0] === after.words.split(" ")[0]
    ? "reload"
    : "balance-anew";
}

/** One that goes on alone, or with another one, is let go of in name only. */
function endedBalancer(_step: Step, seat?: Seat): ActionName | undefined {
  return seat?.after ? undefined : "end-balancer";
}

/** Where the preview leaves out what the machine is, this is what holds for all. */
function rolledOut(_step: Step, seat?: Seat): ActionName {
  if (seat?.joins) return "look";
  if (seat?.role === "EtcdCluster") return "rollout-etcd";
  return seat?.role === "Worker" ? "rollout-pool" : "rollout";
}
