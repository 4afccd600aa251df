import { clusterRanges, exampleRanges, familiesOf } from "../../kubeadm/ranges";
import { clusterHosts } from "../../machine-spec/checks";
import { machinesWithPaths } from "../../machine-spec/machine-lists";
import { type Family, familyOf, isReachable, socketHost } from "../../util/addresses";
import type { Problem } from "../../util/problems";
import type { ClusterPlan, Paths } from "./plan";

/**
 * Checks that the CIDRs, the machines and the endpoint use the same IP families (IPv4, IPv6). kube-apiserver starts
 * only if its address has the family of the first Service CIDR. A node needs an address in each family that its pods
 * use: https://kubernetes.io/docs/concepts/services-networking/dual-stack/
 */
export function familyProblems(plan: ClusterPlan, paths: Paths): Problem[] {
  const { podCidr, serviceCidr } = clusterRanges(plan.options);
  const families = familiesOf(podCidr);
  // Stop if `podCidr` has an invalid CIDR, or two CIDRs of one IP family. `networkProblems` reports those errors.
  if (families.length === 0 || new Set(families).size !== podCidr.split(",").length) return [];
  return [
    ...rangeProblems(plan, paths, familiesOf(podCidr), familiesOf(serviceCidr)),
    ...machineProblems(plan, paths, families),
    ...secondProblems(plan, paths, families),
    ...endpointProblems(plan, paths, families),
  ];
}

function rangeProblems(plan: ClusterPlan, paths: Paths, pods: Family[], services: Family[]): Problem[] {
  const ranges = clusterRanges(plan.options);
  if (services.length !== ranges.serviceCidr.split(",").length || pods.join() === services.join()) return [];
  const key = plan.options.podCidr === undefined || pods.length < services.length ? "podCidr" : "serviceCidr";
  const [other, own, wanted] =
    key === "podCidr" ? (["serviceCidr", pods, services] as const) : (["podCidr", services, pods] as const);
  return [
    {
      path: `${paths.options}${key}`,
      message:
        `${shown(plan, key)} is ${list(own)}, but ${other} "${ranges[other]}" is ${list(wanted)}; expected: the same ` +
        `IP families in the same order, for example ${exampleRanges(wanted)[key]}`,
    },
  ];
}

/** Checks that the address each machine uses inside the cluster is in the primary IP family. */
function machineProblems(plan: ClusterPlan, paths: Paths, [primary, second]: Family[]): Problem[] {
  const withFamilies = (lists: ClusterPlan) =>
    clusterHosts(machinesWithPaths(lists, paths.machines)).flatMap((placed) => {
      const family = familyOf(placed.host);
      return family === undefined || !isReachable(placed.host) ? [] : [{ ...placed, family }];
    });
  const wrong = withFamilies(plan).filter(({ family }) => family !== primary);
  const nodes = withFamilies({ ...plan, loadBalancers: [], etcd: [] });
  const [first] = wrong;
  if (first === undefined) return [];
  if (nodes.length > 0 && nodes.every(({ family }) => family !== primary)) {
    const { podCidr, serviceCidr } = exampleRanges([first.family, ...(second ? [primary] : [])]);
    return [
      {
        path: `${paths.options}podCidr`,
        message:
          `${shown(plan, "podCidr")} ${second ? "begins with" : "is"} ${primary}, but every node's address is ` +
          `${first.family}; put the nodes' IP family first, for example podCidr ${podCidr} and serviceCidr ` +
          serviceCidr,
      },
    ];
  }
  return wrong.map(({ path, host, family }) => ({
    path,
    message:
      `"${host}" is ${family}, but the cluster's primary IP family is ${primary} because podCidr is ` +
      `${shown(plan, "podCidr").replace(/,$/, "")}; expected: the machine's ${primary} address`,
  }));
}

function secondProblems(plan: ClusterPlan, paths: Paths, [primary, second]: Family[]): Problem[] {
  const nodes = machinesWithPaths({ ...plan, loadBalancers: [], etcd: [] }, paths.machines);
  const etcd = machinesWithPaths({ ...plan, controlPlanes: [], loadBalancers: [], workerPools: [] }, paths.machines);
  const at = (path: string, message: string): Problem => ({ path: `${path}.secondAddress`, message });
  const etcdErrors = etcd.flatMap(({ path, secondAddress }) =>
    secondAddress === undefined
      ? []
      : [at(path, `"${secondAddress}" has no effect, because an etcd member uses only one address; remove it`)],
  );
  const podCidr = shown(plan, "podCidr");
  const nodeErrors = nodes.flatMap((machine) => {
    const { path, secondAddress } = machine;
    if (second === undefined && secondAddress !== undefined) {
      const example = exampleRanges([primary, other(primary)]).podCidr;
      const message =
        `"${secondAddress}" requires a dual-stack cluster, but podCidr ${podCidr} is ${primary} only; remove this ` +
        `address, or set two CIDRs in both podCidr and serviceCidr, for example podCidr ${example}`;
      return [at(path, message)];
    }
    // Use `in`, because an address that is a Pulumi Output has the value undefined here. Skip a machine without an
    // `address` key, because its provider has not created it yet.
    if (second !== undefined && "address" in machine && !("secondAddress" in machine))
      return [at(path, `missing; podCidr ${podCidr} is dual-stack, so set the machine's ${second} address`)];
    return [];
  });
  return [...etcdErrors, ...nodeErrors];
}

/**
 * The nodes also connect to `controlPlaneEndpoint`, so it must be in one of their IP families. The virtual IP is
 * checked separately, against the addresses of the load balancers.
 */
function endpointProblems({ options }: ClusterPlan, paths: Paths, families: Family[]): Problem[] {
  const host = socketHost(options.controlPlaneEndpoint ?? "") ?? "";
  const family = familyOf(host);
  if (family === undefined || families.includes(family) || !isReachable(host)) return [];
  const message = `"${host}" is ${family}, but the nodes use only ${list(families)}; use an address in that family`;
  return [{ path: `${paths.options}controlPlaneEndpoint`, message }];
}

function shown(plan: ClusterPlan, key: "podCidr" | "serviceCidr"): string {
  const text = `"${clusterRanges(plan.options)[key]}"`;
  return plan.options[key] === undefined ? `${text}, the default,` : text;
}

function list(families: readonly Family[]): string {
  return families.length === 2 ? `${families[0]} and ${families[1]}` : families.join(", ");
}

function other(family: Family): Family {
  return family === "IPv4" ? "IPv6" : "IPv4";
}
