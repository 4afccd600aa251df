import { minorOf } from "../../util/versions";
import known135 from "./flags-1.35.json";
import known136 from "./flags-1.36.json";
import known137 from "./flags-1.37.json";

/** What the programs of one minor version take. */
export interface FlagCatalog {
  /** Flags, each with the type of its value as far as the program names that. */
  apiServer: Record<string, string>;
  controllerManager: Record<string, string>;
  scheduler: Record<string, string>;
  etcd: Record<string, string>;
  /** Plugins of the API server that can be switched on and off. */
  admissionPlugins: string[];
  /** Feature gates; true or false of one that is that for good. */
  featureGates: Record<string, boolean | null>;
  /** Fields of a KubeletConfiguration. */
  kubelet: string[];
  /** Fields of a KubeProxyConfiguration. */
  kubeProxy: string[];
}

/** By minor version, oldest first; test/e2e/flag-catalog.test.ts writes them, and compares them with the programs. */
const tables: { [minor: string]: FlagCatalog | undefined } = {
  "1.35": known135,
  "1.36": known136,
  "1.37": known137,
};

/** What the programs of a version such as `1.36.3` take; undefined where it was never tested. */
export function flagCatalogOf(kubernetesVersion: string): FlagCatalog | undefined {
  return tables[minorOf(kubernetesVersion)];
}

/**
 * Since when a version does not have what `has` looks for, or from when on one has it: `; it went with 1.37`. Empty
 * where no other minor version has it either.
 */
export function historyOf(kubernetesVersion: string, has: (known: FlagCatalog) => boolean): string {
  const minors = Object.keys(tables);
  const at = minors.indexOf(minorOf(kubernetesVersion));
  const having = minors.filter((minor) => tables[minor] !== undefined && has(tables[minor]));
  const last = having.filter((minor) => minors.indexOf(minor) < at).pop();
  if (last !== undefined) return `; it went with ${minors[minors.indexOf(last) + 1]}`;
  const next = having.find((minor) => minors.indexOf(minor) > at);
  return next === undefined ? "" : `; it comes with ${next}`;
}

const integer: [RegExp, string] = [/^[+-]?\d+$/, "a whole number"];
const number: [RegExp, string] = [/^[+-]?\d+(\.\d*)?(e[+-]?\d+)?$/i, "a number"];

/** Types of flags whose values have one form, and what that is to a reader. */
const types: Record<string, [RegExp, string] | undefined> = {
  bool: [/^(1|0|t|f|true|false|T|F|True|False|TRUE|FALSE)$/, "true or false"],
  duration: [/^-?(0|(\d+(\.\d*)?(ns|us|µs|ms|s|m|h))+)$/, "a duration, such as 30s or 1h30m"],
  float: number,
  float32: number,
  int: integer,
  int32: integer,
  uint32: integer,
  Level: integer,
};

/** What is wrong with the value of a flag of a type; undefined where nothing is known to be. */
export function valueProblem(type: string, value: string): string | undefined {
  const [pattern, words] = types[type] ?? [/^/, ""];
  return pattern.test(value) ? undefined : `"${value}" is not ${words}`;
}
