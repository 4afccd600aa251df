import { docs } from "../../../components/util/manual";
import { quorumOf } from "../../../components/util/quorum";
import { hasMember } from "../roles";
import { reportingMember } from "./etcd";
import { type Facts, isReachable, type MachineFacts } from "./facts";
import type { Found, Note } from "./finding";

/** A member counts as slow if a request takes more seconds than this. */
const slowSeconds = 2;
const checkLoad = "check the disk latency and the CPU load of the machine";

/** Notes the members that are healthy, but slow. */
export function slowMembers({ machines }: Facts): Note[] {
  return Object.entries(machines).flatMap(([on, machine]): Note[] => {
    const { etcd, etcdSeconds = 0 } = isReachable(machine) ? machine : {};
    const found = `the etcd member is healthy, but took ${etcdSeconds.toFixed(1)} s to respond`;
    return etcd?.healthy && etcdSeconds > slowSeconds ? [{ on, kind: "etcd-slow", found, fix: checkLoad }] : [];
  });
}

/** After a start, a member accepts connections, but answers no request until it has a quorum. */
const isWaiting = ({ etcd, etcdSeconds = 0 }: MachineFacts): boolean => etcd === undefined && etcdSeconds > slowSeconds;

/** Counts the members if the API is down, and too few of them run for a quorum. A silent member is then not at fault. */
export function findMinority(facts: Facts): { running: number; all: number } | undefined {
  const members = facts.listed.filter((each) => hasMember(facts, each)).map(({ name }) => facts.machines[name]);
  const running = members.filter((each) => isReachable(each) && (each.etcd !== undefined || isWaiting(each))).length;
  const isMinority = facts.api.failure !== undefined && running > 0 && running < quorumOf(members.length);
  return isMinority && !reportingMember(facts)?.healthy ? { running, all: members.length } : undefined;
}

export function memberFindings(facts: Facts, machine: MachineFacts): Found[] {
  const { etcd } = machine;
  const reference = reportingMember(facts);
  if (etcd?.overloaded)
    return [
      ["etcd-member-slow", "the etcd member is slow: it has a leader, but its health check timed out", checkLoad],
    ];
  if (isWaiting(machine) && findMinority(facts)) return [];
  if (isWaiting(machine))
    return [["etcd-member-down", "the etcd member does not respond; it runs, but is overloaded or frozen", checkLoad]];
  if (etcd === undefined)
    return [
      [
        "etcd-member-down",
        "the etcd member does not respond",
        "check the etcd log on the machine; etcd needs a fast disk with free space",
      ],
    ];
  if (!reference?.members.some(({ id }) => id === etcd.id))
    return [
      [
        "etcd-member-foreign",
        "the etcd member does not belong to the same etcd cluster as the other members",
        `replace the machine; see ${docs}/nodes.md`,
      ],
    ];
  // If no member is healthy, the lost quorum is reported once for etcd, not for each member.
  if (!etcd.healthy && etcd.leader === "0" && reference.healthy)
    return [
      [
        "etcd-member-unhealthy",
        "the etcd member is disconnected from the other members",
        "check that the etcd members can reach each other on port 2380",
      ],
    ];
  if (!etcd.healthy && etcd.leader !== "0")
    return [["etcd-member-unhealthy", "the etcd member is not healthy", "check the etcd log on the machine"]];
  return [];
}
