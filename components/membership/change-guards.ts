import { isSameKind } from "../machine-spec/machine";
import { plainHost, socketHost } from "../util/addresses";
import { docs } from "../util/manual";
import { hidden, type Problem } from "../util/problems";
import { quorumOf } from "../util/quorum";
import { joinNames } from "../util/text";
import { versionStep } from "../util/versions";
import { type Member, type Members, parseLostBastion } from "./members";

/** Problems block the update. Notes are logged as warnings. */
export interface GuardResult {
  problems: Problem[];
  notes: string[];
}

const lostBastionNote =
  "giveUp lists a bastion, so its unreachable machines are removed without a drain or a quorum check; delete the " +
  "entry after this update";

/**
 * Compares the configured control-plane nodes and etcd members with those of the previous update. Rejects an update
 * that does not keep a majority of them, or that replaces more than one. The scripts on the machines also check etcd
 * quorum, but this check fails before anything is changed.
 *
 * In the `giveUp` option, the user lists permanently lost machines, to which these limits do not apply. Each entry has
 * a name and an address, so an old entry does not match a later machine that only reuses the name.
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
        [paths.controlPlanes, "control-plane nodes", present.controlPlanes, listed.controlPlanes],
        [paths.etcd, "etcd members", present.etcd, listed.etcd],
      ] as const)
    : [];
  const all = [present, listed].flatMap((each) => [...(each?.controlPlanes ?? []), ...(each?.etcd ?? [])]);
  const shown = (entry: string) => (all.some(({ secretAddress }) => secretAddress) ? withoutAddress(entry) : entry);
  const results = lists.map(([path, what, before, after]) => checkList({ path, what, before, after, giveUp, shown }));
  const leaving = results.flatMap((each) => each.leaving);
  return {
    problems: results.flatMap(({ problem }) => problem ?? []),
    notes: [
      ...results.flatMap(({ note }) => note ?? []),
      ...giveUp
        .filter((entry) => !leaving.includes(entry))
        .map((entry) =>
          parseLostBastion(entry)
            ? lostBastionNote
            : `giveUp: "${shown(entry)}" has no effect because no such machine is being removed or replaced; ` +
              "delete the entry",
        ),
    ],
  };
}

/**
 * Compares the configured Kubernetes version with the version of the previous update. A downgrade is only a warning
 * here, because it is valid as long as no control-plane node runs the newer version. Only the nodes can check that.
 */
export function checkVersion(present: string, wanted: string, path: string): GuardResult {
  const step = versionStep(present, wanted);
  const next = present.replace(/^1\.(\d+)\..*/, (_, minor) => `1.${Number(minor) + 1}.x`);
  const leap =
    `"${wanted}" skips a minor version: the cluster runs ${present}; allowed: a patch release of the same minor ` +
    `version, or ${next}`;
  const back =
    `${path}: ${wanted} is older than ${present}, the version of the previous update; the downgrade fails if a ` +
    "control-plane node already runs the newer version";
  return {
    problems: step === "leap" ? [{ path, message: leap }] : [],
    notes: step === "back" ? [back] : [],
  };
}

/** An endpoint as `host:port`. */
interface Endpoint {
  address: string;
  /** Whether messages must hide the address. */
  secret?: boolean;
}

/** Refuses a different endpoint, because the endpoint is in every kubeconfig. */
export function checkEndpoint(present: Endpoint, wanted: Endpoint, path: string): GuardResult {
  const normal = ({ address }: Endpoint) =>
    `${plainHost(socketHost(address.toLowerCase()) ?? address)} ${address.split(":").pop()}`;
  if (normal(present) === normal(wanted)) return { problems: [], notes: [] };
  const [before, after] = [present, wanted].map(({ address }) => (present.secret || wanted.secret ? hidden : address));
  const message =
    `the API endpoint would change from ${before} to "${after}", but it cannot change after the cluster is created; ` +
    "restore the previous address or DNS name. A different machine can take over that address, but endpointName " +
    "cannot be added or changed";
  return { problems: [{ path, message }], notes: [] };
}

/**
 * Refuses to move the load balancers onto or off the control-plane nodes. The old and the new load balancers would not
 * be VRRP peers, so both would claim the virtual IP.
 */
export function checkColocation(present: boolean, wanted: boolean, path: string): GuardResult {
  const message =
    `this update would move the load balancers ${wanted ? "onto" : "off"} the control-plane nodes, which is not ` +
    "supported after the cluster is created; restore the previous loadBalancers and controlPlaneEndpoint settings";
  return { problems: present === wanted ? [] : [{ path, message }], notes: [] };
}

/**
 * Warns if an update both adds machines and changes the Kubernetes version. New nodes join with the version that the
 * cluster runs, which is the old version until the first control-plane node is upgraded. An offline bundle contains
 * only the new version, so such a join would fail.
 */
export function checkNewNodes(present: Member[], listed: Member[], version: string, path: string): GuardResult {
  const newcomers = listed.filter(
    (member) => !present.some((old) => old.name === member.name && !differs(old, member)),
  );
  if (newcomers.length === 0) return { problems: [], notes: [] };
  const note =
    `${path}: ${joinNames(newcomers)} can join only with the kubernetesVersion that the cluster runs (${version}, ` +
    "unless an upgrade has started); run 'pulumi up' twice: first add the machines, then change the version";
  return { problems: [], notes: [note] };
}

interface List {
  path: string;
  what: string;
  before: readonly Member[];
  after: readonly Member[];
  giveUp: string[];
  /** Formats the "NAME ADDRESS" of a permanently lost machine for a message. Hides the address if it is secret. */
  shown(entry: string): string;
}

/** Whether a control-plane node or etcd member moves to a different machine, although it keeps its name. */
function differs(before: Member, after: Member): boolean {
  const changed = (field: "instance" | "address" | "kind") =>
    before[field] !== undefined && after[field] !== undefined && before[field] !== after[field];
  // A machine keeps its instance ID when only its public address changes.
  return (
    (changed("kind") && !isSameKind(before.kind, after.kind)) ||
    changed(before.instance === undefined ? "address" : "instance")
  );
}

function checkList({ path, what, before, after, giveUp, shown }: List) {
  const gone = before.filter(({ name }) => !after.some((member) => member.name === name));
  const replaced = before.filter((old) => after.some((member) => member.name === old.name && differs(old, member)));
  const stay = before.filter((member) => !gone.includes(member) && !replaced.includes(member));
  const leaving = [...gone, ...replaced].map(formatMember);
  const needed = quorumOf(before.length);
  const violation = violatedRule({ stay, replaced, needed, what, of: before.length });
  if (before.length === 0 || after.length === 0 || violation === undefined) return { leaving };
  const missing = leaving.filter((line) => !giveUp.includes(line));
  if (missing.length === 0)
    return { leaving, note: `giveUp overrides this check: ${violation}; each removal still checks etcd quorum` };
  const message =
    `${violation}; before: ${joinNames(before)}; after: ${joinNames(after)}; change one machine per 'pulumi up'; if the ` +
    "machines are permanently lost but etcd still works, or if only their host keys changed, add to giveUp: " +
    missing.map(shown).map(quoted).join(", ");
  return { leaving, problem: { path, message } };
}

interface ListChange {
  stay: Member[];
  replaced: Member[];
  needed: number;
  what: string;
  of: number;
}

/** Returns an error text if an update keeps no majority of the current machines, or replaces more than one. */
function violatedRule({ stay, replaced, needed, what, of }: ListChange): string | undefined {
  if (stay.length < needed)
    return (
      `this update keeps ${stay.length} of the ${of} current ${what} with the same name, address and host key ` +
      `(${joinNames(stay) || "none"}); allowed: at least ${needed}, a majority`
    );
  if (replaced.length > 1)
    return (
      `this update replaces ${replaced.length} of the ${of} current ${what} (${joinNames(replaced)}); ` +
      "allowed: 1 per update"
    );
  return undefined;
}

/** Returns "NAME ADDRESS", the text that users add to the `giveUp` option to declare a machine permanently lost. */
export function formatMember({ name, address }: Member): string {
  return address === undefined ? name : `${name} ${address}`;
}

const withoutAddress = (entry: string) => `${entry.split(" ")[0]} ${hidden}`;
const quoted = (text: string) => `"${text}"`;

/** Without the CA key, a new etcd member would get no certificate, and its predecessor would already be removed. */
export function checkKeylessEtcd(present: Member[], listed: Member[], path: string): GuardResult {
  const isNew = ({ name, instance }: Member): boolean =>
    !present.some((each) => each.name === name && (instance === undefined || each.instance === instance));
  const problems = listed.filter(isNew).map(({ name }) => ({
    path,
    message: `${name} cannot be added or replaced, because the key of the etcd CA is lost; see ${docs}/recovery.md`,
  }));
  return { problems, notes: [] };
}
