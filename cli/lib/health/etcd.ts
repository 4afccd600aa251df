import { quorumOf } from "../../../components/util/quorum";
import type { EtcdFacts, Facts } from "./facts";

/** The state of the etcd cluster. */
export interface EtcdReport {
  /** The number of voting members. */
  voters: number;
  /** The number of voting members that respond and are part of a quorum. */
  healthy: number;
  /** The number of members that a quorum requires. */
  quorum: number;
  /** How many more members can fail before etcd loses quorum. */
  mayFail: number;
  /** The name of the leader. Omitted if there is no leader. */
  leader?: string;
  /** The size of the largest member database. */
  bytes: number;
  /** The database size at which etcd starts to reject writes. */
  quotaBytes?: number;
  /** The etcd members whose peer address does not belong to any machine that the cluster should have. */
  unlisted: { name: string; id: string; peer: string }[];
  /** The names of the members that cannot vote yet. */
  learners: string[];
  /** The errors that members report, such as alarms or a missing leader. */
  errors: string[];
}

/**
 * Selects the etcd member from which to take the member list. A healthy member is preferred, because a removed or
 * disconnected member has an outdated list.
 */
export function reportingMember(facts: Pick<Facts, "machines">): EtcdFacts | undefined {
  const found = answering(facts);
  return found.find(({ healthy }) => healthy) ?? found[0];
}

function answering({ machines }: Pick<Facts, "machines">): EtcdFacts[] {
  return Object.values(machines).flatMap((machine) =>
    "unreachable" in machine || machine.etcd === undefined ? [] : [machine.etcd],
  );
}

/** Summarizes etcd from the members that respond. Returns undefined if no member responds. */
export function etcdReport({ machines, listed }: Facts): EtcdReport | undefined {
  const found = answering({ machines });
  const reference = reportingMember({ machines });
  if (reference === undefined) return undefined;
  const { members, leader } = reference;
  const voters = members.filter(({ learner }) => !learner);
  const healthy = found.filter((each) => each.healthy && voters.some(({ id }) => id === each.id)).length;
  const quorum = quorumOf(voters.length);
  const nameOf = ({ id, name }: EtcdFacts["members"][number]) => name || hex(id);
  const addresses = listed.map(({ address }) => address);
  const leading = members.find(({ id }) => id === leader);
  return {
    voters: voters.length,
    healthy,
    quorum,
    mayFail: Math.max(0, healthy - quorum),
    leader: leading && nameOf(leading),
    bytes: Math.max(...found.map(({ size }) => size)),
    quotaBytes: found[0].quota,
    unlisted: members
      .filter(({ peer }) => !addresses.includes(hostOf(peer)))
      .map((member) => ({ name: nameOf(member), id: hex(member.id), peer: member.peer })),
    learners: members.filter(({ learner }) => learner).map(nameOf),
    errors: [...new Set(found.flatMap(({ errors }) => errors))],
  };
}

/** etcd's JSON gateway returns member IDs in decimal, but etcdctl and the etcd log use hexadecimal. */
function hex(id: string): string {
  return BigInt(id).toString(16);
}

function hostOf(url: string): string {
  return URL.canParse(url) ? new URL(url).hostname.replace(/^\[(.*)\]$/, "$1") : url;
}
