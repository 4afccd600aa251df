import type { World } from "./world";

/** Each invariant returns a description of every violation. */
const invariants: Record<string, (world: World) => string[]> = {
  "an encryption key that is still needed stays in the state": ({ nodes, state }) =>
    [...nodes.needed]
      .filter(([key]) => !state.encryptionKeys.has(key))
      .map(([key, name]) => `${name} (${key}) is lost`),

  "a name stands for one key": ({ nodes }) =>
    [...nodes.received]
      .filter(([, keys]) => keys.size > 1)
      .map(([name, keys]) => `${name} is ${[...keys].join(" and ")}`),

  "no private key survives a CA rotation": ({ last, keysOfSet, nodes, state }) => {
    const { keySets, controlPlanes, etcd } = last.settings;
    if (last.outcome !== "applied" || keySets.length > 1) return [];
    const retired = new Set([...keysOfSet].flatMap(([set, keys]) => (set === keySets[0] ? [] : [...keys.keys()])));
    const inState = [...state.privateKeys].map(([key, resource]) => ({ key, place: `the resource ${resource}` }));
    const inUse = [...controlPlanes, ...etcd].flatMap(({ name, address }) =>
      [...(nodes.privateKeys.get(address) ?? [])].map(([file, key]) => ({ key, place: `${file} on ${name}` })),
    );
    return [...inState, ...inUse].filter(({ key }) => retired.has(key)).map(({ key, place }) => `${place} has ${key}`);
  },

  "the program's refusal changes no machine and deletes no resource": ({ last, state }) =>
    last.outcome === "refused by the program"
      ? [...last.steps, ...last.before.urns.filter((urn) => !state.urns.includes(urn))]
      : [],

  "a refusal loses no key": ({ last: { outcome, before }, state }) =>
    outcome.startsWith("refused")
      ? [
          ...[...before.encryptionKeys].filter((key) => !state.encryptionKeys.has(key)),
          ...[...before.privateKeys].filter(([key]) => !state.privateKeys.has(key)).map(([, resource]) => resource),
        ]
      : [],

  "the state has no key in plain text": ({ state }) => state.exposed,
};

export async function checkInvariants(world: World): Promise<void> {
  const violated = Object.entries(invariants)
    .map(([rule, check]) => ({ rule, found: check(world) }))
    .filter(({ found }) => found.length > 0);
  if (violated.length > 0)
    throw new Error(
      violated.map(({ rule, found }) => `expected that ${rule}, but found: ${found.join("; ")}`).join("\n"),
    );
}
