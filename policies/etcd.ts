import { quorumOf } from "../components/util/quorum";
import { ours, policy } from "./policy";

interface VotersConfig {
  minimum?: number;
}

function countProblems(what: string, names: string[], { minimum = 3 }: VotersConfig): string[] {
  if (names.length % 2 === 1 && names.length >= minimum) return [];
  return [`there are ${names.length} ${what} (${names.join(", ")}); expected: an odd number, at least ${minimum}`];
}

/** An even number of voting members tolerates no more failures than the next lower odd number. */
export const oddVoters = policy<VotersConfig>({
  name: "odd-voters",
  description: "etcd has an odd number of voting members, because an even number adds no fault tolerance.",
  configSchema: {
    properties: {
      minimum: { type: "integer", minimum: 3, default: 3, description: "The minimum number of voting etcd members." },
    },
  },
  judges: {
    [ours("Roster")]: ({ props }, config) =>
      props.voters === false ? [] : countProblems("control-plane nodes", props.controlPlanes, config),
    [ours("EtcdCluster")]: ({ props }, config) => countProblems("etcd members", props.members, config),
  },
});

/**
 * The zone of each machine, by cluster URN. Pulumi registers each machine's Host component before the components that
 * list the etcd members, so the zones are already here when the policy checks those lists.
 */
const zones = new Map<string, Map<string, string | undefined>>();

/** The placeholder for a zone that is unknown during a preview. The policy checks that zone during the update. */
const unknownZone = "";

/** Returns a machine's zone, or `unknownZone`. The policy SDK throws if a value is unknown during a preview. */
function zoneOf(props: { zone?: string }): string | undefined {
  try {
    return props.zone;
  } catch {
    return unknownZone;
  }
}

function spreadProblems(what: string, names: string[], cluster = ""): string[] {
  const known = zones.get(cluster);
  if (names.some((name) => known?.get(name) === unknownZone)) return [];
  const without = names.filter((name) => !known?.get(name));
  if (without.length > 0) return [`no zone is set for ${without.join(", ")}; expected: a \`zone\` for every machine`];
  const tolerated = names.length - quorumOf(names.length);
  return [...new Set(names.map((name) => known?.get(name)))].flatMap((zone) => {
    const inZone = names.filter((name) => known?.get(name) === zone);
    if (inZone.length <= tolerated) return [];
    return [
      `zone ${zone} contains ${inZone.length} of ${names.length} ${what} (${inZone.join(", ")}), so etcd loses ` +
        `quorum if that zone fails; expected: at most ${tolerated} per zone`,
    ];
  });
}

/** If etcd loses quorum, the API is unavailable until the members return or the cluster is restored. */
export const spreadZones = policy({
  name: "spread-zones",
  description: "etcd keeps quorum if any single zone fails.",
  judges: {
    [ours("Host")]: ({ props, opts }) => {
      const cluster = opts.parent ?? "";
      zones.set(cluster, new Map([...(zones.get(cluster) ?? []), [props.machine, zoneOf(props)]]));
      return [];
    },
    [ours("Roster")]: ({ props, opts }) =>
      props.voters === false ? [] : spreadProblems("control-plane nodes", props.controlPlanes, opts.parent),
    [ours("Members")]: ({ props, opts }) => spreadProblems("etcd members", props.members, opts.parent),
  },
});
