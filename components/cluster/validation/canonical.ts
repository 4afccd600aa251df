import { isSha256 } from "./install";

const lowerCaseSum = (value: unknown): unknown =>
  typeof value === "string" && isSha256(value) ? value.toLowerCase() : value;

const withoutV = (value: unknown): unknown =>
  typeof value === "string" ? value.replace(/^v(?=\d+\.\d+\.\d+$)/, "") : value;

/**
 * Converts equivalent spellings to one form, so that they cause no diff: `v1.37.2` to `1.37.2`, and checksums to lower
 * case. Accepts arguments that have not been validated. Returns the same object if nothing changes.
 */
export function canonical<Args>(args: Args): Args {
  return edited(args, {
    kubernetesVersion: withoutV,
    install: (install) => edited(install, { sha256: lowerCaseSum, etcdArchiveSha256: lowerCaseSum }),
  });
}

function edited<T>(object: T, edits: Record<string, (value: unknown) => unknown>): T {
  const changes = Object.entries(object ?? {}).flatMap(([key, value]) => {
    const result = Object.hasOwn(edits, key) ? edits[key](value) : value;
    return Object.is(result, value) ? [] : [[key, result]];
  });
  return changes.length === 0 ? object : { ...object, ...Object.fromEntries(changes) };
}
