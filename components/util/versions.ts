/** Matches a string that contains only a version, such as `1.37.2`. */
export const versionPattern = /^\d+\.\d+\.\d+$/;

/** The first version in a string, such as `1.37.2` in `kube-apiserver:v1.37.2`. */
export function versionIn(text: string): string | undefined {
  return /\d+\.\d+\.\d+/.exec(text)?.[0];
}

/** Returns the minor version, such as `1.36` for `1.36.3`. Empty if the string is not a version. */
export function minorOf(version: string): string {
  return /^(\d+\.\d+)\.(0|[1-9]\d*)$/.exec(version)?.[1] ?? "";
}

/** The kind of change between two Kubernetes versions. `leap` skips a minor version, and `back` is a downgrade. */
export type VersionStep = "same" | "patch" | "minor" | "leap" | "back";

/**
 * Classifies a version change. A cluster supports only `patch` and `minor` upgrades:
 * https://kubernetes.io/releases/version-skew-policy/
 */
export function versionStep(before: string, after: string): VersionStep {
  if (before === after) return "same";
  const [from, to] = [before, after].map((version) => version.split(".").map(Number));
  const at = to.findIndex((part, i) => part !== from[i]);
  if (to[at] < from[at]) return "back";
  if (at === 2) return "patch";
  return at === 1 && to[1] === from[1] + 1 ? "minor" : "leap";
}
