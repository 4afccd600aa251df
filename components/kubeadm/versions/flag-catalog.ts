import { durationPattern } from "../../util/duration";
import { minorOf } from "../../util/versions";
import known135 from "./flags-1.35.json";
import known136 from "./flags-1.36.json";
import known137 from "./flags-1.37.json";
import nextGates from "./next-gates.json";

/** The flags, feature gates and configuration fields that one Kubernetes minor version accepts. */
export interface FlagCatalog {
  /**
   * Maps each kube-apiserver flag to the type of its value, such as `duration`, if the binary reports a type.
   * `controllerManager`, `scheduler` and `etcd` have the same form.
   */
  apiServer: Record<string, string>;
  controllerManager: Record<string, string>;
  scheduler: Record<string, string>;
  etcd: Record<string, string>;
  /** The admission plugins that can be enabled or disabled. */
  admissionPlugins: string[];
  /** Maps each feature gate to the value that it is locked to, or to null if it can be changed. */
  featureGates: Record<string, boolean | null>;
  /** The field names of the KubeletConfiguration. */
  kubelet: string[];
  /** The field names of the KubeProxyConfiguration. */
  kubeProxy: string[];
}

/**
 * The known flags of each Kubernetes minor version, oldest first. test/e2e/flag-catalog.test.ts generates these JSON
 * files from the real binaries and verifies them.
 */
const tables: { [minor: string]: FlagCatalog | undefined } = {
  "1.35": known135,
  "1.36": known136,
  "1.37": known137,
};

/** The known flags of a Kubernetes version such as `1.36.3`, or undefined if its minor version is not supported. */
export function flagCatalogOf(kubernetesVersion: string): FlagCatalog | undefined {
  return tables[minorOf(kubernetesVersion)];
}

/**
 * Returns the end of an error message, such as `; it was removed in 1.37`, for a flag, feature gate or field that
 * `kubernetesVersion` does not have. `has` checks whether a given minor version has that name. Returns an empty string
 * if no supported version has it.
 */
export function describeHistory(kubernetesVersion: string, has: (known: FlagCatalog) => boolean): string {
  const minors = Object.keys(tables);
  const at = minors.indexOf(minorOf(kubernetesVersion));
  const having = minors.filter((minor) => tables[minor] !== undefined && has(tables[minor]));
  const last = having.filter((minor) => minors.indexOf(minor) < at).pop();
  if (last !== undefined) return `; it was removed in ${minors[minors.indexOf(last) + 1]}`;
  const next = having.find((minor) => minors.indexOf(minor) > at);
  return next === undefined ? "" : `; it was added in ${next}`;
}

/**
 * Returns the minor version that removes a feature gate, if that is the version after `kubernetesVersion`. The untested
 * minor version has no catalog, so next-gates.json lists its removals, which are also reported for that version itself.
 */
export function findGateRemoval(kubernetesVersion: string, gate: string): string | undefined {
  const minors = Object.keys(tables);
  const at = minors.indexOf(minorOf(kubernetesVersion));
  const next = at === -1 ? undefined : tables[minors[at + 1]];
  if (next !== undefined) return Object.hasOwn(next.featureGates, gate) ? undefined : minors[at + 1];
  return nextGates.removed.includes(gate) ? nextGates.minor : undefined;
}

const integer: [RegExp, string] = [/^[+-]?\d+$/, "an integer"];
const number: [RegExp, string] = [/^[+-]?\d+(\.\d*)?(e[+-]?\d+)?$/i, "a number"];

/** The flag types that can be validated, each with a pattern and a description for error messages. */
const types: Record<string, [RegExp, string] | undefined> = {
  bool: [/^(1|0|t|f|true|false|T|F|True|False|TRUE|FALSE)$/, "true or false"],
  duration: [durationPattern, "a duration, such as 30s or 1h30m"],
  float: number,
  float32: number,
  int: integer,
  int32: integer,
  uint32: integer,
  Level: integer,
};

/** Returns an error message if `value` is invalid for the flag type. Any value is accepted for an unknown type. */
export function valueProblem(type: string, value: string): string | undefined {
  const [pattern, words] = types[type] ?? [/^/, ""];
  return pattern.test(value) ? undefined : `"${value}" is not ${words}`;
}
