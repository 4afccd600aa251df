import { actions } from "./actions";
import type { ClusterPlan, Plan } from "./plan-of";
import type { Voters } from "./voters";

/** A part of a page, for whatever shows it: names are in backticks. */
export type Block = { heading: string } | { bold: string } | { text: string } | { rows: string[][] };

/** A plan as a page: what is destroyed for good comes first. */
export function pageOf({ clusters, others, leftOut, failed, ordered }: Plan): Block[] {
  const lost = clusters.flatMap((cluster) => cluster.lost.map(({ what, name }) => `${what} ${code(name)}`));
  const changes = clusters.length > 0 || Object.keys(others).length > 0;
  return [
    ...(failed ? [{ bold: "The preview failed: this is no whole plan. Its own output says why." }] : []),
    ...(lost.length > 0 ? [{ bold: `Destroyed for good: ${lost.sort().join(", ")}.` }] : []),
    ...(changes || failed ? [] : [{ text: "Nothing changes." }]),
    ...clusters.flatMap((cluster) => clusterBlocks(cluster, failed)),
    ...otherBlocks(others),
    ...(!ordered && clusters.some(({ events }) => events.length > 1) ? [{ text: unordered }] : []),
    ...(leftOut > 0
      ? [
          {
            text:
              `The preview leaves out ${leftOut} resources that do not change, and with them who the voters of etcd ` +
              "are: `pulumi preview --json --show-sames` has them.",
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
  Pki: "Certificates",
};

function clusterBlocks(cluster: ClusterPlan, failed: boolean): Block[] {
  const { name, kind, refused, version, configured, drained, events, unknown } = cluster;
  const lines = [
    ...(version ? [`Kubernetes: ${version.before} → ${version.after}.`] : []),
    ...(configured.length > 0 ? [`Configured otherwise: ${configured.map(code).join(", ")}.`] : []),
    ...apiLine(cluster),
    ...(drained.length > 0 ? [`Drained: ${machinesText(drained)}.`] : []),
  ];
  return [
    { heading: `${kinds[kind] ?? kind} ${code(name)}` },
    ...refused.map((each) => ({ bold: `The run will stop: ${each}.` })),
    ...(unknown.length > 0
      ? [{ bold: `This version of kubeadm-ha does not know what comes of ${unknown.map(code).join(", ")}.` }]
      : []),
    ...events.flatMap(uncertainty),
    ...(lines.length > 0 ? [{ text: lines.join("\n") }] : []),
    ...(events.length > 0 ? [{ rows: rowsOf(events) }] : []),
    ...(events.length === 0 && unknown.length === 0 && !failed
      ? [{ text: "Nothing is done on any machine: the stack only notes something for later." }]
      : []),
  ];
}

function uncertainty({ action, machines }: ClusterPlan["events"][number]): Block[] {
  const reason = "is secret or is only known during the run";
  if (action === "unknown-generation")
    return [{ bold: `Unknown whether the cluster is replaced: its generation ${reason}.` }];
  if (action === "unknown-machine")
    return [
      { bold: `Unknown whether these machines are replaced: ${machinesText(machines)}. Their identity ${reason}.` },
    ];
  return [];
}

function apiLine({ api }: ClusterPlan): string[] {
  if (api === undefined) return [];
  const states = {
    stays: `The API stays up.${api.clients.length > 0 ? "" : " Clients notice nothing."}`,
    comes: "The API comes to be.",
    goes: "The API goes.",
    interrupted: "The API is out of reach for a while.",
    unknown: "Whether the API stays up is unknown.",
  };
  return [[states[api.state], ...api.clients].join(" ")];
}

function rowsOf(events: ClusterPlan["events"]): string[][] {
  const counted = events.some(({ etcd }) => etcd !== undefined);
  return [
    ["", "what happens", "machines", ...(counted ? ["voters of etcd", "quorum", "may fail"] : [])],
    ...events.map(({ action, machines, files, etcd }, i) => [
      `${i + 1}`,
      `${actions[action].says}${files.length > 0 ? `: ${files.map(code).join(", ")}` : ""}`,
      machinesText(machines),
      ...(etcd ? countsOf(etcd) : []),
    ]),
  ];
}

/** Nobody reads a thousand names; whoever wants them has the plan as JSON. */
function machinesText(names: string[]): string {
  const shown = names.length > 20 ? names.slice(0, 18) : names;
  const more = names.length - shown.length;
  return `${shown.map(code).join(", ")}${more > 0 ? ` and ${more} more` : ""}`;
}

/** Nothing where there is no etcd yet. */
function countsOf({ voters, quorum, mayFail }: Voters): string[] {
  if (Math.max(...voters) === 0) return ["", "", ""];
  return [voters, quorum, mayFail].map((counts) => (new Set(counts).size === 1 ? `${counts[0]}` : counts.join(" → ")));
}

/** What is deleted or replaced by name, and of all else how much. */
function otherBlocks(others: Plan["others"]): Block[] {
  const { delete: deleted = [], replace: replaced = [], ...rest } = others;
  const parts = [
    ...Object.entries({ delete: deleted, replace: replaced }).map(([op, names]) => [op, names.map(code).join(", ")]),
    ...Object.entries(rest).map(([op, names]) => [op, `${names.length}`]),
  ].filter(([, what]) => what !== "");
  return parts.length > 0 ? [{ text: `Other resources: ${parts.map((part) => part.join(" ")).join("; ")}.` }] : [];
}

/** A name that somebody gave, so that nothing in it is markup. */
const code = (name: string) => `\`${name.replaceAll(/[`\s]+/g, " ")}\``;
