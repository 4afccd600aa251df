import { docs } from "../../../components/util/manual";
import { quorumOf } from "../../../components/util/quorum";
import { runsBalancer } from "../roles";
import { ending, renewNow, renewWithKubeadm } from "./certificates";
import { etcdReport } from "./etcd";
import { findMinority } from "./etcd-member";
import { type Facts, isReachable, type Listed } from "./facts";
import type { Finding, Found } from "./finding";
import { machineFindings } from "./machine-checks";
import { nodeFindings } from "./node-checks";
import { allowlistFindings, outdatedFindings } from "./outdated";
import { excludedBalancers, foreignHolders, virtualAddress } from "./virtual-address";

/**
 * Returns all problems of the cluster, the most severe first. Obvious consequences are omitted. For example, if a
 * machine is down, its Node is not also reported as not ready.
 */
export function findProblems(facts: Facts): Finding[] {
  const all = [
    ...apiFindings(facts),
    ...etcdFindings(facts),
    ...virtualIpFindings(facts),
    ...excludedBalancers(facts).map(([name, found]) => finding("degraded", name, found)),
    ...facts.listed.flatMap((machine) => listedMachineFindings(facts, machine)),
    ...unlistedNodeFindings(facts),
    ...allowlistFindings(facts),
    ...outdatedFindings(facts),
  ];
  return [
    ...all.filter(({ severity }) => severity !== "degraded"),
    ...all.filter(({ severity }) => severity === "degraded"),
  ];
}

function finding(severity: Finding["severity"], on: string, [kind, found, fix, certificate]: Found): Finding {
  return { severity, on, kind, found, fix, certificate };
}

function apiFindings(facts: Facts): Finding[] {
  const { api, now } = facts;
  const found: Finding[] = [];
  const { begins = 0, expires = Number.POSITIVE_INFINITY } = api;
  const expiry = ending(now, { begins, expires });
  if (expiry !== undefined)
    found.push(
      finding(expires < now && api.by === undefined ? "unknown" : "degraded", "API", [
        expires < now ? "admin-certificate-expired" : "certificate-expiring",
        `the client certificate in the admin kubeconfig ${expiry}`,
        "run 'pulumi up' to renew it",
      ]),
    );
  // The API rejects an expired client certificate, so the other checks would only report that rejection.
  if (expires < now && api.by === undefined) return found;
  if (api.failure !== undefined) found.push(endpointFinding(facts));
  else if (api.nodes === undefined)
    found.push(
      finding("unknown", "API", [
        "api-forbidden",
        "the user of this kubeconfig cannot list Nodes",
        "use an admin kubeconfig; 'pulumi up' renews the kubeconfig of the stack",
      ]),
    );
  // Report a missing leader only if the API works, because the leader election Leases are read from the API.
  for (const loop of api.nodes === undefined || api.failure !== undefined ? [] : ["controller-manager", "scheduler"])
    if (api.leaders[loop] === undefined)
      found.push(
        finding("degraded", "API", [
          "no-leader",
          `kube-${loop} has no leader`,
          `wait 15 s for another replica to take over; then check 'kubectl -n kube-system logs kube-${loop}-…'`,
        ]),
      );
  if (api.dns === 0)
    found.push(
      finding("degraded", "API", [
        "dns-down",
        "cluster DNS is down: no CoreDNS replica is ready",
        "run 'kubectl -n kube-system describe pods -l k8s-app=kube-dns' to find the reason",
      ]),
    );
  return found;
}

/** Explains a failed request to the API endpoint. The advice depends on whether machines and API servers respond. */
function endpointFinding({ api, machines, stackless }: Facts): Finding {
  const reachable = Object.values(machines).filter(isReachable);
  const ready = reachable.filter(({ apiServer }) => apiServer?.status === 200).length;
  const nothingResponds = reachable.length === 0 && api.nodes === undefined;
  const found = `the endpoint ${api.endpoint} is unavailable from this computer: ${api.failure}`;
  // Without SSH access, the TLS error is the only evidence that the server's certificate has expired.
  if (nothingResponds && /certificate has expired/.test(api.failure ?? ""))
    return finding("unknown", "API", ["certificate-expired", found, stackless ? renewWithKubeadm : renewNow]);
  if (nothingResponds)
    return finding("unknown", "API", [
      "cluster-unreachable",
      found,
      "check the network connection from this computer to the cluster; no other part of the cluster responds either",
    ]);
  if (ready === 0)
    return finding("broken", "API", [
      "api-down",
      found,
      "check kube-apiserver on the control-plane nodes with 'crictl ps -a' and 'crictl logs'",
    ]);
  const servers = ready === 1 ? "1 API server is" : `${ready} API servers are`;
  return finding("broken", "API", [
    "endpoint-unreachable",
    found,
    `check the load balancer and the network path to it, because ${servers} ready`,
  ]);
}

/**
 * Checks that exactly one load balancer holds the virtual IP. A missing holder is not reported while a load balancer is
 * unreachable or its inspection is incomplete, because that load balancer may hold the IP.
 */
function virtualIpFindings(facts: Facts): Finding[] {
  const foreign = foreignHolders(facts);
  if (foreign.length > 0) return foreign.map((found) => finding("degraded", "load balancers", found));
  const shared = virtualAddress(facts);
  const balancers = facts.listed.filter((each) => runsBalancer(facts, each)).map(({ name }) => facts.machines[name]);
  const all = balancers.every((machine) => isReachable(machine) && machine.whole);
  if (shared === undefined || shared.holders.length === 1 || (shared.holders.length === 0 && !all)) return [];
  const { address, holders } = shared;
  const fix = "check that keepalived is running, and that VRRP (IP protocol 112) is allowed between the load balancers";
  const found: Found =
    holders.length === 0
      ? ["virtual-ip-unassigned", `no load balancer holds the virtual IP ${address}`, fix]
      : ["virtual-ip-conflict", `more than one load balancer holds the virtual IP ${address}`, fix];
  return [finding("degraded", holders.join(", ") || "load balancers", found)];
}

const regainQuorum = `start or reconnect the failed members with their data; if they are permanently lost, see ${docs}/recovery.md`;

function minorityFindings(facts: Facts): Finding[] {
  const { running, all = 0 } = findMinority(facts) ?? {};
  const found = `quorum is lost: ${running} of ${all} members are running, ${quorumOf(all)} are needed`;
  return running === undefined ? [] : [finding("broken", "etcd", ["etcd-quorum-lost", found, regainQuorum])];
}

function etcdFindings(facts: Facts): Finding[] {
  const etcd = etcdReport(facts);
  if (etcd === undefined) return minorityFindings(facts);
  const { voters, healthy, quorum, bytes, quotaBytes = Number.POSITIVE_INFINITY } = etcd;
  const broken: Found[] = [];
  const degraded: Found[] = [];
  // A member forgets its leader within seconds of losing quorum.
  const hasLeader = Object.values(facts.machines).some((each) => isReachable(each) && each.etcd?.overloaded);
  if (healthy === 0 && !hasLeader)
    broken.push([
      "etcd-quorum-lost",
      `quorum is lost: ${healthy} of ${voters} members are healthy, ${quorum} are needed`,
      regainQuorum,
    ]);
  for (const alarm of etcd.errors.filter((error) => /alarm/i.test(error)))
    broken.push(
      /CORRUPT/.test(alarm)
        ? [
            "etcd-corrupt",
            `the data of one member differs from the other members: ${alarm}`,
            `replace the machine of that member; see ${docs}/nodes.md`,
          ]
        : ["etcd-full", `writes are rejected because of an alarm: ${alarm}`, "run 'kubeadm-ha defrag' to free space"],
    );
  if (bytes > 0.8 * quotaBytes)
    degraded.push([
      "etcd-nearly-full",
      `the database uses ${Math.round((100 * bytes) / quotaBytes)}% of its quota; etcd rejects writes at 100%`,
      "delete unneeded objects and run 'kubeadm-ha defrag', or increase etcd.quotaBackendBytes",
    ]);
  for (const { name, id, peer } of etcd.unlisted)
    degraded.push([
      "etcd-member-unlisted",
      `the member ${name} (${peer}) is not in the cluster's machine list`,
      `add its machine to the configuration, or run 'etcdctl member remove ${id}' on a machine that runs etcd`,
    ]);
  for (const name of etcd.learners)
    degraded.push([
      "etcd-learner",
      `the member ${name} is still a learner and cannot vote`,
      "wait for its join to finish; if the join was interrupted, run 'pulumi up'",
    ]);
  return [
    ...broken.map((found) => finding("broken", "etcd", found)),
    ...degraded.map((found) => finding("degraded", "etcd", found)),
  ];
}

function listedMachineFindings(facts: Facts, listed: Listed): Finding[] {
  const { name } = listed;
  const machine = facts.machines[name];
  // While the API is down, the status of a Node is not updated, so a machine that is down still appears as Ready.
  const isNodeReady = facts.api.failure === undefined && facts.api.nodes?.find((each) => each.name === name)?.ready;
  if (machine && !isReachable(machine))
    return [finding("degraded", name, unreachable(machine.unreachable, isNodeReady))];
  const own = [...(machine ? machineFindings(facts, listed, machine) : []), ...nodeFindings(facts, listed)];
  return own.map((found) => finding("degraded", name, found));
}

function unreachable(reason: string, isNodeReady = false): Found {
  if (/permission denied|sudo|password/i.test(reason))
    return ["ssh-failed", `the SSH login was refused: ${reason}`, "check the SSH user and key for this machine"];
  if (/host key verification failed|identification has changed/i.test(reason))
    return [
      "ssh-failed",
      `the SSH host key is not the expected key: ${reason}`,
      "if the machine was reinstalled, set its new hostKey in the configuration",
    ];
  if (/banner|no answer within/i.test(reason))
    return [
      "machine-down",
      `unreachable over SSH: ${reason}`,
      "the machine is probably overloaded or frozen; if it does not recover, power it off and on",
    ];
  if (isNodeReady)
    return [
      "ssh-failed",
      `unreachable over SSH, although the Node is Ready: ${reason}`,
      "check that the machine is up, because a Node stays Ready for a minute after a failure; then check sshd",
    ];
  return [
    "machine-down",
    `unreachable over SSH: ${reason}`,
    `start the machine or restore its network; if it is permanently lost, see ${docs}/nodes.md`,
  ];
}

function unlistedNodeFindings({ api: { nodes = [] }, listed, tokenJoin }: Facts): Finding[] {
  return nodes
    .filter(({ controlPlane }) => controlPlane || !tokenJoin)
    .filter(({ name }) => !listed.some((machine) => machine.name === name))
    .map(({ name }) =>
      finding("degraded", name, [
        "node-unlisted",
        "the Node is not in the cluster's machine list",
        `add its machine to the configuration, or run 'kubectl drain ${name}' and 'kubectl delete node ${name}'`,
      ]),
    );
}
