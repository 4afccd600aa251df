import { parseCluster, kubeconfig as render, withNodeServers, withServer } from "../../components/kubeadm/kubeconfig";
import type { ListedCluster } from "../../components/remote/inventory";
import { normalizeEndpoint, socketAddress } from "../../components/util/addresses";
import { docs } from "../../components/util/manual";
import { visible } from "../../components/util/problems";
import type { FlagValues } from "../lib/command";
import { isJson } from "../lib/flags";
import { hasExpired, newCredential, parseLifetime } from "../lib/kubeconfig/credential";
import { merging, replacing, userKubeconfig, writePrivate } from "../lib/kubeconfig/file";
import { columns, printJson, say } from "../lib/output";
import { readCluster } from "../lib/stack/stack";
import { issue, list, revoke } from "./bindings";
import type { kubeconfig, kubeconfigIssue, kubeconfigList, kubeconfigRevoke } from "./command";

export async function writeAdministrator(flags: FlagValues<typeof kubeconfig.flags>): Promise<number> {
  const cluster = await readCluster(flags);
  const { file, content, description } = destination(cluster, flags, "kubeadm-ha-admin", "kubeconfig.yaml");
  writePrivate(file, content(cluster.kubeconfig));
  say(`wrote the administrator's kubeconfig to ${description}`);
  return 0;
}

export async function writeIssued(flags: FlagValues<typeof kubeconfigIssue.flags>, [name]: string[]): Promise<number> {
  const { role, namespace } = flags;
  const lifetime = parseLifetime(flags.ttl);
  const credential = { ...newCredential(name, lifetime), role, namespace };
  if (role === undefined || !/^\w[\w:.-]*$/.test(role))
    throw new Error(
      `--role ${role === undefined ? "is missing" : `"${visible(role)}" is invalid`}; expected: a role such as view`,
    );
  if (namespace !== undefined && !/^[a-z0-9][a-z0-9-]{0,62}$/.test(namespace))
    throw new Error(
      `--namespace "${visible(namespace)}" is invalid; allowed: up to 63 lowercase letters, digits and hyphens`,
    );
  const cluster = await readCluster(flags);
  const { host, port, caCertificate } = parseCluster(cluster.kubeconfig);
  const values = {
    clusterName: cluster.name,
    endpoint: socketAddress(host, port),
    caCertificate,
    user: name,
    namespace,
  };
  const { file, content, description } = destination(cluster, flags, name, `${name}.kubeconfig.yaml`);
  // Refuse an unsuitable file before anything is granted.
  content(render(values));
  writePrivate(file, content(render({ ...values, ...(await issue(cluster, credential, lifetime)) })));
  say(`wrote a kubeconfig for ${credential.user} to ${description}; it expires at ${credential.expires}`);
  return 0;
}

interface Destination {
  file: string;
  description: string;
  /** Returns the file's new content. Throws if anything in the file would be lost. */
  content(kubeconfig: string): string;
}

function destination(
  { name, kubeconfigEndpoint, nodeLocal, machines }: ListedCluster,
  flags: FlagValues<typeof kubeconfig.flags>,
  user: string,
  own: string,
): Destination {
  const { merge, file = merge ? userKubeconfig() : own } = flags;
  const context = `${user}@${name}`;
  const nodes = machines
    .filter(({ role }) => role === "control-plane")
    .map(({ name, ssh }) => ({ name, host: ssh.login.host }));
  return {
    file,
    description: merge ? `${file}, as the context ${context}` : file,
    content(text) {
      const internal = nodeLocal ? withNodeServers(text, nodes) : text;
      const exported = kubeconfigEndpoint ? withServer(internal, normalizeEndpoint(kubeconfigEndpoint)) : internal;
      return merge ? merging(file, exported, context) : replacing(file, exported);
    },
  };
}

export async function printList(flags: FlagValues<typeof kubeconfigList.flags>): Promise<number> {
  const json = isJson(flags);
  const kubeconfigs = await list(await readCluster(flags));
  const rows = kubeconfigs.map((each) => [
    each.name,
    each.role ?? "",
    each.namespace ?? "(all)",
    hasExpired(each) ? "expired" : each.expires,
    each.user,
  ]);
  const table = columns([["NAME", "ROLE", "NAMESPACE", "EXPIRES", "USER"], ...rows]).join("\n");
  if (json) printJson({ kubeconfigs });
  else process.stdout.write(`${table}\n`);
  return 0;
}

export async function revokeAll(flags: FlagValues<typeof kubeconfigRevoke.flags>, [name]: string[]): Promise<number> {
  const cluster = await readCluster(flags);
  const found = (await list(cluster)).filter((each) => each.name === name || each.user === name);
  if (found.length === 0)
    throw new Error(
      `no issued kubeconfig matches "${visible(name)}"; see 'kubeadm-ha kubeconfig list'. Only a rotation revokes the ` +
        `administrator's kubeconfig (${docs}/certificates.md)`,
    );
  for (const credential of found) {
    await revoke(cluster, credential);
    say(`revoked ${credential.user}`);
  }
  return 0;
}
