import { quorumOf } from "../../components/util/quorum";
import type { Drawn, DrawnCluster, Mark } from "./drawn";
import { marks } from "./marks";

/** A box, and what it says. */
export interface Box {
  name: string;
  /** Below its name. */
  note?: string;
  mark?: Mark;
  /** What its mark means, in a word. */
  badge?: string;
}

/** Boxes beside each other. */
export interface Row {
  boxes: Box[];
  /** What they are, and below that more of it. */
  label: string[];
  /** Whether they are members of etcd, which talk to each other. */
  peers?: boolean;
}

/** What a picture says of a cluster, from top to bottom. */
export interface Page {
  title: string;
  rows: Row[];
}

/** More pools than that are one box together. */
const mostPools = 5;

/** A cluster in rows: who stands above talks to who stands below. */
export function pageOf(cluster: DrawnCluster): Page {
  const { name, version, front, controlPlanes, etcd, voters, pools } = cluster;
  const domains = new Set(controlPlanes.map((machine) => machine.name.replace(/^[^.]+/, "")));
  const [domain] = domains.size === 1 ? domains : [""];
  const boxes = (machines: Drawn[]) =>
    machines.map((machine) => boxOf({ ...machine, name: withoutEnd(machine.name, domain) }));
  const shown = pools.length > mostPools ? pools.slice(0, mostPools - 1) : pools;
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
        label: ["control planes", ...(external ? [] : ["with etcd", ...counts])],
        peers: !external,
      },
      ...(external ? [{ boxes: boxes(etcd), label: ["etcd", ...counts], peers: true }] : []),
    ],
  };
}

const withoutEnd = (text: string, end: string) => (text.endsWith(end) ? text.slice(0, text.length - end.length) : text);

function boxOf({ name, zone, mark }: Drawn): Box {
  return {
    name,
    // Those of clouds say by themselves what they are.
    ...(zone === undefined ? {} : { note: zone.length < 8 ? `zone ${zone}` : zone }),
    ...(mark === undefined ? {} : { mark, badge: `${marks[mark].sign} ${marks[mark].word}` }),
  };
}

/** A pool is one box, however many machines it has. */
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

/** What etcd's voters come to; where it is made or goes, what it is while it is there. */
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
