import { quorumOf } from "../../components/util/quorum";
import { actions } from "./actions";
import type { Event } from "./events";
import type { Slot } from "./slots";

/** etcd while something happens: at the beginning, and after each machine. */
export interface Voters {
  /** How many there are. */
  voters: number[];
  /** How many of them have to agree. */
  quorum: number[];
  /** How many more may fail; one that restarts counts as failed meanwhile. Never negative. */
  mayFail: number[];
}

/** The slots of etcd's members: on dedicated machines if there are any, otherwise on the control-plane nodes. */
export function membersOf(slots: Slot[]): Slot[] {
  const role = slots.some((slot) => slot.role === "EtcdCluster") ? "EtcdCluster" : "ControlPlane";
  return slots.filter((slot) => slot.role === role);
}

/** How many members of etcd an event stops at the same time. */
export function stoppedBy({ action, machines }: Event, members: Slot[]): number {
  if (actions[action].member !== "restarts") return 0;
  const count = members.filter(({ machine }) => machines.includes(machine)).length;
  // Nothing makes EC2 stop instances one at a time.
  return action === "machine-stops" ? count : Math.min(1, count);
}

/** The voters of etcd at each event: those before the run, and what each event makes of them. */
export function votersAt(events: Event[], slots: Slot[]): Voters[] {
  const members = membersOf(slots);
  const leaving = new Set(
    events.flatMap(({ action, machines }) => (actions[action].member === "leaves" ? machines : [])),
  );
  // Who is to go, or to join again, without a leave has left in a run that failed.
  const there = new Set(
    members
      .filter(({ machine, before, after, joins }) => before && (leaving.has(machine) || (after && !joins)))
      .map(({ machine }) => machine),
  );
  return events.map((event) => {
    const { action, machines } = event;
    const { member, begins } = actions[action];
    const own = machines.filter((machine) => members.some((slot) => slot.machine === machine));
    const counts = [there.size];
    if (begins !== undefined && begins === members[0]?.role) {
      there.clear();
      // Whoever it is joins by the same code as the others.
      there.add(first);
      counts.push(there.size);
    }
    for (const machine of member === "joins" || member === "leaves" ? own : []) {
      there.delete(first);
      if (member === "joins") there.add(machine);
      else there.delete(machine);
      counts.push(there.size);
    }
    const voters = counts.filter((count, i) => count !== counts[i - 1]);
    const quorum = voters.map(quorumOf);
    const mayFail = voters.map((count, i) => Math.max(0, count - quorum[i]));
    const stopped = stoppedBy(event, members);
    if (stopped > 0) mayFail.push(Math.max(0, mayFail[0] - stopped), mayFail[0]);
    return { voters, quorum, mayFail };
  });
}

const first = "the first";
