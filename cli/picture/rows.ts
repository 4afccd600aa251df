import { quorumOf } from "../../components/util/quorum";
import type { Drawn, DrawnCluster, Mark } from "./drawn";
import { marks } from "./marks";

export interface Box {
  name: string;
  /** A second line, below the name. */
  note?: string;
  mark?: Mark;
  /** A short label that names the change, such as `+ new`. */
  badge?: string;
}

export interface Row {
  boxes: Box[];
  /** The text to the left of the row, one string per line: a heading, then details. */
  label: string[];
  /** Whether the boxes are etcd members. A line connects them to each other. */
  peers?: boolean;
}

/** The content of a picture, with its rows from top to bottom. */
export interface Page {
  title: string;
  rows: Row[];
}

/** The maximum number of boxes for worker pools. If there are more pools, the last box combines the remaining pools. */
const maxPools = 5;

/** Arranges a cluster in rows. The machines in each row are clients of the row below. */
export function arrangeRows(cluster: DrawnCluster): Page {
  const { name, version, front, controlPlanes, etcd, voters, pools } = cluster;
  const domains = new Set(controlPlanes.map((machine) => machine.name.replace(/^[^.]+/, "")));
  const [domain] = domains.size === 1 ? domains : [""];
  const boxes = (machines: Drawn[]) =>
    machines.map((machine) => boxOf({ ...machine, name: withoutSuffix(machine.name, domain) }));
  const shown = pools.length > maxPools ? pools.slice(0, maxPools - 1) : pools;
  const others = pools.slice(shown.length);
  const together = { name: `${others.length} more pools`, machines: others.flatMap(({ machines }) => machines) };
  const counts = votersText(voters);
  const external = etcd.length > 0;
  return {
    title: [name, ...(version ? [`Kubernetes ${version}`] : []), ...(domain ? [domain.slice(1)] : [])].join(" · "),
    rows: [
      {
        boxes: [{ name: "kubectl, CI" }, ...[...shown, ...(others.length > 0 ? [together] : [])].map(poolBox)],
        label: [pools.length > 0 ? "clients, workers" : "clients"],
      },
      { boxes: boxes(front.members), label: [front.what, ...(front.address ? [front.address] : [])] },
      {
        boxes: boxes(controlPlanes),
        label: ["control plane", ...(external ? [] : ["with etcd", ...counts])],
        peers: !external,
      },
      ...(external ? [{ boxes: boxes(etcd), label: ["etcd", ...counts], peers: true }] : []),
    ],
  };
}

const withoutSuffix = (text: string, end: string) =>
  text.endsWith(end) ? text.slice(0, text.length - end.length) : text;

function boxOf({ name, zone, mark }: Drawn): Box {
  return {
    name,
    // Add the word "zone" only to a short zone name. A long name, such as `eu-west-1a`, is clear without it.
    ...(zone === undefined ? {} : { note: zone.length < 8 ? `zone ${zone}` : zone }),
    ...(mark === undefined ? {} : { mark, badge: `${marks[mark].sign} ${marks[mark].word}` }),
  };
}

/** Each worker pool is drawn as one box, regardless of its number of machines. */
function poolBox({ name, machines }: DrawnCluster["pools"][number]): Box {
  const counted = (Object.keys(marks) as Mark[]).flatMap((mark) => {
    const count = machines.filter((machine) => machine.mark === mark).length;
    return count > 0 ? [{ mark, text: `${marks[mark].sign}${count}` }] : [];
  });
  const before = machines.filter(({ mark }) => mark !== "new").length;
  const after = machines.filter(({ mark }) => mark !== "gone").length;
  const note = `${fromTo(before, after)} worker${after === 1 ? "" : "s"}`;
  if (counted.length === 0) return { name, note };
  const mark = counted.length === 1 ? counted[0].mark : "changed";
  return { name, note, mark, badge: counted.map(({ text }) => text).join(" ") };
}

/**
 * Returns the label text for etcd: the number of voters, the quorum and the tolerated failures. If the update creates
 * or destroys etcd, the text shows `3` instead of `0 → 3` or `3 → 0`.
 */
function votersText([before, after]: [number, number]): string[] {
  const counts = (count: (voters: number) => number) =>
    before > 0 && after > 0 ? fromTo(count(before), count(after)) : `${count(before || after)}`;
  return [
    `${counts((voters) => voters)} voters`,
    `quorum ${counts(quorumOf)}`,
    `${counts((voters) => voters - quorumOf(voters))} may fail`,
  ];
}

const fromTo = (before: number, after: number) => (before === after ? `${after}` : `${before} → ${after}`);
