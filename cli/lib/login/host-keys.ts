// Decides which SSH host keys a new stack trusts.

import { createHash } from "node:crypto";
import type { SshLogin, SshRoute } from "../../../components/remote/ssh-files";
import { loginProblem } from "../check/problems";
import { confirm, isTerminal } from "../prompt";
import type { Destination } from "../ssh/config";
import { knownHostsName, lookUpHost } from "../ssh/known-hosts";
import { offeredHostKey, withEach } from "../ssh/ssh";
import type { LoginFlags } from "./flags";

type Trust = Pick<LoginFlags, "known-hosts" | "accept-new-host-keys">;

/**
 * Returns a route with a trusted host key for each destination. A key is trusted if it is in known_hosts, or if the
 * user accepts it. Throws one error that lists all machines without such a key.
 */
export async function trustedRoutes(destinations: Destination[], trust: Trust, proxy?: SshLogin): Promise<SshRoute[]> {
  const hosts = destinations.map((destination) => {
    const known = lookUpHost(destination, trust["known-hosts"]);
    const { host, port, user } = destination;
    return { ...known, ssh: { login: { host, port, user, hostKey: known.keys[0] ?? "" }, proxy } };
  });
  // known_hosts can still list an earlier key of a machine.
  const ambiguous = hosts.filter(({ keys }) => new Set(keys).size > 1);
  await withEach(ambiguous, async ({ ssh, keys }) => {
    const { key } = await offeredHostKey(ssh);
    if (keys.includes(key)) ssh.login.hostKey = key;
  });
  const unknown = hosts.filter(({ ssh }) => ssh.login.hostKey === "");
  const errors = await withEach(unknown, async ({ ssh, revoked }): Promise<string[]> => {
    const offered = await offeredHostKey(ssh);
    ssh.login.hostKey = offered.key;
    if (revoked.includes(offered.key))
      return [
        `${knownHostsName(ssh.login)}: known_hosts marks its host key as revoked; create a new host key on the machine`,
      ];
    return offered.key === "" ? [loginError(ssh, offered.stderr)] : [];
  });
  refuseMachines(errors.flat());
  if (unknown.length > 0)
    await accept(
      unknown.map(({ ssh }) => ssh.login),
      trust,
    );
  return hosts.map(({ ssh }) => ssh);
}

export function loginError({ login, proxy }: SshRoute, stderr: string): string {
  const { found, fix } = loginProblem({ stderr, proxied: proxy !== undefined });
  const advice = /passphrase does not decrypt/.test(found) ? "check the passphrase" : fix;
  return `${knownHostsName(login)}: ${found.replace(/\.$/, "")}; ${advice}`;
}

export function refuseMachines(errors: string[]): void {
  if (errors.length > 0)
    throw new Error(`some machines cannot be used; nothing was written:\n- ${errors.join("\n- ")}`);
}

async function accept(logins: SshLogin[], trust: Trust): Promise<void> {
  const lines = logins.map((login) => `  ${knownHostsName(login)}  ${fingerprintOf(login.hostKey)}\n`);
  process.stderr.write(
    `These hosts are not in known_hosts:\n${lines.join("")}To verify a key, run 'ssh-keygen -lf /etc/ssh/ssh_host_ed25519_key.pub' on the machine's console.\n`,
  );
  if (trust["accept-new-host-keys"] || (isTerminal() && (await confirm("Trust these host keys?")))) return;
  throw new Error(
    "the host keys were not accepted; add them to known_hosts, or verify them and pass --accept-new-host-keys",
  );
}

function fingerprintOf(hostKey: string): string {
  const [type, base64] = hostKey.split(" ");
  return `${type} SHA256:${createHash("sha256").update(base64, "base64").digest("base64").replace(/=+$/, "")}`;
}
