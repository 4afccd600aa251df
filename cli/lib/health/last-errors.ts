// Adds the last error of each failing component to a report. A healthy cluster needs no further login for this.

import type { SshRoute } from "../../../components/remote/ssh-files";
import { docs } from "../../../components/util/manual";
import { collect, factLines } from "../facts/collect";
import { type OwnLogin, withEach } from "../ssh/ssh";
import type { Finding, Note } from "./finding";
import type { Report } from "./report";

type Entry = Finding | Note;

export interface Login {
  name: string;
  ssh: SshRoute | OwnLogin;
}

function componentOf({ kind, found }: Entry): string | undefined {
  switch (kind) {
    case "api-server-down":
      return "kube-apiserver";
    case "etcd-member-down":
    case "etcd-member-unhealthy":
      return "etcd";
    case "node-not-ready":
    case "node-missing":
      return "kubelet";
    case "dns-pod-down":
      return "coredns";
    // These descriptions start with the component's name.
    case "component-down":
    case "service-failed":
    case "helper-service-down":
    case "load-balancer-down":
      return found.split(" ")[0];
    default:
      return undefined;
  }
}

export async function withLastErrors(report: Report, logins: Login[]): Promise<Report> {
  const entries = [...report.findings, ...report.notes];
  const roles = new Map(report.machines.filter(({ reachable }) => reachable).map(({ name, role }) => [name, role]));
  const failing = logins
    .map((login) => ({
      ...login,
      args: entries.flatMap((each) => (each.on === login.name && componentOf(each)) || []),
    }))
    .filter(({ name, args }) => roles.has(name) && args.length > 0);
  const errors = new Map<string, string>();
  await withEach(failing, async ({ name, ssh, args }) => {
    const { stdout } = await collect(ssh, "errors", { args });
    for (const [component, ...words] of factLines(stdout)("error")) errors.set(`${name} ${component}`, words.join(" "));
  });
  const explain = <Each extends Entry>(entry: Each): Each => {
    const lastError = errors.get(`${entry.on} ${componentOf(entry)}`);
    return lastError ? { ...entry, lastError, ...recognize(lastError, entry.on, roles.get(entry.on)) } : entry;
  };
  return { ...report, findings: report.findings.map(explain), notes: report.notes.map(explain) };
}

/** Returns a better description and fix for the errors that have a known cause. */
function recognize(error: string, machine: string, role?: string): Pick<Entry, "found" | "fix"> | undefined {
  if (/^etcd .*tocommit\(\d+\) is out of range/.test(error))
    return {
      found: "the etcd member has lost acknowledged data; the machine was probably reverted to a snapshot",
      fix:
        "if the other members have quorum, " +
        (role === "etcd"
          ? `power the machine off, and replace it; see ${docs}/nodes.md`
          : "run 'kubeadm reset --force --skip-phases=remove-etcd-member' on the machine, and then " +
            `'kubeadm-ha repair --rejoin ${machine} --yes'`),
    };
  if (/^coredns .*Loop .*detected/.test(error))
    return {
      found: "the CoreDNS pod forwards queries to itself; the node probably has a loopback name server",
      fix: "list the upstream name servers in a file on every node, and set kubelet.resolvConf to its path",
    };
  return undefined;
}
