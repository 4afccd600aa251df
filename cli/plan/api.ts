import { type ActionName, actions } from "./actions";
import type { Event } from "./events";
import type { Slot } from "./slots";
import type { Step } from "./step";
import { membersOf, stoppedBy, type Voters } from "./voters";

/** What becomes of a cluster's API meanwhile. */
export interface Api {
  /**
   * Whether the API stays up (`stays`), is created (`comes`), is destroyed (`goes`), or is temporarily unavailable
   * (`interrupted`). The state is `unknown` if the preview does not show enough.
   */
  state: "stays" | "comes" | "goes" | "interrupted" | "unknown";
  /** What clients notice. */
  clients: string[];
}

/** What the plan has found for one cluster. */
interface Findings {
  steps: Step[];
  events: Event[];
  slots: Slot[];
  /** The figures of etcd at each event; empty if they are unknown. */
  etcd: Voters[];
  /** Whether the preview succeeded and the effect of every step is known. */
  understood: boolean;
  /** Whether the preview includes unchanged resources. */
  complete: boolean;
}

/** That, as far as it depends on what happens to the cluster. */
export function apiOf({ steps, events, slots, etcd, understood, complete }: Findings): Api {
  const init = steps.find(({ kind }) => kind === "initCluster");
  if (init?.op === "create") return { state: "comes", clients: [] };
  if (init?.op === "delete" || init?.cause === "different") return { state: "goes", clients: [] };
  const has = (action: ActionName) => events.some((event) => event.action === action);
  const machines = (action: ActionName) => events.find((event) => event.action === action)?.machines ?? [];
  /** How many machines of this role stop. */
  const stopping = (role: Slot["role"]) =>
    slots.filter((slot) => slot.role === role && machines("machine-stops").includes(slot.machine)).length;
  const noticed = events.filter(({ action }) => action !== "machine-stops" || stopping("ControlPlane") > 0);
  const clients = [...new Set(noticed.flatMap(({ action }) => actions[action].clients ?? []))];
  // Where two share an address, one at a time may be away.
  const spare = steps.some(({ component }) => component.name === "VirtualAddress") ? 1 : 0;
  const moved = machines("balance-anew").length + stopping("LoadBalancer");
  const members = membersOf(slots);
  const overQuorum = events.filter((event, i) => i < etcd.length && stoppedBy(event, members) > etcd[i].mayFail[0]);
  if (moved > spare || (spare === 0 && has("end-balancer")) || overQuorum.some(isStop))
    return { state: "interrupted", clients };
  // A rollout restarts only what differs on the machine, and a preview does not inspect machines.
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
