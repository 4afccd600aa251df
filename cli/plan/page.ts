import { isNextMinor } from "../../components/kubeadm/versions/supported";
import { actions } from "../lib/preview/actions";
import type { ClusterPlan, Plan } from "./build-plan";
import type { Voters } from "./voters";

/**
 * A heading, paragraph or table in the output of `kubeadm-ha plan`, before it is formatted as Markdown or plain text.
 * Names are in backticks.
 */
export type Block = { heading: string } | { bold: string } | { text: string } | { rows: string[][] };

/**
 * Builds the headings, paragraphs and tables that `kubeadm-ha plan` prints. Anything that the update destroys
 * permanently comes before the details, so that the reader cannot miss it.
 */
export function buildPage({ clusters, others, leftOut, failed, ordered }: Plan): Block[] {
  const lost = clusters.flatMap((cluster) => cluster.lost.map(({ what, name }) => `${what} ${code(name)}`));
  const changes = clusters.length > 0 || Object.keys(others).length > 0;
  return [
    ...(failed ? [{ bold: "The preview failed, so this plan is incomplete. `pulumi preview` shows why." }] : []),
    ...(lost.length > 0 ? [{ bold: `Permanently destroyed: ${[...new Set(lost)].sort().join(", ")}.` }] : []),
    ...(changes || failed ? [] : [{ text: "Nothing changes." }]),
    ...clusters.flatMap((cluster) => clusterBlocks(cluster, failed)),
    ...otherBlocks(others),
    ...(!ordered && clusters.some(({ events }) => events.length > 1) ? [{ text: unordered }] : []),
    ...(leftOut > 0
      ? [
          {
            text:
              `The preview omits ${leftOut} unchanged resources, so the plan cannot count the etcd members. ` +
              "Use `pulumi preview --json --show-sames` to include them.",
          },
        ]
      : []),
  ];
}

const unordered =
  "The order of the rows is unknown, because an event log has no dependencies. The table shows the usual order. " +
  "`pulumi preview --json --show-sames` includes the dependencies.";

const kinds: Record<string, string> = {
  KubeadmCluster: "Cluster",
  ExternalEtcd: "etcd",
  LoadBalancers: "Load balancers",
  KubeadmHosts: "Machines",
  VirtualMachines: "VMs",
  Pki: "Certificates",
};

function clusterBlocks(cluster: ClusterPlan, failed: boolean): Block[] {
  const { name, kind, refused, version, configured, drained, events, unknown, replacedDependencies = [] } = cluster;
  const lines = [
    ...(version ? [`Kubernetes: ${version.before} → ${version.after}.`] : []),
    ...(version && isNextMinor(version.after)
      ? [`kubeadm-ha has not been tested with Kubernetes ${version.after}.`]
      : []),
    ...(configured.length > 0 ? [`Changed settings: ${configured.map(code).join(", ")}.`] : []),
    ...apiLine(cluster),
    ...(drained.length > 0 ? [`Nodes to drain: ${machinesText(drained)}.`] : []),
  ];
  return [
    { heading: `${kinds[kind] ?? kind} ${code(name)}` },
    ...refused.map((each) => ({ bold: `The update will fail: ${each}.` })),
    ...(unknown.length > 0
      ? [{ bold: `This kubeadm-ha version cannot predict the effect of changing ${unknown.map(code).join(", ")}.` }]
      : []),
    ...events.flatMap(uncertainty),
    ...replacedDependencies.map(({ resource, machines }) => ({
      bold: `${code(resource)} is replaced, and is a dependency of ${machinesText(machines) || "all machines"}. If it is a VM, its data is lost.`,
    })),
    ...(lines.length > 0 ? [{ text: lines.join("\n") }] : []),
    ...(events.length > 0 ? [{ rows: buildRows(events) }] : []),
    ...(events.length === 0 && unknown.length === 0 && replacedDependencies.length === 0 && !failed
      ? [{ text: "Nothing runs on any machine. Only the Pulumi state is updated." }]
      : []),
    ...replacementBlocks(cluster),
  ];
}

function replacementBlocks({ replacements = [] }: ClusterPlan): Block[] {
  if (replacements.length === 0) return [];
  const rows = replacements.map(({ machines, interruptsApi, etcd }, i) => [
    `${i + 1}`,
    `${machinesText(machines)}${interruptsApi ? ", only if you name it, because it interrupts the API" : ""}`,
    ...(etcd ? formatVoters(etcd) : []),
  ]);
  return [
    { bold: "Afterwards, `kubeadm-ha replace --yes` replaces these machines and their disks, in this order:" },
    { rows: [["", "machines", ...(replacements[0].etcd ? voterColumns : [])], ...rows] },
  ];
}

const voterColumns = ["etcd voters", "quorum", "failures tolerated"];

function uncertainty({ action, machines }: ClusterPlan["events"][number]): Block[] {
  const reason = "is secret or is only known during the run";
  if (action === "unknown-generation")
    return [{ bold: `The preview does not show whether the cluster is replaced, because its generation ${reason}.` }];
  if (action === "unknown-machine")
    return [
      {
        bold:
          `The preview does not show whether these machines are replaced: ${machinesText(machines)}. ` +
          `Their identity ${reason}.`,
      },
    ];
  return [];
}

function apiLine({ api }: ClusterPlan): string[] {
  if (api === undefined) return [];
  const states = {
    stays: `The API stays up.${api.clients.length > 0 ? "" : " Clients are not affected."}`,
    comes: "The cluster and its API are created.",
    goes: "The cluster and its API are destroyed.",
    interrupted: "The API is temporarily unavailable.",
    unknown: "The preview does not show whether the API stays up.",
  };
  return [[states[api.state], ...api.clients].join(" ")];
}

function buildRows(events: ClusterPlan["events"]): string[][] {
  const counted = events.some(({ etcd }) => etcd !== undefined);
  return [
    ["", "action", "machines", ...(counted ? voterColumns : [])],
    ...events.map(({ action, machines, files, addons, etcd }, i) => [
      `${i + 1}`,
      `${actions[action].says}${namesText(": ", addons)}${namesText(". Changed files: ", withoutHashes(files))}`,
      machinesText(machines),
      ...(etcd ? formatVoters(etcd) : []),
    ]),
  ];
}

/** A file whose name has a hash of its content appears twice, under its old name and under its new name. */
function withoutHashes(files: string[]): string[] {
  return [...new Set(files.map((file) => file.replace(/-[0-9a-f]{12}(?=\.\w+$)/, "")))];
}

function namesText(prefix: string, names: string[] = []): string {
  return names.length > 0 ? `${prefix}${names.map(code).join(", ")}` : "";
}

/** Formats machine names, and shortens a list of more than 20 names. The JSON output has all names. */
function machinesText(names: string[]): string {
  const shown = names.length > 20 ? names.slice(0, 18) : names;
  const more = names.length - shown.length;
  return `${shown.map(code).join(", ")}${more > 0 ? ` and ${more} more` : ""}`;
}

/** Returns the table cells for etcd voters, quorum and tolerated failures. They are empty until etcd exists. */
function formatVoters({ voters, quorum, mayFail }: Voters): string[] {
  if (Math.max(...voters) === 0) return ["", "", ""];
  return [voters, quorum, mayFail].map((counts) => (new Set(counts).size === 1 ? `${counts[0]}` : counts.join(" → ")));
}

/** Summarizes the resources outside kubeadm-ha. Lists deleted and replaced resources by name, and counts the rest. */
function otherBlocks(others: Plan["others"]): Block[] {
  const { delete: deleted = [], replace: replaced = [], ...rest } = others;
  const parts = [
    ...Object.entries({ delete: deleted, replace: replaced }).map(([op, names]) => [op, names.map(code).join(", ")]),
    ...Object.entries(rest).map(([op, names]) => [op, `${names.length}`]),
  ].filter(([, what]) => what !== "");
  return parts.length > 0 ? [{ text: `Other resources: ${parts.map((part) => part.join(" ")).join("; ")}.` }] : [];
}

/** Formats a user-supplied name as inline code, so that it cannot inject Markdown. */
const code = (name: string) => `\`${name.replaceAll(/[`\s]+/g, " ")}\``;
