import { parseArgs } from "node:util";
import { parseCluster, kubeconfig as render, withServer } from "../../components/kubeadm/kubeconfig";
import type { ListedCluster } from "../../components/remote/inventory";
import { normalizeEndpoint, socketAddress } from "../../components/util/addresses";
import { docs } from "../../components/util/manual";
import { visible } from "../../components/util/problems";
import { type Command, isJson } from "../lib/command";
import { hasExpired, newCredential, parseLifetime } from "../lib/kubeconfig/credential";
import { merging, replacing, userKubeconfig, writePrivate } from "../lib/kubeconfig/file";
import { columns, say } from "../lib/output";
import { clusterOptions, readCluster } from "../lib/stack/stack";
import { issue, list, revoke } from "./bindings";

const usage = `usage: kubeadm-ha kubeconfig [--file FILE] [--merge] [--stack STACK] [--cluster NAME]
       kubeadm-ha kubeconfig issue NAME --role ROLE [--namespace NAMESPACE] [--ttl DURATION] [--file FILE] [--merge]
       kubeadm-ha kubeconfig list [--output text|json]
       kubeadm-ha kubeconfig revoke NAME|USER

Without an action, writes the stack's administrator kubeconfig. 'issue' writes a kubeconfig for a person or a pipeline,
with its own user and role binding. 'revoke' deletes the bindings of all kubeconfigs for NAME, or of one USER that 'list'
shows. These three actions need SSH access to a control-plane node. Files get the mode 0600.

  --file FILE             the file to write (default: kubeconfig.yaml, or NAME.kubeconfig.yaml for 'issue')
  --merge                 add or update one context, and keep all other entries; FILE then defaults to kubectl's file
  --role ROLE             a ClusterRole, such as view, edit or cluster-admin, or a Role in NAMESPACE
  --namespace NAMESPACE   grant the role only in this namespace (default: the whole cluster)
  --ttl DURATION          the lifetime, from 1m to 720h (default: 24h)
  --output FORMAT         text or json (default: text)
  --stack STACK           the stack (default: the selected stack)
  --cluster NAME          the cluster, if the stack has several

Exit status: 0 on success, 2 on an error.
`;

const text = { type: "string" } as const;
const options = {
  ...clusterOptions,
  file: text,
  merge: { type: "boolean" },
  role: text,
  namespace: { ...text, short: "n" },
  ttl: text,
  output: { ...text, short: "o" },
} as const;
type Flags = ReturnType<typeof parseArgs<{ options: typeof options }>>["values"];

const actions: Record<string, { names: number; flags: string[]; run(flags: Flags, name: string): Promise<void> }> = {
  "": { names: 0, flags: ["file", "merge"], run: writeAdministrator },
  issue: { names: 1, flags: ["file", "merge", "role", "namespace", "ttl"], run: writeIssued },
  list: { names: 0, flags: ["output"], run: printList },
  revoke: { names: 1, flags: [], run: revokeAll },
};

export const kubeconfig: Command = {
  summary: "write the administrator's kubeconfig, or issue, list and revoke personal kubeconfigs",
  usage,
  async run(args) {
    const { values, positionals } = parseArgs({ args, options, allowPositionals: true });
    const [verb = "", ...names] = positionals;
    if (!Object.hasOwn(actions, verb))
      throw new Error(`unknown action "${verb}"; expected: issue, list, revoke, or no action`);
    const action = actions[verb];
    const help = "see 'kubeadm-ha kubeconfig --help'";
    if (names.length !== action.names)
      throw new Error(`'${verb}' takes ${action.names ? "one name" : "no name"}; ${help}`);
    const stray = Object.keys(values).find((flag) => !(flag in clusterOptions) && !action.flags.includes(flag));
    if (stray) throw new Error(`--${stray} does not apply ${verb ? `to '${verb}'` : "without an action"}; ${help}`);
    await action.run(values, names[0]);
    return 0;
  },
};

async function writeAdministrator(flags: Flags): Promise<void> {
  const cluster = await readCluster(flags);
  const { file, content, description } = destination(cluster, flags, "kubeadm-ha-admin", "kubeconfig.yaml");
  writePrivate(file, content(cluster.kubeconfig));
  say(`wrote the administrator's kubeconfig to ${description}`);
}

async function writeIssued(flags: Flags, name: string): Promise<void> {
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
}

interface Destination {
  file: string;
  description: string;
  /** Returns the file's new content. Throws if anything in the file would be lost. */
  content(kubeconfig: string): string;
}

function destination(
  { name, kubeconfigEndpoint }: ListedCluster,
  flags: Flags,
  user: string,
  own: string,
): Destination {
  const { merge, file = merge ? userKubeconfig() : own } = flags;
  const context = `${user}@${name}`;
  return {
    file,
    description: merge ? `${file}, as the context ${context}` : file,
    content(internal) {
      const exported = kubeconfigEndpoint ? withServer(internal, normalizeEndpoint(kubeconfigEndpoint)) : internal;
      return merge ? merging(file, exported, context) : replacing(file, exported);
    },
  };
}

async function printList(flags: Flags): Promise<void> {
  const json = isJson(flags.output);
  const kubeconfigs = await list(await readCluster(flags));
  const rows = kubeconfigs.map((each) => [
    each.name,
    each.role ?? "",
    each.namespace ?? "(all)",
    hasExpired(each) ? "expired" : each.expires,
    each.user,
  ]);
  const table = columns([["NAME", "ROLE", "NAMESPACE", "EXPIRES", "USER"], ...rows]).join("\n");
  process.stdout.write(`${json ? JSON.stringify({ kubeconfigs }, undefined, 2) : table}\n`);
}

async function revokeAll(flags: Flags, name: string): Promise<void> {
  const cluster = await readCluster(flags);
  const found = (await list(cluster)).filter((each) => each.name === name || each.user === name);
  if (found.length === 0)
    throw new Error(
      `no issued kubeconfig matches "${visible(name)}"; see 'kubeadm-ha kubeconfig list'. Only a rotation revokes the ` +
        `administrator's kubeconfig (${docs}/rotation.md)`,
    );
  for (const credential of found) {
    await revoke(cluster, credential);
    say(`revoked ${credential.user}`);
  }
}
