import { docs } from "../../../components/util/manual";
import { versionIn } from "../../../components/util/versions";
import { hasMember, runsBalancer } from "../roles";
import { balancerFindings, proxyFindings, proxyService } from "./backends";
import { certificateFindings } from "./certificates";
import { describeDrift, duplicateFix, overrideFix } from "./drift";
import { memberFindings } from "./etcd-member";
import type { Facts, Listed, MachineFacts } from "./facts";
import type { Found } from "./finding";
import { isRestoring, operationFindings } from "./operations";

/** The static pods whose image tag is the Kubernetes version. Other static pods have their own versions. */
const versionedPods = ["kube-apiserver", "kube-controller-manager", "kube-scheduler"];

/** A file system with less free space than this is reported as nearly full. */
const minFreeBytes = 1024 ** 3;

const repair = "run 'kubeadm-ha repair'";

/** Compares the facts collected on a machine with what the stack expects. */
export function machineFindings(facts: Facts, listed: Listed, machine: MachineFacts): Found[] {
  const isNode = listed.role === "control-plane" || listed.role === "worker";
  // Most other checks would also fail on a machine that has not joined.
  if (isNode && machine.whole && !hasJoined(machine))
    return [
      [
        "not-joined",
        "the machine has not joined the cluster",
        `run 'pulumi up' to join it; if it was reset, run 'kubeadm-ha repair --rejoin ${listed.name}'`,
      ],
    ];
  // After an incomplete inspection, an absent fact does not mean that a component is missing.
  const components: Found[] = machine.whole
    ? [
        ...(listed.role === "control-plane" && !isRestoring(machine) ? controlPlane(facts, listed, machine) : []),
        ...(hasMember(facts, listed) ? memberFindings(facts, machine) : []),
      ]
    : [
        [
          "inspection-incomplete",
          "the inspection of the machine did not finish in time",
          "run 'kubeadm-ha status' again, and check whether the machine is overloaded",
        ],
      ];
  return [
    // Never advise starting an etcd member that a restore has stopped.
    ...(isRestoring(machine) ? [] : units(facts, listed, machine)),
    ...components,
    ...(runsBalancer(facts, listed) ? balancerFindings(facts, machine) : []),
    ...(facts.nodeLocal && isNode ? proxyFindings(facts, machine) : []),
    ...host(machine),
    ...operationFindings(facts, machine),
    ...drift(machine),
    ...certificateFindings(facts, machine),
  ];
}

/** The kubelet's client certificate is issued during the join, and stays on the machine afterwards. */
function hasJoined({ certificates }: MachineFacts): boolean {
  return certificates.some(({ file }) => file.endsWith("/kubelet-client-current.pem"));
}

/**
 * Whether the machine has not joined, or its kubelet or containerd is not running. That problem is reported already,
 * and explains why the Node is missing or not ready.
 */
export function explainsNode(machine: MachineFacts): boolean {
  if (!machine.whole) return false;
  const fails = (service: string) =>
    machine.units.some(({ name, loaded, active }) => name === service && loaded !== "not-found" && active !== "active");
  return !hasJoined(machine) || fails("kubelet") || fails("containerd");
}

/** Checks the systemd units that the machine's role requires, and the units that kubeadm-ha configured. */
function units(facts: Facts, { role }: Listed, machine: MachineFacts): Found[] {
  const { stackless = false } = facts;
  const needed = { "control-plane": ["containerd", "kubelet"], worker: ["containerd", "kubelet"], etcd: ["etcd"] };
  const wanted = role === "load-balancer" ? [] : needed[role];
  const isOurs = ({ name, ours, enabled }: MachineFacts["units"][number]) =>
    wanted.includes(name) || ours || (name.startsWith("kubeadm-ha") && enabled !== "static");
  const found = machine.units.flatMap((unit): Found[] => {
    const { name, loaded, active, enabled } = unit;
    const enable = `'systemctl enable --now ${name}'`;
    const journal = `'journalctl -u ${name}'`;
    // The cluster does not depend on the other kubeadm-ha-* units, so their failure is never the root cause of another
    // problem.
    const isHelper = name.startsWith("kubeadm-ha") && name !== proxyService;
    // The load balancer on a control-plane node is not a cause of that node's other problems either.
    const isBalancer = name === proxyService || (role === "control-plane" && ["haproxy", "keepalived"].includes(name));
    const ownKind = isHelper ? "helper-service-down" : isBalancer ? "load-balancer-down" : undefined;
    const stopped = ownKind ?? "service-stopped";
    const failed = ownKind ?? "service-failed";
    // A failed backup is reported separately, with the error that the backup recorded.
    if (name === "kubeadm-ha-backup" && machine.backup?.error) return [];
    if (name === "kubeadm-ha-renew" && machine.renewalError) return [];
    if (isHelper && active === "failed")
      return [[failed, `${name} has failed`, `run ${journal} on the machine to find the reason`]];
    if (!isOurs(unit) || (stackless && name === "etcd" && machine.etcd)) return [];
    // A cluster that kubeadm-ha did not create may use a different container runtime.
    if (stackless && name === "containerd" && loaded === "not-found") return [];
    if (loaded === "masked")
      return [[stopped, `${name} is masked`, `run 'systemctl unmask ${name}' and ${enable} on the machine`]];
    if (loaded === "not-found")
      return [[stopped, `${name} is not installed`, `reinstall the same version of ${name} on the machine`]];
    const start = `run ${enable} on the machine; ${journal} shows why it stopped`;
    if (active === "inactive") return [[stopped, `${name} is stopped`, start]];
    if (active !== "active") return [[failed, `${name} is not running (systemd state: ${active})`, start]];
    return enabled === "disabled"
      ? [["service-disabled", `${name} is disabled and will not start after a reboot`, `run ${enable} on the machine`]]
      : [];
  });
  const balancer = machine.units.some(({ name, ours }) => ours && (name === "haproxy" || name === "nginx"));
  // The list is empty if systemd did not respond in time.
  const known = machine.whole && machine.units.length > 0;
  return runsBalancer(facts, { role }) && !balancer && !stackless && known
    ? [["load-balancer-misconfigured", "neither HAProxy nor NGINX is set up for this cluster", repair], ...found]
    : found;
}

function controlPlane(facts: Facts, listed: Listed, machine: MachineFacts): Found[] {
  const { apiServer, images, etcd, loops } = machine;
  const { kubernetesVersion } = facts;
  const found: Found[] = [];
  if (images["kube-apiserver"] === undefined)
    return [
      [
        "not-joined",
        "the machine is not a control-plane node: it has no kube-apiserver manifest",
        `run 'pulumi up' to join it as a control-plane node; if the manifest was deleted, ${repair}`,
      ],
    ];
  if (apiServer === undefined || apiServer.status === 0)
    found.push([
      "api-server-down",
      "kube-apiserver does not respond",
      "run 'crictl ps -a' and 'crictl logs' on the machine to find the reason",
    ]);
  // Skip this report if the local etcd member is unhealthy. That failure is reported separately, and it also makes the
  // API server not ready.
  else if (apiServer.status !== 200 && !(hasMember(facts, listed) && etcd?.healthy !== true))
    found.push([
      "api-server-down",
      `kube-apiserver is not ready: ${apiServer.failed.join(", ") || `HTTP status ${apiServer.status}`}`,
      `run 'kubectl -n kube-system logs kube-apiserver-${listed.name}' to find the reason`,
    ]);
  // Check the controller manager and the scheduler only if no API server failure was reported, because they exit
  // without an API server.
  else
    for (const [loop, status] of Object.entries(loops))
      if (status !== 200)
        found.push([
          "component-down",
          `${loop} is not healthy`,
          `run 'kubectl -n kube-system logs ${loop}-${listed.name}' to find the reason; ` +
            "a healthy replica on another node takes over meanwhile",
        ]);
  const mismatches = Object.entries(images).flatMap(([name, image]) => {
    const version = versionIn(image.split(":v")[1] ?? "");
    const differs = versionedPods.includes(name) && version !== undefined && version !== kubernetesVersion;
    return differs && kubernetesVersion !== undefined ? [`${name} ${version}`] : [];
  });
  if (mismatches.length > 0)
    found.push([
      "version-mismatch",
      `the node runs ${mismatches.join(", ")}, but the configured version is ${kubernetesVersion}`,
      "check whether the node was upgraded manually",
    ]);
  return found;
}

/** An unfinished operation changes the same files, and is reported separately. */
function drift({ drift = [], operations }: MachineFacts): Found[] {
  return operations.length > 0 ? [] : drift.map((each) => ["drift", describeDrift(each), repair]);
}

function host({ disks, swap, backup, duplicates = [], idleTimers = [], overrides = [] }: MachineFacts): Found[] {
  const found = duplicates.map((text): Found => ["manifest-duplicate", text, duplicateFix]);
  for (const text of overrides) found.push(["sysctl-overridden", text, overrideFix]);
  for (const name of idleTimers)
    found.push([
      "timer-idle",
      `${name} has no next run`,
      name === "kubeadm-ha-backup.timer"
        ? "correct backup.schedule, then run 'pulumi up'"
        : `run 'systemctl restart ${name}' on the machine`,
    ]);
  if (backup?.error)
    found.push([
      "backup-failed",
      `the last backup failed: ${backup.error}`,
      `run 'kubeadm-ha backup' to try again; see ${docs}/backup.md`,
    ]);
  for (const { path, free } of disks.filter(({ free }) => free < minFreeBytes))
    found.push([
      "disk-full",
      `the file system ${path} is nearly full: ${Math.round(free / 1024 ** 2)} MiB free`,
      "free disk space on the machine; etcd and the kubelet stop when the disk is full",
    ]);
  if (swap.length > 0)
    found.push([
      "swap-on",
      `swap is enabled: ${swap.join(", ")}`,
      "run 'swapoff -a' on the machine and remove swap from /etc/fstab; the kubelet does not start with swap enabled",
    ]);
  return found;
}
