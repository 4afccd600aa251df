import type { Any, Lab } from "../../support/cluster/lab";
import { configMap, deployment, hook, job, yaml } from "../addons/manifests";
import { connectionCut, diskFull, engineKilled, type Fault, machineKilled, memoryFull, packetsDropped } from "./faults";
import { begun, halfDone, joined, type Moment, shows } from "./interrupt";
import type { Interrupted, Interruption } from "./run";

const state = "/var/lib/kubeadm-ha";

const at = (step: string, when: Interruption["when"], moment: Moment, fault: Fault, machine: string): Interruption => ({
  step,
  when,
  at: moment,
  fault,
  machine,
});

const preparing = "machine preparation";
const balancer = "load balancer";
const init = "`kubeadm init`";
const join = "control-plane node join";
const joinOfWorker = "worker join";
const settings = "settings rollout";
const upgrade = "control-plane node upgrade";
const nodeLabels = "Node label update";
const replace = "in-place replacement";
const leave = "control-plane node removal";
const leaveOfWorker = "worker removal";

/** Matches the point in a node removal after the drain and before the etcd member is removed. */
const apiServerStopping = (machine: string) => shows(new RegExp(`shutting down the API server on ${machine}`));

/** Interrupts cluster creation. The early faults target cp-1, because cp-1 does not wait for the other machines. */
const creation: Interrupted = {
  name: "creating a cluster",
  interruptions: [
    at(preparing, "beginning", begun("cp-1"), diskFull(state), "cp-1"),
    at(preparing, "middle", shows(/cp-1-stage creating .* importing/), connectionCut, "cp-1"),
    at(init, "beginning", shows(/-init creating/), diskFull("/etc/kubernetes"), "cp-1"),
    at(init, "middle", halfDone("cp-1"), connectionCut, "cp-1"),
    at(init, "end", joined("cp-1", "-init"), engineKilled, "cp-1"),
    at(join, "beginning", shows(/kubeadm join on cp-2/), connectionCut, "cp-2"),
    at(join, "end", joined("cp-2"), engineKilled, "cp-2"),
  ],
};

/** Interrupts `pulumi up --replace` for cp-3. The next `pulumi up` runs without `--replace`. */
const abandonedReplacement: Interrupted = {
  name: "abandoning the replacement of cp-3",
  args: async (lab) => ["--replace", await lab.urn("machines-cp-3")],
  interruptions: [at(`${replace}, not requested again`, "beginning", apiServerStopping("cp-3"), engineKilled, "cp-3")],
};

/** The first control-plane node gets a new machine with the same name. */
const replacedInPlace: Interrupted = {
  name: "replacing cp-1 in place",
  args: async (lab) => ["--replace", await lab.urn("machines-cp-1")],
  interruptions: [
    at(replace, "beginning", shows(/draining cp-1/), engineKilled, "cp-1"),
    at(replace, "middle", halfDone("cp-1"), connectionCut, "cp-1"),
  ],
};

const changedSettings: Interrupted = {
  name: "changing API server and kubelet settings",
  edit: (lab) =>
    lab.configure({ cluster: { kubelet: { maxPods: 99 }, apiServer: { extraArgs: { "event-ttl": "2h" } } } }),
  interruptions: [
    at(settings, "middle", shows(/updating the static pods on cp-1/), machineKilled, "cp-1"),
    at(settings, "beginning", shows(/cp-1 is up to date/), diskFull(state), "cp-2"),
    at(settings, "beginning", shows(/comparing cp-3 with/), connectionCut, "cp-3"),
    at(settings, "end", shows(/cp-3 is up to date/), engineKilled, "cp-3"),
  ],
};

/** An upgrade to the next minor version of Kubernetes. */
export const upgraded = (version: string): Interrupted => ({
  name: `upgrading to Kubernetes ${version}`,
  edit: (lab) => lab.configure({ cluster: { kubernetesVersion: version } }),
  interruptions: [
    at(upgrade, "beginning", shows(/draining cp-1 to upgrade/), connectionCut, "cp-1"),
    at(upgrade, "middle", shows(/updating the minor version on cp-1/), engineKilled, "cp-1"),
    at(upgrade, "middle", shows(/updating the minor version on cp-2/), machineKilled, "cp-2"),
    at(upgrade, "end", shows(/waiting for cp-3 to be ready/), engineKilled, "cp-3"),
  ],
});

const exchanged: Interrupted = {
  name: "replacing cp-3 with cp-4",
  edit: (lab) => swap(lab, "cp-3", cp4),
  interruptions: [
    at(join, "beginning", shows(/cp-4-join creating/), diskFull("/etc/kubernetes"), "cp-4"),
    at(join, "middle", halfDone("cp-4"), machineKilled, "cp-4"),
    at(join, "middle", halfDone("cp-4"), engineKilled, "cp-4"),
    at(join, "end", joined("cp-4"), packetsDropped, "cp-4"),
    at(leave, "beginning", shows(/cp-4 is up to date/), memoryFull, "cp-3"),
  ],
};

/** Interrupts the join of a new worker. The rest of the update waits for that join. */
const grown: Interrupted = {
  name: "adding a worker",
  edit: (lab) => setWorkers(lab, [lab.another("worker-1", 31)]),
  interruptions: [at(joinOfWorker, "middle", shows(/kubeadm join on worker-1/), machineKilled, "worker-1")],
};

/** Interrupts a label change. The change runs only one command, which can use any control-plane node. */
const labelled: Interrupted = {
  name: "adding a label to a worker",
  edit: (lab) => setWorkers(lab, [{ ...lab.another("worker-1", 31), labels: { "example.com/colour": "blue" } }]),
  interruptions: [at(nodeLabels, "beginning", shows(/roster-list creating replacement/), memoryFull, "cp-1")],
};

/** Replaces one control-plane node in the configuration with a node that has a different name. */
function swap(lab: Lab, removed: string, added: [name: string, host: number]): void {
  const stay = lab.configured.controlPlanes.filter(({ name }: Any) => name !== removed);
  lab.configure({ machines: { controlPlanes: [...stay, lab.another(...added)] } });
}

function setWorkers(lab: Lab, machines: Any[]): void {
  lab.configure({ machines: { workerPools: [{ name: "general", machines }] } });
}

const cp4 = ["cp-4", 14] as [string, number];
const cp5 = ["cp-5", 15] as [string, number];

const exchange = (removed: string, added: typeof cp4, ...interruptions: Interruption[]): Interrupted => ({
  name: `replacing ${removed} with ${added[0]}`,
  edit: (lab) => swap(lab, removed, added),
  interruptions,
});

/**
 * The scenarios of interruptions-create.test.ts. If `pulumi up` can succeed despite a fault, list that fault last in
 * its scenario. After a successful run, nothing is left to interrupt.
 */
export const creations: Interrupted[] = [creation, abandonedReplacement, replacedInPlace, changedSettings, exchanged];

/** The scenarios of interruptions-remove.test.ts. They start with the control-plane nodes cp-1, cp-2 and cp-4. */
export const removals: Interrupted[] = [
  grown,
  labelled,
  exchange("cp-4", cp5, at(leave, "beginning", shows(/draining cp-4/), connectionCut, "cp-4")),
  exchange("cp-5", cp4, at(leave, "middle", apiServerStopping("cp-5"), machineKilled, "cp-5")),
  exchange("cp-4", cp5, at(leave, "middle", apiServerStopping("cp-4"), packetsDropped, "cp-4")),
  {
    name: "replacing cp-5 with cp-4 and removing the worker",
    edit: (lab) => {
      swap(lab, "cp-5", cp4);
      setWorkers(lab, []);
    },
    interruptions: [
      at(leave, "end", shows(/cp-5 has left the cluster/), engineKilled, "cp-5"),
      at(leaveOfWorker, "beginning", shows(/draining worker-1/), engineKilled, "worker-1"),
    ],
  },
  {
    ...exchange("cp-4", cp5, at(balancer, "beginning", shows(/lb-1-configure creating/), machineKilled, "lb-1")),
    name: "adding a new control-plane node to the load balancer",
  },
];

/** A short scenario for resume.test.ts: replaces cp-3 with cp-4, with three interruptions. */
export const few = exchange(
  "cp-3",
  cp4,
  at(join, "beginning", shows(/cp-4-join creating/), diskFull("/etc/kubernetes"), "cp-4"),
  at(join, "middle", halfDone("cp-4"), connectionCut, "cp-4"),
  at(leave, "middle", apiServerStopping("cp-3"), engineKilled, "cp-3"),
);

/** Configures an add-on with two hooks, a Deployment and numbered ConfigMaps. */
const setAddon =
  (...parts: number[]) =>
  (lab: Lab) => {
    const hooks = ["pre-install", "post-install"].map((event) => hook(job(event, "true"), event));
    const manifest = yaml(...hooks, deployment(), ...parts.map((part) => configMap(`part-${part}`)));
    lab.configure({ cluster: { addons: [{ name: "web", manifest, prune: true }] } });
  };

export const addonInstalled: Interrupted = {
  name: "installing an add-on",
  edit: setAddon(1, 2, 3),
  interruptions: [
    at("add-on", "beginning", shows(/running the pre-install hook/), engineKilled, "cp-1"),
    at("add-on", "middle", shows(/applying the add-on web/), engineKilled, "cp-1"),
    at("add-on", "end", shows(/running the post-install hook/), connectionCut, "cp-1"),
  ],
};

export const addonChanged: Interrupted = {
  name: "changing an add-on",
  edit: setAddon(3, 4, 5),
  interruptions: [at("pruning", "middle", shows(/deleting the ConfigMap/), engineKilled, "cp-1")],
};

export const addonRemoved: Interrupted = {
  name: "removing an add-on",
  edit: (lab) => lab.configure({ cluster: { addons: [] } }),
  interruptions: [at("pruning", "beginning", shows(/deleting the /), engineKilled, "cp-1")],
};
