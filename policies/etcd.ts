import { quorumOf } from "../components/util/quorum";
import { ours, policy } from "./policy";

interface VotersConfig {
  minimum?: number;
}

function countProblems(what: string, names: string[], { minimum = 3 }: VotersConfig): string[] {
  if (names.length % 2 === 1 && names.length >= minimum) return [];
  return [`there are ${names.length} ${what} (${names.join(", ")}); expected: an odd number, ${minimum} or more`];
}

/** An even number of voters stands no more failures than one less. */
export const oddVoters = policy<VotersConfig>({
  name: "odd-voters",
  description: "etcd has an odd number of voters, so that each of them adds to what may fail.",
  configSchema: {
    properties: { minimum: { type: "integer", minimum: 3, default: 3, description: "How many there are at least." } },
  },
  judges: {
    [ours("Roster")]: ({ props }, config) =>
      props.voters === false ? [] : countProblems("control planes", props.controlPlanes, config),
    [ours("EtcdCluster")]: ({ props }, config) => countProblems("members of etcd", props.members, config),
  },
});

/** The zone of each machine, by its cluster: machines are registered before the lists that they are in. */
const zones = new Map<string, Map<string, string | undefined>>();

/** Stands for a zone that a preview does not know yet; the run itself judges it. */
const later = "";

/** What is not known when a preview judges it may not be read. */
function zoneOf(props: { zone?: string }): string | undefined {
  try {
    return props.zone;
  } catch {
    return later;
  }
}

function spreadProblems(what: string, names: string[], cluster = ""): string[] {
  const known = zones.get(cluster);
  if (names.some((name) => known?.get(name) === later)) return [];
  const without = names.filter((name) => !known?.get(name));
  if (without.length > 0) return [`no zone is known of ${without.join(", ")}; expected: \`zone\` of each machine`];
  const may = names.length - quorumOf(names.length);
  return [...new Set(names.map((name) => known?.get(name)))].flatMap((zone) => {
    const there = names.filter((name) => known?.get(name) === zone);
    if (there.length <= may) return [];
    return [
      `with zone ${zone} ${there.length} of ${names.length} ${what} are lost (${there.join(", ")}), and with them ` +
        `etcd's quorum; expected: ${may} at most in a zone`,
    ];
  });
}

/** Whoever has lost a quorum has lost the API, and restores. */
export const spreadZones = policy({
  name: "spread-zones",
  description: "The loss of any one zone leaves etcd its quorum.",
  judges: {
    [ours("Host")]: ({ props, opts }) => {
      const cluster = opts.parent ?? "";
      zones.set(cluster, new Map([...(zones.get(cluster) ?? []), [props.machine, zoneOf(props)]]));
      return [];
    },
    [ours("Roster")]: ({ props, opts }) =>
      props.voters === false ? [] : spreadProblems("control planes", props.controlPlanes, opts.parent),
    [ours("Members")]: ({ props, opts }) => spreadProblems("members of etcd", props.members, opts.parent),
  },
});
