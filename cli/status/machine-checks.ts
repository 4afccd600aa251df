import { versionIn } from "../../components/util/versions";
import { reportingMember } from "./etcd";
import { type Facts, hasMember, isReachable, type Listed, type MachineFacts } from "./facts";

/** What was found, and what to do. */
export type Found = [found: string, fix: string];

/** The page that has more of most of it. */
export const page = "docs/operations.md";

/** The static pods that have the version of Kubernetes; others there are somebody else's. */
const parts = ["kube-apiserver", "kube-controller-manager", "kube-scheduler"];

/** Bytes below which a file system counts as full. */
const least = 1024 ** 3;

/** For one that the stack takes for a member. */
const again = "where it was in it, 'pulumi up --replace' of its …-join does";

/** What a machine itself shows that is not as the stack has it. Pure. */
export function machineFindings(facts: Facts, listed: Listed, machine: MachineFacts): Found[] {
  const isNode = listed.role === "control-plane" || listed.role === "worker";
  // Before that nothing else is as it will be.
  if (isNode && machine.whole && !hasJoined(machine))
    return [["it has not joined the cluster", `'pulumi up' has it join; ${again}`]];
  // What was not looked at is not missing.
  const missing = machine.whole
    ? [
        ...(listed.role === "control-plane" ? controlPlane(facts, listed, machine) : []),
        ...(hasMember(facts, listed) ? member(facts, machine) : []),
      ]
    : [["not all of it could be looked at in time", "look again; is it overloaded?"] as Found];
  return [
    ...units(facts, listed, machine),
    ...missing,
    ...(listed.role === "load-balancer" ? backends(facts, machine) : []),
    ...host(machine),
    ...certificates(facts, machine),
  ];
}

/** Whether a kubelet was ever let in there: its certificate stays from then on. */
function hasJoined({ certificates }: MachineFacts): boolean {
  return certificates.some(({ file }) => file.endsWith("/kubelet-client-current.pem"));
}

/** Whether a machine shows itself why its Node is not ready, or not there. */
export function explainsNode(machine: MachineFacts): boolean {
  if (!machine.whole) return false;
  const fails = (service: string) =>
    machine.units.some(({ name, loaded, active }) => name === service && loaded !== "not-found" && active !== "active");
  return !hasJoined(machine) || fails("kubelet") || fails("containerd");
}

/** Services that have to run by what a machine is; of a load balancer those that are ours, whichever they are. */
function units({ stackless = false }: Facts, { role }: Listed, machine: MachineFacts): Found[] {
  const needed = { "control-plane": ["containerd", "kubelet"], worker: ["containerd", "kubelet"], etcd: ["etcd"] };
  const wanted = role === "load-balancer" ? [] : needed[role];
  const isOurs = ({ name, ours, enabled }: MachineFacts["units"][number]) =>
    wanted.includes(name) || ours || (name.startsWith("kubeadm-ha") && enabled !== "static");
  const found = machine.units.flatMap((unit): Found[] => {
    const { name, loaded, active, enabled } = unit;
    const fix = `'systemctl enable --now ${name}' there`;
    // That of backups notes itself what went wrong.
    if (name === "kubeadm-ha-backup" && machine.backup?.error) return [];
    if (name.startsWith("kubeadm-ha") && active === "failed") return [[`${name} has failed`, journal(name)]];
    if (!isOurs(unit) || (stackless && name === "etcd" && machine.etcd)) return [];
    // Others have another container runtime.
    if (stackless && name === "containerd" && loaded === "not-found") return [];
    if (loaded === "masked") return [[`${name} is masked`, `'systemctl unmask ${name}' there, then ${fix}`]];
    if (loaded === "not-found")
      return [[`${name} is not installed`, "install it there again, in the version that it had"]];
    if (active !== "active")
      return [[`${name} is ${active === "inactive" ? "stopped" : active}`, `${fix}; ${journal(name)}`]];
    return enabled === "disabled" ? [[`${name} is disabled: it would not start with the machine`, fix]] : [];
  });
  const balancer = machine.units.some(({ name, ours }) => ours && (name === "haproxy" || name === "nginx"));
  return role === "load-balancer" && !balancer && !stackless && machine.whole
    ? [
        ["it has no load balancer of the stack", "'pulumi up --replace' of its …-configure makes it one again"],
        ...found,
      ]
    : found;
}

const journal = (unit: string) => `'journalctl -u ${unit}' there says why`;

function controlPlane(facts: Facts, listed: Listed, machine: MachineFacts): Found[] {
  const { apiServer, images, etcd, stopped, loops } = machine;
  const { kubernetesVersion } = facts;
  const found: Found[] = [];
  if (stopped)
    return [
      [
        "a restore has stopped its control plane, and was interrupted",
        // A restore stops all of them, and starts them last.
        facts.api.leaders["controller-manager"] !== undefined
          ? `the others went on, so have it made anew (${page}); to restore again would lose what was written since`
          : "run the same 'kubeadm-ha restore' again, or 'kubeadm-ha restore --undo'",
      ],
    ];
  if (images["kube-apiserver"] === undefined)
    return [["it is no control plane", `'pulumi up' has it join as one; ${again}`]];
  if (apiServer === undefined || apiServer.status === 0)
    found.push(["its API server does not answer", "'crictl ps -a' and 'crictl logs' there say more"]);
  // An API server works with the member beside it, whose own finding says it.
  else if (apiServer.status !== 200 && !(hasMember(facts, listed) && etcd?.healthy !== true))
    found.push([
      `its API server is not ready: ${apiServer.failed.join(", ") || `HTTP status ${apiServer.status}`}`,
      `'kubectl -n kube-system logs kube-apiserver-${listed.name}' says why`,
    ]);
  // Without an API to work by they end.
  else
    for (const [loop, status] of Object.entries(loops))
      if (status !== 200)
        found.push([
          `its ${loop} does not work`,
          `'kubectl -n kube-system logs ${loop}-${listed.name}' says why; the others' do meanwhile`,
        ]);
  const others = Object.entries(images).flatMap(([name, image]) => {
    const version = versionIn(image.split(":v")[1] ?? "");
    const differs = parts.includes(name) && version !== undefined && version !== kubernetesVersion;
    return differs && kubernetesVersion !== undefined ? [`${name} ${version}`] : [];
  });
  if (others.length > 0)
    found.push([`it runs ${others.join(", ")}, the stack has ${kubernetesVersion}`, "see who has upgraded it by hand"]);
  return found;
}

function member(facts: Facts, { etcd }: MachineFacts): Found[] {
  const teller = reportingMember(facts);
  if (etcd === undefined)
    return [["its member of etcd does not answer", "see its log there; it needs a fast disk with room"]];
  if (!teller?.members.some(({ id }) => id === etcd.id))
    return [["its etcd is another one than that of the others", `have the machine made anew: ${page}`]];
  // What all of them lack is a quorum, and said once.
  if (!etcd.healthy && etcd.leader === "0" && teller.healthy)
    return [["its member of etcd is cut off from the others", "see whether they reach each other at port 2380"]];
  if (!etcd.healthy && etcd.leader !== "0") return [["its member of etcd is not healthy", "see its log there"]];
  return [];
}

/** What a load balancer thinks of API servers that seem well, and whether it knows them all. */
function backends({ listed, machines }: Facts, { backends }: MachineFacts): Found[] {
  const controlPlanes = listed.filter(({ role }) => role === "control-plane").map(({ name }) => name);
  const isReady = (name: string) => {
    const machine = machines[name];
    return isReachable(machine) && machine.apiServer?.status === 200;
  };
  const down = backends.filter(({ name, status }) => status !== "UP" && isReady(name));
  const known = backends.map(({ name }) => name);
  const missing = known.length === 0 ? [] : controlPlanes.filter((name) => !known.includes(name));
  const more = known.filter((name) => !controlPlanes.includes(name));
  return [
    ...down.map(
      ({ name, status, check }): Found => [
        `it finds ${name} ${status.toLowerCase()} (${check}), which is ready itself`,
        `see whether it reaches ${name} at port 6443`,
      ],
    ),
    ...(missing.length + more.length > 0
      ? [
          [
            `the API servers that it knows are ${known.join(", ")}`,
            "'pulumi up --replace' of its …-configure tells it those of the list",
          ] as Found,
        ]
      : []),
  ];
}

function host({ disks, swap, interrupted, backup }: MachineFacts): Found[] {
  return [
    ...(backup?.error
      ? [[`its last backup failed: ${backup.error}`, "'kubeadm-ha backup' tries again: docs/backup.md"] as Found]
      : []),
    ...disks
      .filter(({ free }) => free < least)
      .map(
        ({ path, free }): Found => [
          `its file system ${path} is nearly full: ${Math.round(free / 1024 ** 2)} MiB are left`,
          "make room there; etcd and kubelet end where there is none",
        ],
      ),
    ...(swap.length > 0
      ? [
          [
            `swap is on again: ${swap.join(", ")}`,
            "'swapoff -a' there, and out of /etc/fstab with it: the kubelet does not start beside it",
          ] as Found,
        ]
      : []),
    ...(interrupted
      ? [["a roll-out is under way there, or was interrupted", "'pulumi up' goes on with it"] as Found]
      : []),
  ];
}

function certificates(facts: Facts, { certificates }: MachineFacts): Found[] {
  const { now } = facts;
  return certificates.flatMap(({ file, ...validity }): Found[] => {
    const state = ending(now, validity);
    return state === undefined ? [] : [[`its certificate ${file} ${state}`, renewal(facts, file)]];
  });
}

/** In the last twelfth of its life a certificate should have been renewed, by whomever. */
export function ending(now: number, { begins, expires }: { begins: number; expires: number }): string | undefined {
  if (expires - now >= (expires - begins) / 12) return undefined;
  const days = Math.floor((expires - now) / 86_400_000);
  return days < 0 ? `ended ${-days} days ago` : `ends in ${days} days`;
}

function renewal({ listed, etcdEndpoints }: Facts, file: string): string {
  if (file.startsWith("/var/lib/kubelet/")) return "the kubelet renews it; 'journalctl -u kubelet' there says why not";
  if (/(^|-|\/)ca\.crt$/.test(file)) return "a CA is not renewed by itself: docs/security.md";
  if (/\/pki\/(etcd\/|apiserver-etcd-client)/.test(file)) {
    if (etcdEndpoints) return "whoever sees to that etcd renews it: docs/etcd.md";
    if (listed.some(({ role }) => role === "etcd")) return "'pulumi up' puts a new one in its place: docs/etcd.md";
  }
  return "'kubeadm certs renew all' there, then restart the static pods: docs/security.md";
}

/** What the Node of a machine shows that is not as the stack has it. Pure. */
export function nodeFindings({ api: { nodes }, machines, kubernetesVersion }: Facts, { name, role }: Listed): Found[] {
  if (nodes === undefined || (role !== "control-plane" && role !== "worker")) return [];
  const node = nodes.find((each) => each.name === name);
  const machine = machines[name];
  const explained = isReachable(machine) && explainsNode(machine);
  if (node === undefined)
    return explained ? [] : [["it has no Node", "reboot it: that registers it again, and its pod network"]];

  const more = `'kubectl describe node ${name}' says more`;
  const found: Found[] = [];
  if (!node.ready && !explained) found.push([`its Node is not ready: ${node.conditions.join("; ")}`, more]);
  // The machine itself has said what came of its backup, where it was asked.
  const conditions = node.conditions.filter((type) => machine === undefined || type !== "EtcdBackupFailed");
  if (node.ready && conditions.length > 0) found.push([`its Node has ${conditions.join(", ")}`, more]);
  if (!node.schedulable)
    found.push(["its Node is cordoned", `'kubectl uncordon ${name}', unless somebody is at work on it`]);
  if (kubernetesVersion !== undefined && node.version !== kubernetesVersion)
    found.push([
      `its kubelet is of version ${node.version}, the stack has ${kubernetesVersion}`,
      `install ${kubernetesVersion} there again, and see what changed it: an upgrade of packages, say`,
    ]);
  return found;
}
