import { etcdReport } from "./etcd";
import { type Facts, isReachable, type Listed, type NodeFacts } from "./facts";
import { ending, type Found, machineFindings, nodeFindings, page } from "./machine-checks";
import { virtualAddress } from "./virtual-address";

/** Something that is not as it should be. */
export interface Finding {
  /**
   * `degraded`: the cluster serves, and can do without what failed. `broken`: it does not, or takes no writes.
   * `unknown`: what would tell does not answer.
   */
  severity: "degraded" | "broken" | "unknown";
  /** The machine that has it, or `API`, `etcd`. */
  on: string;
  /** What was found. */
  found: string;
  /** What to do. */
  fix: string;
}

/**
 * All that is not as it should be, the worst first. What follows from something else is not said again: of a machine
 * that is dead, that its Node is not ready and that load balancers find it down. Pure.
 */
export function findProblems(facts: Facts): Finding[] {
  const findings = [
    ...ofApi(facts),
    ...ofEtcd(facts),
    ...ofAddress(facts),
    ...facts.listed.flatMap((machine) => ofListed(facts, machine)),
  ];
  const all = [...findings, ...ofOthers(facts)];
  return [
    ...all.filter(({ severity }) => severity !== "degraded"),
    ...all.filter((each) => each.severity === "degraded"),
  ];
}

function ofApi({ api, machines, now }: Facts): Finding[] {
  const found: Finding[] = [];
  const { begins = 0, expires = Number.POSITIVE_INFINITY } = api;
  const end = ending(now, { begins, expires });
  if (end !== undefined)
    found.push({
      severity: expires < now ? "unknown" : "degraded",
      on: "API",
      found: `the certificate of its administrator ${end}`,
      fix: "'pulumi up' renews it; where the keys of the CAs are on machines alone: --replace '**-sign-admin'",
    });
  // Who is let in nowhere knows nothing else.
  if (expires < now) return found;
  const looked = Object.values(machines).filter(isReachable);
  if (api.failure !== undefined) {
    const ready = looked.filter(({ apiServer }) => apiServer?.status === 200).length;
    const nobody = looked.length === 0 && api.nodes === undefined;
    found.push({
      severity: nobody ? "unknown" : "broken",
      on: "API",
      found: `${api.endpoint} does not serve from here: ${api.failure}`,
      fix: nobody
        ? "see whether this machine reaches that address at all; nothing else of the cluster answers either"
        : ready > 0
          ? `${ready} API servers are ready: see to the load balancer in front of them, and to the way there`
          : "see what is wrong with the API servers below",
    });
  } else if (api.nodes === undefined) {
    found.push({
      severity: "unknown",
      on: "API",
      found: "it does not tell its Nodes to this user",
      fix: "use the kubeconfig of an administrator; 'pulumi up' renews that of the stack",
    });
  }
  // A lease of one that died is taken over within seconds; only where all can be asked is it known that nobody did.
  for (const loop of api.nodes === undefined || api.failure !== undefined ? [] : ["controller-manager", "scheduler"])
    if (api.leaders[loop] === undefined)
      found.push({
        severity: "degraded",
        on: "API",
        found: `no ${loop} is at work`,
        fix: `wait for 15 s, in which another one takes over; then see 'kubectl -n kube-system logs kube-${loop}-…'`,
      });
  if (api.dns === 0)
    found.push({
      severity: "degraded",
      on: "API",
      found: "cluster DNS is down: no replica of CoreDNS is ready",
      fix: "'kubectl -n kube-system describe pods -l k8s-app=kube-dns' says why",
    });
  return found;
}

/** Who has the address that load balancers share; where one of them does not answer, nobody may seem to. */
function ofAddress(facts: Facts): Finding[] {
  const shared = virtualAddress(facts);
  const all = facts.listed.every(({ name, role }) => role !== "load-balancer" || isReachable(facts.machines[name]));
  if (shared === undefined || shared.holders.length === 1 || (shared.holders.length === 0 && !all)) return [];
  const { address, holders } = shared;
  return [
    {
      severity: "degraded",
      on: holders.join(", ") || "load balancers",
      found: holders.length === 0 ? `nobody has ${address}` : `each of them has ${address}`,
      fix: "see that keepalived runs, and that VRRP (IP protocol 112) gets from one to the other",
    },
  ];
}

function ofEtcd(facts: Facts): Finding[] {
  const etcd = etcdReport(facts);
  if (etcd === undefined) return [];
  const finding = (severity: Finding["severity"], found: string, fix: string) => ({ severity, on: "etcd", found, fix });
  const { voters, healthy, quorum, bytes, quotaBytes = Number.POSITIVE_INFINITY } = etcd;
  const lost = `it has lost its quorum: ${healthy} of ${voters} members are healthy, ${quorum} are needed`;
  const alarms = etcd.errors.filter((error) => /alarm/i.test(error));
  const isCorrupt = (alarm: string) => /CORRUPT/.test(alarm);
  return [
    ...(healthy === 0 ? [finding("broken", lost, `bring members back with their disks: ${page}`)] : []),
    ...alarms.map((alarm) =>
      isCorrupt(alarm)
        ? finding("broken", `a member has other data than the others: ${alarm}`, `have its machine made anew: ${page}`)
        : finding("broken", `it takes no writes: ${alarm}`, "'kubeadm-ha defrag' frees space in it"),
    ),
    ...(bytes > 0.8 * quotaBytes
      ? [
          finding(
            "degraded",
            `its database has ${Math.round((100 * bytes) / quotaBytes)} % of the size at which it takes no more writes`,
            "see what fills it; 'kubeadm-ha defrag' frees what is deleted; etcd.quotaBackendBytes is the limit",
          ),
        ]
      : []),
    ...etcd.unlisted.map(({ name, id, peer }) =>
      finding(
        "degraded",
        `the member ${name} (${peer}) is in no list`,
        `add its machine to the list, or 'etcdctl member remove ${id}' on a machine with a member`,
      ),
    ),
    ...etcd.learners.map((name) =>
      finding("degraded", `${name} has no vote yet`, "it gets it at the end of its join; 'pulumi up' repeats one"),
    ),
  ];
}

function ofListed(facts: Facts, listed: Listed): Finding[] {
  const { name } = listed;
  const machine = facts.machines[name];
  const node = facts.api.nodes?.find((each) => each.name === name);
  const finding = (found: string, fix: string): Finding => ({ severity: "degraded", on: name, found, fix });
  if (machine && !isReachable(machine)) return [finding(...unreachable(machine.unreachable, node))];
  const own = [...(machine ? machineFindings(facts, listed, machine) : []), ...nodeFindings(facts, listed)];
  return own.map(([found, fix]) => finding(found, fix));
}

function unreachable(reason: string, node?: NodeFacts): Found {
  if (/permission denied|sudo|password/i.test(reason))
    return [`its login is refused: ${reason}`, "see the key and the user that the stack has for it"];
  if (/host key verification failed|identification has changed/i.test(reason))
    return [
      `another machine answers there: ${reason}`,
      "where it was installed again, put its new hostKey into the list",
    ];
  if (/banner|no answer within/i.test(reason))
    return [
      `it does not answer: ${reason}`,
      "its kernel does: it is overloaded, or frozen; where it stays so, switch it off and on",
    ];
  const alive = node?.ready ? "; its Node is ready" : "";
  return [
    `it does not answer: ${reason}${alive}`,
    alive
      ? "see to its sshd, without which 'pulumi up' cannot reach it"
      : `start it; where it is lost for good: ${page}`,
  ];
}

/** Nodes that no list has, by the API. */
function ofOthers({ api: { nodes = [] }, listed }: Facts): Finding[] {
  return nodes
    .filter(({ name }) => !listed.some((machine) => machine.name === name))
    .map(({ name }) => ({
      severity: "degraded",
      on: name,
      found: "its Node is in no list",
      fix: `add its machine to the list, or 'kubectl drain ${name}' and 'kubectl delete node ${name}'`,
    }));
}
