import { patchesKubelet } from "../../kubeadm/patches";
import { checks, type Problem } from "../../util/problems";
import { type SchemaError, schemaErrors } from "../../util/schema-errors";
import { kubeProxyBindWarnings } from "./bind-addresses";
import { kubeProxyMode, kubeProxyRules, kubeProxySchema } from "./kube-proxy";
import { kubeletRules } from "./kubelet-rules";
import { kubeletSchema } from "./kubelet-schema";
import type { ClusterPlan, Paths } from "./plan";

type Options = Pick<ClusterPlan["options"], "kubelet" | "kubeProxy">;

const components = [
  { key: "kubelet", schema: kubeletSchema },
  { key: "kubeProxy", schema: kubeProxySchema },
] as const;

function parse(
  options: Options,
  { key, schema }: (typeof components)[number],
): Record<"invalid" | "unknown", SchemaError[]> {
  const issues = schema.safeParse(options[key] ?? {}).error?.issues ?? [];
  return {
    invalid: issues.filter(({ code }) => code !== "unrecognized_keys").flatMap(schemaErrors),
    unknown: issues.filter(({ code }) => code === "unrecognized_keys").flatMap(schemaErrors),
  };
}

/**
 * Reports settings that the kubelet or kube-proxy would reject. Rules that depend on a node's hardware or on a feature
 * gate are not checked. test/e2e/component-configs.test.ts compares the results with the real binaries.
 */
export function componentConfigProblems({ options }: ClusterPlan, paths: Paths): Problem[] {
  return components.flatMap((component) => {
    const { problems, check } = checks(`${paths.options}${component.key}.`);
    const { invalid } = parse(options, component);
    for (const { path, message } of invalid) check(false, path, message);
    const valid = Object.entries(options[component.key] ?? {}).filter(([name]) =>
      invalid.every(({ keys }) => keys[0] !== name),
    );
    const fields = Object.fromEntries(valid);
    if (component.key === "kubeProxy") kubeProxyRules(fields, check, options.kubernetesVersion);
    else kubeletRules(fields, check, (field) => patchesKubelet(options.patches ?? [], field));
    return problems;
  });
}

/** Reports valid settings that do not work as intended. The messages contain no values, because they may be secret. */
export function componentConfigWarnings(options: Options, paths: Paths): Problem[] {
  const { problems, check } = checks(paths.options);
  for (const component of components)
    for (const { path, message } of parse(options, component).unknown)
      check(false, `${component.key}.${path}`, message);
  const { kubelet = {}, kubeProxy = {} } = options;
  check(
    kubelet.memorySwap?.swapBehavior !== "LimitedSwap" || kubelet.failSwapOn === false,
    "kubelet.memorySwap.swapBehavior",
    "has no effect, because the nodes have no swap; also set kubelet.failSwapOn to false",
  );
  check(kubelet.rotateCertificates !== false, "kubelet.rotateCertificates", "kubeadm always enables it; remove it");
  const mode = kubeProxyMode(kubeProxy);
  // The IPVS mode also reads the iptables settings.
  const used = mode === "ipvs" ? [mode, "iptables"] : [mode];
  for (const section of ["nftables", "iptables", "ipvs"])
    check(
      !kubeProxy[section] || used.includes(section),
      `kubeProxy.${section}`,
      `has no effect in ${mode} mode; set kubeProxy.mode to ${section}, or remove these settings`,
    );
  return [...problems, ...kubeProxyBindWarnings(options, paths)];
}
