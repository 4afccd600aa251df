import { docs } from "../../../components/util/manual";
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

export function memberFindings(facts: Facts, { etcd, etcdSeconds = 0 }: MachineFacts): Found[] {
  const reference = reportingMember(facts);
  if (etcd?.overloaded)
    return [
      ["etcd-member-slow", "the etcd member is slow: it has a leader, but its health check timed out", checkLoad],
    ];
  if (etcd === undefined && etcdSeconds > slowSeconds)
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
