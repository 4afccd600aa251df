import type { Revision } from "../../../components/rollout/revision";
import { docs } from "../../../components/util/manual";
import { joinNames } from "../../../components/util/text";
import { factLines } from "../facts/collect";

/** Parses the output of `baseline_revision`. */
export function parseRevision(output: string): Revision {
  const lines = factLines(output);
  return {
    settings: lines("revision-settings")[0]?.[0],
    cas: lines("revision-ca").flat(),
    keys: lines("revision-key").map(([name, fingerprint]) => ({ name, fingerprint })),
  };
}

/** Describes how a machine differs from the stack's last rollout, for example after its disk was rolled back. */
export function describeOutdated(
  name: string,
  found?: Revision,
  expected?: Revision,
): [found: string, fix: string] | undefined {
  if (found === undefined || expected === undefined) return undefined;
  const cause = "the machine may have returned to an earlier snapshot";
  const rerun = `run 'kubeadm-ha repair --rerun settings ${name} --yes'`;
  const replace = `power the machine off, and replace it; see ${docs}/nodes.md`;
  const differ = (a: string[], b: string[]): boolean => a.length > 0 && b.length > 0 && `${a}` !== `${b}`;
  if (differ([...found.cas].sort(), [...expected.cas].sort()))
    return [`the machine trusts different CAs than the stack last applied; ${cause}`, replace];
  const [has, wanted] = [found, expected].map(({ keys }) => keys.map((key) => key.fingerprint));
  if (differ(has, wanted)) {
    const [names, wantedNames] = [found, expected].map(({ keys }) => `[${joinNames(keys)}]`);
    const other = names === wantedNames ? "different keys with these names" : wantedNames;
    // A rollout can perform only one step of a key rotation.
    const canCatchUp = has[0] === wanted[0] || (has[0] === wanted[1] && has.every((key) => wanted.includes(key)));
    return [
      `the machine has the encryption keys ${names}, but the stack last applied ${other}; ${cause}`,
      canCatchUp ? rerun : replace,
    ];
  }
  if (found.settings && expected.settings && found.settings !== expected.settings)
    return [`the machine has different settings than the stack last applied; ${cause}`, rerun];
  return undefined;
}
