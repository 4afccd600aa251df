import { type FlagCatalog, flagCatalogOf, historyOf, valueProblem } from "../../kubeadm/versions/flag-catalog";
import type { Problem } from "../../util/problems";
import { minorOf } from "../../util/versions";
import type { ClusterPlan, Paths } from "./plan";

const programs = {
  apiServer: "kube-apiserver",
  controllerManager: "kube-controller-manager",
  scheduler: "kube-scheduler",
  etcd: "etcd",
} as const;

/**
 * What the programs of the configured version do not know: with an unknown flag or feature gate they end at once, and
 * fields that they do not know are left out without a word.
 */
export function unknownNameProblems({ options }: ClusterPlan, paths: Paths): Problem[] {
  const known = flagCatalogOf(options.kubernetesVersion);
  if (known === undefined) return [];
  const version = minorOf(options.kubernetesVersion);
  const { kubelet = {}, kubeProxy = {} } = options;
  /** What another minor version tells of a name that is not in a list, or else the name that is meant. */
  const instead = (name: string, names: (known: FlagCatalog) => string[]) =>
    historyOf(options.kubernetesVersion, (other) => names(other).includes(name)) ||
    suggestion(name.trim(), names(known));
  const problems = [
    ...(Object.keys(programs) as (keyof typeof programs)[]).flatMap((component) =>
      Object.entries(options[component]?.extraArgs ?? {}).map(([flag, value]) => ({
        path: `${component}.extraArgs.${flag}`,
        message: flagProblem({ known, instead }, component, flag, value),
      })),
    ),
    ...Object.entries({ "": options, "kubelet.": kubelet, "kubeProxy.": kubeProxy }).flatMap(
      ([path, { featureGates }]) =>
        Object.entries(featureGates ?? {}).map(([gate, on]) => ({
          path: `${path}featureGates.${gate}`,
          message: gateProblem({ known, instead }, gate, on, version),
        })),
    ),
    ...Object.entries({ kubelet, kubeProxy }).flatMap(([key, fields]) =>
      Object.keys(fields)
        .filter((field) => !["apiVersion", "kind", ...known[key as "kubelet" | "kubeProxy"]].includes(field))
        .map((field) => ({
          path: `${key}.${field}`,
          message: `unknown in Kubernetes ${version}${instead(field, (all) => all[key as "kubelet" | "kubeProxy"])}`,
        })),
    ),
  ];
  return problems.flatMap(({ path, message }) =>
    message === undefined ? [] : [{ path: `${paths.options}${path}`, message }],
  );
}

/** What is known of the configured version, and what is to be said of a name that it does not have. */
interface NameCheck {
  known: FlagCatalog;
  instead: (name: string, names: (known: FlagCatalog) => string[]) => string;
}

function flagProblem(
  { known, instead }: NameCheck,
  component: keyof typeof programs,
  flag: string,
  value: string,
): string | undefined {
  // What is written otherwise than a flag is told of by itself.
  if (!/^[a-z][a-z0-9-]*$/.test(flag)) return undefined;
  const flags = known[component];
  if (!Object.hasOwn(flags, flag))
    return `is no flag of ${programs[component]}${instead(flag, (all) => Object.keys(all[component]))}`;
  // What is known later is there without a value.
  if (value === undefined) return undefined;
  if (!/^(en|dis)able-admission-plugins$/.test(flag)) return valueProblem(flags[flag], value);
  const { admissionPlugins: plugins } = known;
  const plugin = value.split(",").find((name) => !plugins.includes(name));
  return plugin === undefined
    ? undefined
    : `"${plugin}" is no admission plugin${instead(plugin, (all) => all.admissionPlugins)}; ` +
        "expected: names with commas between them";
}

function gateProblem({ known, instead }: NameCheck, gate: string, on: unknown, version: string): string | undefined {
  const { featureGates } = known;
  if (!Object.hasOwn(featureGates, gate))
    return `is no feature gate of Kubernetes ${version}${instead(gate, (all) => Object.keys(all.featureGates))}`;
  const { [gate]: always } = featureGates;
  return always === null || always === on || on === undefined
    ? undefined
    : `is ${always} for good in Kubernetes ${version}; leave it out`;
}

/** The name that somebody will have meant, if there is one that differs in its case, or by a letter or two. */
function suggestion(name: string, names: string[]): string {
  const close =
    names.find((other) => other.toLowerCase() === name.toLowerCase()) ?? names.find((other) => isClose(name, other));
  return close === undefined ? "" : `; is ${close} meant?`;
}

/** Whether one text becomes another one by one letter more, less or changed. */
function isClose(a: string, b: string): boolean {
  let start = 0;
  while (start < a.length && a[start] === b[start]) start++;
  let end = 0;
  while (end < Math.min(a.length, b.length) - start && a[a.length - 1 - end] === b[b.length - 1 - end]) end++;
  return Math.max(a.length, b.length) - start - end <= 1;
}
