import { clusterRanges, parseRanges } from "../../kubeadm/ranges";
import { machinesWithPaths } from "../../machine-spec/machine-lists";
import { Cni, cniOf } from "../../network/network";
import { type Cidr, contains, isReachable, overlap, parseCidr, rangeFamily } from "../../util/addresses";
import { checks, type Problem } from "../../util/problems";
import { joinNames } from "../../util/text";
import type { ClusterPlan, Paths } from "./plan";

const example = "10.244.0.0/16 (all host bits must be zero)";

/** Validates the pod and Service CIDRs: their format, their size, and overlaps with each other or with machines. */
export function networkProblems(plan: ClusterPlan, paths: Paths): Problem[] {
  const { problems, check } = checks(paths.options);
  const machines = machinesWithPaths(plan, paths.machines);
  const configured = clusterRanges(plan.options);
  const names = ["podCidr", "serviceCidr"] as const;
  problems.push(...names.flatMap((name) => formProblems(configured[name], `${paths.options}${name}`)));
  const ranges = names.flatMap((name) => parseRanges(configured[name]).map((range) => ({ name, ...range })));
  const [pods, services] = names.map((name) => ranges.filter((range) => range.name === name));
  for (const first of pods)
    for (const second of services)
      check(
        !overlap(first.cidr, second.cidr),
        "podCidr",
        `"${first.text}" overlaps serviceCidr "${second.text}"; change one of the two CIDRs`,
      );
  for (const { name, text, cidr } of ranges) {
    const bits = cidr[0].kind() === "ipv4" ? 32 : 128;
    const hostBits = bits - cidr[1];
    // Require at least 16 addresses. Cluster DNS uses the tenth address of the Service CIDR, and a pod CIDR needs more.
    check(hostBits >= 4, name, `"${text}" is too small; kubeadm requires at least 16 addresses (/${bits - 4})`);
    if (name === "podCidr") problems.push(...podRangeProblems(plan, paths, { text, cidr, dualStack: pods.length > 1 }));
    else
      check(hostBits <= 20, name, `"${text}" is too large; kube-apiserver allows at most 20 host bits (/${bits - 20})`);
    check(isReachable(cidr[0].toString()), name, `"${text}" is not a routable CIDR; example: ${example}`);
    const inside = machines.filter((machine) =>
      [machine.address, machine.privateAddress, machine.secondAddress].some(
        (address) => address !== undefined && contains(cidr, address),
      ),
    );
    const listed = joinNames(inside);
    const message = `"${text}" contains the addresses of ${listed}; choose a CIDR that contains no machine's address`;
    check(inside.length === 0, name, message);
  }
  const { flannelMtu, networkPolicy } = plan.options;
  check(
    !networkPolicy || cniOf(plan.options) === Cni.Flannel,
    "networkPolicy",
    "true applies only to the built-in flannel, because kube-router would conflict with the rules of a different CNI; " +
      "remove it, and use that CNI's own NetworkPolicy support",
  );
  if (flannelMtu !== undefined) {
    check(cniOf(plan.options) === Cni.Flannel, "flannelMtu", "applies only to the built-in flannel; remove it");
    const message = `${flannelMtu} is too low for IPv6 pods, which need 1280 bytes; allowed: at least 1330`;
    check(flannelMtu >= 1330 || !configured.podCidr.includes(":"), "flannelMtu", message);
  }
  return problems;
}

/** Checks that the value is one CIDR, or one IPv4 and one IPv6 CIDR. */
function formProblems(text: string, path: string): Problem[] {
  const parts = text.split(",");
  const problem = (message: string) => [{ path, message }];
  const two = "write two CIDRs as 10.244.0.0/16,fd00:10:244::/56";
  if (parts.length > 2) return problem(`"${text}" has ${parts.length} CIDRs; allowed: 1, or 1 IPv4 and 1 IPv6`);
  const wrong = parts.filter((part) => parseCidr(part) === undefined);
  if (wrong.length > 0)
    return wrong.flatMap((part) =>
      problem(
        `"${part}" is not a valid CIDR; example: ${example}${parts.length > 1 ? `; ${two}, without a space` : ""}`,
      ),
    );
  const [first, second] = parseRanges(text).map(({ cidr }) => rangeFamily(cidr));
  return first === second ? problem(`"${text}" has two ${first} CIDRs; allowed: one per IP family; ${two}`) : [];
}

/** One pod CIDR. `dualStack` is true if the cluster also has a pod CIDR of the other IP family. */
interface PodRange {
  text: string;
  cidr: Cidr;
  dualStack: boolean;
}

/**
 * Checks that the pod CIDR is large enough to give each node a subnet. kubeadm reads the subnet size only from the
 * flags `node-cidr-mask-size-ipv4` and `-ipv6`. kube-controller-manager also reads `node-cidr-mask-size`:
 * https://kubernetes.io/docs/reference/command-line-tools-reference/kube-controller-manager/
 */
function podRangeProblems(plan: ClusterPlan, paths: Paths, { text, cidr, dualStack }: PodRange): Problem[] {
  const [network, prefix] = cidr;
  const flags: Record<string, string> = plan.options.controllerManager?.extraArgs ?? {};
  if (flags["allocate-node-cidrs"] === "false") return [];
  const ipv4 = network.kind() === "ipv4";
  const [both, own] = ["node-cidr-mask-size", `node-cidr-mask-size-ipv${ipv4 ? 4 : 6}`];
  const flag = own in flags || dualStack ? own : both;
  const path = (name: string) => `${paths.options}controllerManager.extraArgs.${name}`;
  const bits = ipv4 ? 32 : 128;
  const defaultMask = ipv4 ? 24 : 64;
  const mask = Number(flags[flag] ?? defaultMask);
  if (!/^\d+$/.test(flags[flag] ?? `${defaultMask}`) || mask < 1 || mask > bits)
    return [{ path: path(flag), message: `"${flags[flag]}" is not a valid prefix length; allowed: 1 to ${bits}` }];
  // kube-controller-manager does not start if `node-cidr-mask-size` is combined with its `-ipv4` or `-ipv6` variant. It
  // also does not start if the variant is for an IP family that the cluster does not use.
  const conflicting = Object.keys(flags).find((name) =>
    dualStack ? name === both : name.startsWith(both) && name !== flag,
  );
  const beside = flag in flags ? ` and ${flag}` : "";
  if (conflicting !== undefined) {
    // This function runs for each CIDR of a dual-stack cluster. Report the problem only once.
    if (dualStack && !ipv4) return [];
    const message = dualStack
      ? `is not allowed with a dual-stack podCidr; use ${both}-ipv4 and ${both}-ipv6`
      : `is not allowed with an IPv${ipv4 ? 4 : 6} podCidr${beside}; remove it`;
    return [{ path: path(conflicting), message }];
  }
  const wanted = plan.controlPlanes.length + plan.workerPools.flatMap((pool) => pool.machines).length;
  const capacity = Math.floor(2 ** (mask - prefix));
  const problem = (message: string) => [{ path: `${paths.options}podCidr`, message: `"${text}" ${message}` }];
  if (capacity < wanted) {
    const fix = flag in flags ? `; use a larger CIDR, or increase ${flag}` : "";
    const nodes = `${capacity} node${capacity === 1 ? "" : "s"}`;
    return problem(`fits only ${nodes} with a /${mask} each, but the cluster has ${wanted}${fix}`);
  }
  const known = flag === own ? mask : defaultMask;
  if (prefix > known)
    return problem(`is smaller than the /${known} that kubeadm assumes for each node; set ${own} instead of ${both}`);
  if (known - prefix > 16)
    return problem(
      `is too large for a /${known} per node; kubeadm allows at most a /${known - 16}; use a smaller CIDR, ` +
        `or change ${own}`,
    );
  return [];
}
