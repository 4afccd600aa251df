import { quorumOf } from "../../components/util/quorum";
import { actions } from "../lib/preview/actions";
import type { Event } from "../lib/preview/events";
import type { Slot } from "../lib/preview/slots";

/**
 * The size of etcd during one planned action. Each array has the initial value, then the value after each change. For
 * example, the voters are `[3, 4, 5]` if two members join.
 */
export interface Voters {
  /** The number of voting members. */
  voters: number[];
  /** The number of members that form a quorum. */
  quorum: number[];
  /** How many more member failures etcd tolerates. A restarting member counts as failed. Never negative. */
  mayFail: number[];
}

/**
 * Returns the machines that run etcd: the dedicated etcd machines if there are any, otherwise the control-plane nodes.
 */
export function selectEtcdSlots(slots: Slot[]): Slot[] {
  const role = slots.some((slot) => slot.role === "EtcdCluster") ? "EtcdCluster" : "ControlPlane";
  return slots.filter((slot) => slot.role === role);
}

/** Returns how many etcd members a planned action stops at the same time. */
export function stoppedBy({ action, machines }: Event, members: Slot[]): number {
  if (actions[action].member !== "restarts") return 0;
  return Number(members.some(({ machine }) => machines.includes(machine)));
}

/** Predicts the number of etcd members, the quorum and the tolerated failures during each planned action. */
export function votersAt(events: Event[], slots: Slot[]): Voters[] {
  const members = selectEtcdSlots(slots);
  const leaving = new Set(
    events.flatMap(({ action, machines }) => (actions[action].member === "leaves" ? machines : [])),
  );
  // Find the etcd members at the start of the update. An earlier, failed update may already have removed a member that
  // is still in the Pulumi state. Therefore, count a machine that is deleted or replaced only if this update removes
  // its member.
  const current = new Set(
    members
      .filter(({ machine, before, after, joins }) => before && (leaving.has(machine) || (after && !joins)))
      .map(({ machine }) => machine),
  );
  return events.map((event) => {
    const { action, machines } = event;
    const { member, begins } = actions[action];
    const own = machines.filter((machine) => members.some((slot) => slot.machine === machine));
    const counts = [current.size];
    if (begins !== undefined && begins === members[0]?.role) {
      current.clear();
      // A new etcd cluster starts with one member. Its name is unknown until the first join is processed, so count a
      // placeholder until then.
      current.add(firstMember);
      counts.push(current.size);
    }
    for (const machine of member === "joins" || member === "leaves" ? own : []) {
      current.delete(firstMember);
      if (member === "joins") current.add(machine);
      else current.delete(machine);
      counts.push(current.size);
    }
    const { voters, quorum, mayFail } = describeVoters(counts);
    const stopped = stoppedBy(event, members);
    if (stopped > 0) mayFail.push(Math.max(0, mayFail[0] - stopped), mayFail[0]);
    return { voters, quorum, mayFail };
  });
}

const firstMember = "the first";

/** `counts` are the numbers of voters, in order. Repetitions are dropped. */
export function describeVoters(counts: number[]): Voters {
  const voters = counts.filter((count, i) => count !== counts[i - 1]);
  return { voters, quorum: voters.map(quorumOf), mayFail: voters.map((count) => Math.max(0, count - quorumOf(count))) };
}
