import type { Finding, FindingKind } from "../lib/health/finding";
import type { MachineReport, Report } from "../lib/health/report";

/** One problem in the text output of `kubeadm-ha status`: a root cause and its likely consequences. */
export interface Problem {
  /** Findings of the same kind and with the same fix, on one or more machines or certificates. */
  findings: Finding[];
  /** Other findings that this problem probably caused, directly or indirectly. */
  consequences: Finding[];
}

/**
 * The kinds of findings that are root causes, in the order in which to fix them. They are printed before other kinds.
 */
const rootCauses: FindingKind[] = [
  "cluster-unreachable",
  "restore-interrupted",
  "ca-expired",
  "certificate-expired",
  "certificate-not-yet-valid",
  "admin-certificate-expired",
  "api-forbidden",
  "machine-down",
  "operation-unfinished",
  "machine-outdated",
  "disk-full",
  "swap-on",
  "manifest-duplicate",
  "service-stopped",
  "kubelet-certificate-expired",
  "service-failed",
  "etcd-quorum-lost",
  "etcd-corrupt",
  "etcd-full",
];

/** Whether a problem on `machine` can be the cause of `effect`. `machine` is undefined for a cluster-wide problem. */
type Scope = (machine: MachineReport | undefined, effect: Finding, report: Report) => boolean;

const anywhere: Scope = () => true;
const sameMachine: Scope = (machine, effect) => machine?.name === effect.on;
const controlPlaneNode: Scope = (machine) => machine?.role === "control-plane";
const loadBalancer: Scope = (machine) => machine?.role === "load-balancer";
/** After a boot, a control-plane node can hold the virtual IP only when its API server has become ready. */
const ifColocated: Scope = (_machine, _effect, { machines }) => !machines.some(({ role }) => role === "load-balancer");
const ownProxy: Scope = (machine, effect, { endpoint }) => endpoint.nodeLocal === true && machine?.name === effect.on;
const etcdMachine: Scope = (machine) => machine?.etcd !== undefined;
/**
 * Matches an etcd machine only if no etcd member responds. In that case, `etcd-quorum-lost` is not reported, so the
 * failed machine must be the direct cause.
 */
const etcdMachineIfAllDown: Scope = (machine, _, { etcd }) => machine?.etcd !== undefined && etcd === undefined;

const expired: FindingKind[] = ["ca-expired", "certificate-expired", "certificate-not-yet-valid"];
const serviceDown: FindingKind[] = ["service-stopped", "service-failed"];

/**
 * Which kinds of findings can cause which other kinds. For each finding, the first rule with a matching cause is used.
 * The rules must not form a cycle.
 */
const rules: { effects: FindingKind[]; causes: FindingKind[]; scope: Scope }[] = [
  { effects: ["machine-down"], causes: ["cluster-unreachable"], scope: anywhere },
  {
    effects: ["service-failed"],
    causes: ["disk-full", "swap-on", "service-stopped", "kubelet-certificate-expired"],
    scope: sameMachine,
  },
  {
    effects: ["etcd-member-down", "etcd-member-unhealthy", "api-server-down", "component-down"],
    causes: ["restore-interrupted", ...expired, "disk-full", ...serviceDown, "manifest-duplicate"],
    scope: sameMachine,
  },
  {
    effects: ["api-server-down", "backup-failed"],
    causes: ["etcd-member-down", "etcd-member-slow"],
    scope: sameMachine,
  },
  { effects: ["api-server-down", "version-mismatch"], causes: ["machine-outdated"], scope: sameMachine },
  { effects: ["load-balancer-misconfigured"], causes: ["drift"], scope: sameMachine },
  { effects: ["backup-failed", "node-disk-pressure"], causes: ["disk-full"], scope: sameMachine },
  { effects: ["helper-service-down"], causes: [...expired, "api-server-down"], scope: sameMachine },
  {
    effects: ["node-not-ready"],
    causes: ["ca-expired", "kubelet-certificate-expired", "certificate-not-yet-valid", "disk-full", "hostname-changed"],
    scope: sameMachine,
  },
  {
    effects: ["node-not-ready", "helper-service-down"],
    causes: ["load-balancer-down", "load-balancer-misconfigured"],
    scope: ownProxy,
  },
  { effects: ["etcd-quorum-lost"], causes: ["machine-down", "etcd-member-down", ...expired], scope: etcdMachine },
  {
    effects: ["etcd-member-unhealthy", "api-server-down", "component-down", "api-down", "no-leader", "backup-failed"],
    causes: ["etcd-quorum-lost", "etcd-corrupt"],
    scope: anywhere,
  },
  { effects: ["api-server-down"], causes: ["machine-down", "etcd-member-down"], scope: etcdMachineIfAllDown },
  {
    effects: ["api-down"],
    causes: ["machine-down", "not-joined", "restore-interrupted", "api-server-down", "etcd-member-down"],
    scope: controlPlaneNode,
  },
  { effects: ["no-leader", "component-down"], causes: ["etcd-full"], scope: anywhere },
  { effects: ["no-leader"], causes: ["machine-down", "component-down"], scope: controlPlaneNode },
  {
    effects: ["endpoint-unreachable", "virtual-ip-unassigned"],
    causes: ["machine-down", ...serviceDown, "load-balancer-misconfigured", "backend-down"],
    scope: loadBalancer,
  },
  { effects: ["virtual-ip-unassigned"], causes: ["load-balancer-down"], scope: anywhere },
  { effects: ["virtual-ip-unassigned"], causes: ["api-down"], scope: ifColocated },
  {
    effects: ["endpoint-unreachable"],
    causes: ["virtual-ip-unassigned", "virtual-ip-foreign-holder"],
    scope: anywhere,
  },
  { effects: ["node-not-ready", "helper-service-down"], causes: ["api-down", "endpoint-unreachable"], scope: anywhere },
];

/**
 * Groups the findings of a report by root cause. Every finding appears exactly once. Groups that include an outage come
 * first, so that they appear above unrelated faults on workers. The order of `rootCauses` decides the rest.
 */
export function groupFindings(report: Report): Problem[] {
  const machines = new Map(report.machines.map((machine) => [machine.name, machine]));
  const rootOf = (effect: Finding): Finding => {
    for (const { effects, causes, scope } of rules) {
      if (!effects.includes(effect.kind)) continue;
      const direct = report.findings.filter(
        ({ kind, on }) => causes.includes(kind) && scope(machines.get(on), effect, report),
      );
      if (direct.length > 0) return likeliest(direct.map(rootOf));
    }
    return effect;
  };
  const traced = report.findings.map((finding) => ({ finding, root: rootOf(finding) }));
  const problems = groupBy(traced, ({ root }) => keyOf(root)).map((group) => ({
    findings: group.filter(({ finding, root }) => finding === root).map(({ finding }) => finding),
    consequences: group.filter(({ finding, root }) => finding !== root).map(({ finding }) => finding),
  }));
  const isOutage = ({ findings, consequences }: Problem) =>
    [...findings, ...consequences].some(({ severity }) => severity === "broken");
  return problems.sort((a, b) => Number(isOutage(b)) - Number(isOutage(a)) || rankOf(a.findings) - rankOf(b.findings));
}

/** Of several possible root causes, picks the cause that affects the most machines. */
function likeliest(roots: Finding[]): Finding {
  const machineCount = (findings: Finding[]) => new Set(findings.map(({ on }) => on)).size;
  const [best] = groupBy(roots, keyOf).sort((a, b) => machineCount(b) - machineCount(a) || rankOf(a) - rankOf(b));
  return best[0];
}

/**
 * Returns a key for grouping. Findings are one problem if they have the same kind and, apart from the machine name, the
 * same fix.
 */
function keyOf({ kind, on, fix }: Finding): string {
  return `${kind} ${fix.replaceAll(on, "")}`;
}

function rankOf([{ kind }]: Finding[]): number {
  return rootCauses.includes(kind) ? rootCauses.indexOf(kind) : rootCauses.length;
}

/** Splits items into groups with the same key, in the order in which the keys first appear. */
export function groupBy<Item>(items: Item[], key: (item: Item) => string): Item[][] {
  const groups = new Map<string, Item[]>();
  for (const item of items) groups.set(key(item), [...(groups.get(key(item)) ?? []), item]);
  return [...groups.values()];
}
