import type { SshLogin, SshRoute } from "../../../components/remote/ssh-files";
import { collect, factLines } from "../facts/collect";
import { nodeFacts } from "../facts/node";
import { printable } from "../output";
import { knownHostsName } from "../ssh/known-hosts";
import { withEach } from "../ssh/ssh";
import { loginError } from "./host-keys";

/** A machine for a new cluster, with the facts from which its settings are chosen. */
export interface Inspected extends Pick<SshLogin, "host" | "port" | "user" | "hostKey"> {
  hostname: string;
  kernel: string;
  cpus: number;
  /** In MiB. */
  memory: number;
  /** The ID and the version in /etc/os-release, such as `debian 13`. */
  system: string;
  /** The machine's addresses with their prefix lengths, such as `192.0.2.11/24`. */
  addresses: string[];
  /** The destinations of its routes, as CIDRs. */
  routes: string[];
  nameServers?: string[];
  /** Whether the distribution's containerd package is installed. It conflicts with Docker's package. */
  hasContainerd: boolean;
}

/** Inspects all machines in parallel. Returns an error message for each machine that is unreachable or in use. */
export function inspect(routes: SshRoute[]): Promise<(Inspected | string)[]> {
  return withEach(
    routes.map((ssh) => ({ ssh })),
    ({ ssh }) => inspectOne(ssh),
  );
}

async function inspectOne(route: SshRoute): Promise<Inspected | string> {
  const { stdout, stderr } = printable(await collect(route, "node", { args: ["host"] }));
  const facts = nodeFacts(stdout);
  if (facts === undefined) return loginError(route, stderr);
  if (facts.node !== "" || facts.ours)
    return `${knownHostsName(route.login)}: the machine is already a Kubernetes node; remove it from its cluster, or use 'kubeadm-ha adopt'`;
  const of = (word: string): string[] => factLines(stdout)(word).map((values) => values.join(" "));
  const { host, port, user, hostKey } = route.login;
  return {
    ...{ host, port, user },
    // Pulumi cannot verify an RSA host key with a current sshd. The other key was read over a verified connection.
    hostKey: (hostKey.startsWith("ssh-rsa") && facts.hostKey) || hostKey,
    hostname: of("hostname")[0],
    kernel: of("kernel")[0],
    cpus: Number(of("cpus")[0]),
    memory: Number(of("memory")[0]),
    system: of("system")[0].trim(),
    addresses: of("address"),
    routes: of("route"),
    nameServers: of("nameserver"),
    hasContainerd: of("containerd").length > 0,
  };
}
