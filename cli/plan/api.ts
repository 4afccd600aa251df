import { type ActionName, actions } from "../lib/preview/actions";
import type { Event } from "../lib/preview/events";
import { isColocated, type Slot } from "../lib/preview/slots";
import type { Step } from "../lib/preview/step";
import { selectEtcdSlots, stoppedBy, type Voters } from "./voters";

/** The availability of a cluster's Kubernetes API during the update. */
export interface Api {
  /**
   * Whether the API stays up (`stays`), is created (`comes`), is destroyed (`goes`), or is temporarily unavailable
   * (`interrupted`). The state is `unknown` if the preview does not show enough.
   */
  state: "stays" | "comes" | "goes" | "interrupted" | "unknown";
  /** How the update affects Kubernetes API clients, as sentences for `kubeadm-ha plan` to print. */
  clients: string[];
}

interface Findings {
  steps: Step[];
  events: Event[];
  slots: Slot[];
  /** The number of etcd members and the quorum during each planned action. Empty if they cannot be counted. */
  etcd: Voters[];
  /** Whether the preview succeeded and the effect of every resource change is known. */
  understood: boolean;
  /** Whether the preview includes unchanged resources. */
  complete: boolean;
}

/** Determines whether the Kubernetes API stays available during the planned update. */
export function predictApi({ steps, events, slots, etcd, understood, complete }: Findings): Api {
  const init = steps.find(({ kind }) => kind === "initCluster");
  if (init?.op === "create") return { state: "comes", clients: [] };
  if (init?.op === "delete" || init?.cause === "different") return { state: "goes", clients: [] };
  const has = (action: ActionName) => events.some((event) => event.action === action);
  const machines = (action: ActionName) => events.find((event) => event.action === action)?.machines ?? [];
  /** Counts the machines with this role that are stopped to change their instance type. */
  const stopping = (role: Slot["role"]) =>
    slots.filter((slot) => slot.role === role && machines("machine-stops").includes(slot.machine)).length;
  const noticed = events.filter(({ action }) => action !== "machine-stops" || stopping("ControlPlane") > 0);
  const clients = [...new Set(noticed.flatMap(({ action }) => actions[action].clients ?? []))];
  const colocated = isColocated(slots);
  if (colocated && (has("leave") || has("leave-for-another"))) clients.push(virtualIpMoves);
  // If the load balancers share a virtual IP, the API is reachable while one of them runs.
  const pair = steps.some(({ component }) => component.name === "VirtualAddress");
  const spare = colocated
    ? slots.filter(({ role, before }) => role === "LoadBalancer" && before).length - 1
    : Number(pair);
  const moved = machines("balance-anew").length + stopping("LoadBalancer");
  const members = selectEtcdSlots(slots);
  const overQuorum = events.filter((event, i) => i < etcd.length && stoppedBy(event, members) > etcd[i].mayFail[0]);
  if (moved > spare || (spare === 0 && has("end-balancer")) || overQuorum.some(isStop))
    return { state: "interrupted", clients };
  // The update restarts an etcd member only if its files on the machine differ. A preview does not inspect machines, so
  // it cannot show whether etcd loses quorum.
  if (overQuorum.length > 0) return { state: "unknown", clients: [...clients, noSpareVoter] };
  const workers = slots.filter(({ role }) => role === "Worker").map(({ machine }) => machine);
  const unknown =
    !understood ||
    has("unknown-generation") ||
    machines("unknown-machine").some((machine) => !workers.includes(machine)) ||
    (!complete && has("machine-stops"));
  return { state: unknown ? "unknown" : "stays", clients };
}

const isStop = ({ action }: Event) => action === "machine-stops";

const noSpareVoter = "If an etcd member restarts, etcd has no quorum until the member is back.";

const virtualIpMoves =
  "If a removed node holds the virtual IP, the address first moves to a different node, and clients must reconnect.";
