import { plainHost, socketHost } from "../util/addresses";
import { hidden, type Problem } from "../util/problems";
import { quorumOf } from "../util/quorum";
import { versionStep } from "../util/versions";
import type { Member, Members } from "./members";

/** What is wrong with lists, by who is in the cluster already, and what is to be said of `giveUp`. */
export interface GuardResult {
  problems: Problem[];
  notes: string[];
}

/**
 * Judges lists by who is in the cluster. The machines count for themselves before one goes; what a plan can tell is
 * told before anything is touched: to lose a majority of those that are there, or two places at once to other machines.
 * `giveUp` lifts that for machines that are lost. It names each with its address, so that it is spent once they are
 * gone. Pure.
 */
export function checkMembers(
  present: Members | undefined,
  listed: Members,
  giveUp: string[] = [],
  paths: Record<"controlPlanes" | "etcd", string>,
): GuardResult {
  const same = present?.generation === listed.generation;
  const lists = same
    ? ([
        [paths.controlPlanes, "control planes", present.controlPlanes, listed.controlPlanes],
        [paths.etcd, "machines of etcd", present.etcd, listed.etcd],
      ] as const)
    : [];
  const all = [present, listed].flatMap((each) => [...(each?.controlPlanes ?? []), ...(each?.etcd ?? [])]);
  const shown = (entry: string) => (all.some(({ secretAddress }) => secretAddress) ? withoutAddress(entry) : entry);
  const judged = lists.map(([path, what, before, after]) => checkList({ path, what, before, after, giveUp, shown }));
  const leaving = judged.flatMap((each) => each.leaving);
  return {
    problems: judged.flatMap(({ problem }) => problem ?? []),
    notes: [
      ...judged.flatMap(({ note }) => note ?? []),
      ...giveUp
        .filter((entry) => !leaving.includes(entry))
        .map((entry) => `giveUp: "${shown(entry)}" has no effect, for no such machine leaves; take it out`),
    ],
  };
}

/**
 * Judges a version of Kubernetes by that of the last run. Whether an older one may come back the machines know: it may
 * as long as none works with the newer one. Pure.
 */
export function checkVersion(present: string, wanted: string, path: string): GuardResult {
  const step = versionStep(present, wanted);
  const next = present.replace(/^1\.(\d+)\..*/, (_, minor) => `1.${Number(minor) + 1}.x`);
  const leap = `"${wanted}" leaves out a minor version: the cluster has ${present}; allowed: that minor's, and ${next}`;
  const back =
    `${path}: ${wanted} is older than ${present}, which the last run was for; control planes refuse that once one of ` +
    "them works with the newer one";
  return {
    problems: step === "leap" ? [{ path, message: leap }] : [],
    notes: step === "back" ? [back] : [],
  };
}

/** An endpoint as `host:port`. */
interface Endpoint {
  address: string;
  /** Whether messages must leave it out. */
  secret?: boolean;
}

/** Refuses a different endpoint, because the endpoint is in every kubeconfig. */
export function checkEndpoint(present: Endpoint, wanted: Endpoint, path: string): GuardResult {
  const normal = ({ address }: Endpoint) =>
    `${plainHost(socketHost(address.toLowerCase()) ?? address)} ${address.split(":").pop()}`;
  if (normal(present) === normal(wanted)) return { problems: [], notes: [] };
  const [before, after] = [present, wanted].map(({ address }) => (present.secret || wanted.secret ? hidden : address));
  const message =
    `clients reach the API at ${before}, and would at "${after}"; this never changes in a cluster's life: put the ` +
    "address or the name back, also for another machine in its place (endpointName is for the next cluster)";
  return { problems: [{ path, message }], notes: [] };
}

/**
 * Tells of machines that are to join a cluster which is to get another version: they join with the one that it has,
 * which is the former one until a control plane is through with the other, and no bundle has both. Pure.
 */
export function checkNewNodes(present: Member[], listed: Member[], version: string, path: string): GuardResult {
  const newcomers = listed.filter(
    (member) => !present.some((old) => old.name === member.name && !differs(old, member)),
  );
  if (newcomers.length === 0) return { problems: [], notes: [] };
  const note =
    `${path}: ${namesOf(newcomers)} cannot join with another kubernetesVersion than the ` +
    `cluster has (${version}, unless an upgrade has begun); go in two runs of 'pulumi up', first the machines`;
  return { problems: [], notes: [note] };
}

interface List {
  path: string;
  what: string;
  before: readonly Member[];
  after: readonly Member[];
  giveUp: string[];
  /** An entry of `giveUp` as a message may show it. */
  shown(entry: string): string;
}

/** Whether two members of the same name are different machines. */
function differs(before: Member, after: Member): boolean {
  const changed = (field: "instance" | "address" | "kind") =>
    before[field] !== undefined && after[field] !== undefined && before[field] !== after[field];
  // A machine keeps its instance ID when only its public address changes.
  return changed("kind") || changed(before.instance === undefined ? "address" : "instance");
}

function checkList({ path, what, before, after, giveUp, shown }: List) {
  const gone = before.filter(({ name }) => !after.some((member) => member.name === name));
  const replaced = before.filter((old) => after.some((member) => member.name === old.name && differs(old, member)));
  const stay = before.filter((member) => !gone.includes(member) && !replaced.includes(member));
  const leaving = [...gone, ...replaced].map(lineOf);
  const needed = quorumOf(before.length);
  const wrong = wrongWith({ stay, replaced, needed, what, of: before.length });
  if (before.length === 0 || after.length === 0 || wrong === undefined) return { leaving };
  const missing = leaving.filter((line) => !giveUp.includes(line));
  if (missing.length === 0)
    return { leaving, note: `giveUp: ${wrong}, as configured; etcd's quorum is counted on the machines all the same` };
  const message =
    `${wrong}; before: ${namesOf(before)}; after: ${namesOf(after)}; go in several runs of 'pulumi up', one machine ` +
    "after the other; where they are lost for good, and etcd is not, or where they live and have new host keys " +
    `alone: giveUp with ${missing.map(shown).map(quoted).join(", ")}`;
  return { leaving, problem: { path, message } };
}

interface Counted {
  stay: Member[];
  replaced: Member[];
  needed: number;
  what: string;
  of: number;
}

/** What a list does that none may; nothing where it does neither. */
function wrongWith({ stay, replaced, needed, what, of }: Counted): string | undefined {
  if (stay.length < needed)
    return (
      `${stay.length} of the ${of} present ${what} stay${stay.length === 1 ? "s" : ""} by name, address and host key ` +
      `(${namesOf(stay) || "none"}); allowed: ${needed} at least, a majority`
    );
  if (replaced.length > 1)
    return `${replaced.length} of the ${of} present ${what} are replaced (${namesOf(replaced)}); allowed: 1 in a run`;
  return undefined;
}

/** A machine as `giveUp` names it. */
function lineOf({ name, address }: Member): string {
  return address === undefined ? name : `${name} ${address}`;
}

const withoutAddress = (entry: string) => `${entry.split(" ")[0]} ${hidden}`;
const namesOf = (members: readonly Member[]) => members.map(({ name }) => name).join(", ");
const quoted = (text: string) => `"${text}"`;
