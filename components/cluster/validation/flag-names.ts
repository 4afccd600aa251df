import type { ControlPlaneOptions } from "../../kubeadm/options";
import {
  describeHistory,
  type FlagCatalog,
  findGateRemoval,
  flagCatalogOf,
  valueProblem,
} from "../../kubeadm/versions/flag-catalog";
import type { Problem } from "../../util/problems";
import { findSimilar } from "../../util/spelling";
import { minorOf } from "../../util/versions";
import type { ClusterPlan, Paths } from "./plan";

const binaries = {
  apiServer: "kube-apiserver",
  controllerManager: "kube-controller-manager",
  scheduler: "kube-scheduler",
  etcd: "etcd",
} as const;

/**
 * Reports flags, feature gates and configuration fields that the configured Kubernetes version does not have. A
 * component exits at startup on an unknown flag or feature gate, and silently ignores an unknown field.
 */
export function unknownNameProblems({ options }: ClusterPlan, paths: Paths): Problem[] {
  const known = flagCatalogOf(options.kubernetesVersion);
  if (known === undefined) return [];
  const version = minorOf(options.kubernetesVersion);
  const { kubelet = {}, kubeProxy: { enabled, ...kubeProxy } = {} } = options;
  /** Returns a hint for an unknown name: the minor version that added or removed it, or else a similar name. */
  const hint = (name: string, names: (known: FlagCatalog) => string[]) =>
    describeHistory(options.kubernetesVersion, (other) => names(other).includes(name)) ||
    suggestion(name.trim(), names(known));
  const problems = [
    ...(Object.keys(binaries) as (keyof typeof binaries)[]).flatMap((component) =>
      Object.entries(options[component]?.extraArgs ?? {}).map(([flag, value]) => ({
        path: `${component}.extraArgs.${flag}`,
        message: flagProblem({ known, hint }, component, flag, value),
      })),
    ),
    ...listGates(options).map(({ path, gate, on }) => ({
      path,
      message: gateProblem({ known, hint }, gate, on, version),
    })),
    ...Object.entries({ kubelet, kubeProxy }).flatMap(([key, fields]) =>
      Object.keys(fields)
        .filter((field) => !["apiVersion", "kind", ...known[key as "kubelet" | "kubeProxy"]].includes(field))
        .map((field) => ({
          path: `${key}.${field}`,
          message: `unknown field in Kubernetes ${version}${hint(field, (all) => all[key as "kubelet" | "kubeProxy"])}`,
        })),
    ),
  ];
  return problems.flatMap(({ path, message }) =>
    message === undefined ? [] : [{ path: `${paths.options}${path}`, message }],
  );
}

type GateOptions = Pick<ControlPlaneOptions, "kubernetesVersion" | "featureGates" | "kubelet" | "kubeProxy">;

/** Reports the configured feature gates that would block the next minor upgrade. */
export function removedGateWarnings(options: GateOptions, paths: Paths): Problem[] {
  return listGates(options).flatMap(({ path, gate }) => {
    const minor = findGateRemoval(options.kubernetesVersion, gate);
    const message = `Kubernetes ${minor} removes this feature gate, and does not start with it; remove the setting`;
    return minor === undefined ? [] : [{ path: `${paths.options}${path}`, message }];
  });
}

function listGates(options: GateOptions): { path: string; gate: string; on: unknown }[] {
  const sections = { "": options, "kubelet.": options.kubelet, "kubeProxy.": options.kubeProxy };
  return Object.entries(sections).flatMap(([prefix, section]) =>
    Object.entries(section?.featureGates ?? {}).map(([gate, on]) => ({
      path: `${prefix}featureGates.${gate}`,
      gate,
      on,
    })),
  );
}

/** The flag catalog of the configured version, and a function that returns a hint for an unknown name. */
interface NameCheck {
  known: FlagCatalog;
  hint: (name: string, names: (known: FlagCatalog) => string[]) => string;
}

function flagProblem(
  { known, hint }: NameCheck,
  component: keyof typeof binaries,
  flag: string,
  value: string,
): string | undefined {
  // Skip a malformed flag name, because `flagProblems` in flags.ts already reports it.
  if (!/^[a-z][a-z0-9-]*$/.test(flag)) return undefined;
  const flags = known[component];
  if (!Object.hasOwn(flags, flag))
    return `is not a flag of ${binaries[component]}${hint(flag, (all) => Object.keys(all[component]))}`;
  // The value is an Output that has not resolved yet.
  if (value === undefined) return undefined;
  if (!/^(en|dis)able-admission-plugins$/.test(flag)) return valueProblem(flags[flag], value);
  const { admissionPlugins: plugins } = known;
  const plugin = value.split(",").find((name) => !plugins.includes(name));
  return plugin === undefined
    ? undefined
    : `"${plugin}" is not an admission plugin; expected: a comma-separated list of plugin names` +
        hint(plugin, (all) => all.admissionPlugins);
}

function gateProblem({ known, hint }: NameCheck, gate: string, on: unknown, version: string): string | undefined {
  const { featureGates } = known;
  if (!Object.hasOwn(featureGates, gate))
    return `is not a feature gate in Kubernetes ${version}${hint(gate, (all) => Object.keys(all.featureGates))}`;
  const { [gate]: lockedTo } = featureGates;
  return lockedTo === null || lockedTo === on || on === undefined
    ? undefined
    : `is locked to ${lockedTo} in Kubernetes ${version}; remove it`;
}

function suggestion(name: string, names: string[]): string {
  const close = findSimilar(name, names);
  return close === undefined ? "" : `; did you mean ${close}?`;
}
