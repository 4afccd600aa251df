import { quorumOf } from "../../components/util/quorum";
import type { EtcdFacts, Facts } from "./facts";

/** etcd as a whole. */
export interface EtcdReport {
  /** Members with a vote. */
  voters: number;
  /** Those of them that take part in a quorum. */
  healthy: number;
  /** How many it takes. */
  quorum: number;
  /** How many more may fail while it goes on. */
  mayFail: number;
  /** The name of the member that leads; left out where there is none. */
  leader?: string;
  /** The largest database of a member, and the size at which etcd takes no more writes. */
  bytes: number;
  quotaBytes?: number;
  /** Members that are in no list. */
  unlisted: { name: string; id: string; peer: string }[];
  /** Members that have no vote yet. */
  learners: string[];
  /** What members complain of: alarms, and a leader that is not there. */
  errors: string[];
}

/** The member by which the others are known: one that was removed, or cut off, has a list of its own. Pure. */
export function reportingMember(facts: Pick<Facts, "machines">): EtcdFacts | undefined {
  const found = answering(facts);
  return found.find(({ healthy }) => healthy) ?? found[0];
}

function answering({ machines }: Pick<Facts, "machines">): EtcdFacts[] {
  return Object.values(machines).flatMap((machine) =>
    "unreachable" in machine || machine.etcd === undefined ? [] : [machine.etcd],
  );
}

/** What is known of etcd by those members that answer; undefined where none does. Pure. */
export function etcdReport({ machines, listed }: Facts): EtcdReport | undefined {
  const found = answering({ machines });
  const teller = reportingMember({ machines });
  if (teller === undefined) return undefined;
  const { members, leader } = teller;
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

/** A member's id as etcdctl and etcd's log have it; its gateway for JSON tells it in decimal. */
function hex(id: string): string {
  return BigInt(id).toString(16);
}

function hostOf(url: string): string {
  return URL.canParse(url) ? new URL(url).hostname.replace(/^\[(.*)\]$/, "$1") : url;
}
