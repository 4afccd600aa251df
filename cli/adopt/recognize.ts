// Logs in to the first node, and finds out who created the cluster.
import type { SshRoute } from "../../components/remote/ssh-files";
import { collect } from "../lib/facts/collect";
import { nodeFacts } from "../lib/facts/node";
import { type Connected, connectWith } from "../lib/login/connect";
import { parseHost, resolveAll } from "../lib/login/destinations";
import { loginError } from "../lib/login/host-keys";
import type { Flags } from "../lib/new-stack/chosen-settings";
import { exists, newStackPath } from "../lib/new-stack/config";
import { requireNewStack } from "../lib/new-stack/new-stack";
import { adoptHandMade } from "./hand-made";
import type { Contact } from "./own/survey";
import { takeOver } from "./own/take-over";

export async function adoptCluster(host: string, flags: Flags & { user?: string }): Promise<number> {
  newStackPath(flags.stack);
  if (flags.backup !== undefined && flags["backup-key"] === undefined)
    throw new Error("--backup needs --backup-key, the file with the age private key");
  const named = parseHost("HOST", host, flags.user);
  const { identity, "known-hosts": knownHosts } = flags;
  const login = { host: named.name, user: named.user ?? "root", port: named.port, identity, knownHosts };
  const connect = async (): Promise<Connected<Contact>> => {
    await requireNewStack(flags.stack);
    return connectWith(resolveAll([named], flags), flags, (routes) => Promise.all(routes.map(contact)));
  };
  // In a project, a hand-made cluster needs neither a Pulumi login nor a key that Pulumi can use.
  if (exists("stacks") && nodeFacts((await collect(login, "node")).stdout)?.ours === false)
    return adoptHandMade(flags.stack, login, connect);
  const connected = await connect();
  const [{ facts, ssh }] = connected.inspected;
  return facts.ours
    ? takeOver(connected, flags)
    : adoptHandMade(flags.stack, { ...login, user: ssh.login.user }, async () => connected);
}

async function contact(ssh: SshRoute): Promise<Contact | string> {
  const { stdout, stderr } = await collect(ssh, "node");
  const facts = nodeFacts(stdout);
  return facts ? { ssh, facts } : loginError(ssh, stderr);
}
