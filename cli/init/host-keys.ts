// Decides which SSH host keys `kubeadm-ha init` trusts.

import { spawnSync } from "node:child_process";
import { createHash } from "node:crypto";
import { existsSync } from "node:fs";
import { join } from "node:path";
import type { SshLogin, SshRoute } from "../../components/remote/ssh-files";
import { sshPort } from "../../components/util/ports";
import { loginProblem } from "../check/problems";
import { confirm, isTerminal } from "../prompt";
import { offeredHostKey, withEach } from "../ssh";
import type { Flags } from "./flags";
import { type Destination, homeDirectory } from "./ssh-config";

type Trust = Pick<Flags, "known-hosts" | "accept-new-host-keys">;

/**
 * Returns a route with a trusted host key for each destination. A key is trusted if it is in known_hosts, or if the
 * user accepts it. Throws one error that lists all machines without such a key.
 */
export async function trustedRoutes(destinations: Destination[], trust: Trust, proxy?: SshLogin): Promise<SshRoute[]> {
  const files = knownHostsFiles(trust);
  const hosts = destinations.map((destination) => {
    const {
      keys: [hostKey = ""],
      revoked,
    } = knownKeys(destination, files);
    const { host, port, user } = destination;
    return { revoked, ssh: { login: { host, port, user, hostKey }, proxy } };
  });
  const unknown = hosts.filter(({ ssh }) => ssh.login.hostKey === "");
  const errors = await withEach(unknown, async ({ ssh, revoked }): Promise<string[]> => {
    const offered = await offeredHostKey(ssh);
    ssh.login.hostKey = offered.key;
    if (revoked.includes(offered.key))
      return [`${nameOf(ssh.login)}: known_hosts marks its host key as revoked; create a new host key on the machine`];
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
  return `${nameOf(login)}: ${found.replace(/\.$/, "")}; ${advice}`;
}

export function refuseMachines(errors: string[]): void {
  if (errors.length > 0)
    throw new Error(`some machines cannot be used; nothing was written:\n- ${errors.join("\n- ")}`);
}

async function accept(logins: SshLogin[], trust: Trust): Promise<void> {
  const lines = logins.map((login) => `  ${nameOf(login)}  ${fingerprintOf(login.hostKey)}\n`);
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

/** The host's name as known_hosts writes it. */
export function nameOf({ host, port }: Destination): string {
  return port === sshPort ? host : `[${host}]:${port}`;
}

export function knownHostsFiles({ "known-hosts": file }: Trust): string[] {
  if (file === undefined)
    return [join(homeDirectory(), ".ssh/known_hosts"), "/etc/ssh/ssh_known_hosts"].filter(existsSync);
  if (!existsSync(file)) throw new Error(`--known-hosts: ${file} does not exist; check the path`);
  return [file];
}

/** Looks up a host's keys, with the preferred key first. ssh-keygen does the matching, because names may be hashed. */
export function knownKeys(destination: Destination, files: string[]): { keys: string[]; revoked: string[] } {
  const name = destination.hostKeyAlias ?? nameOf(destination);
  const entries = files.flatMap((file) => {
    const { status, stdout, stderr, error } = spawnSync("ssh-keygen", ["-F", name, "-f", file], {
      encoding: "utf8",
    });
    if (status !== 0 && status !== 1)
      throw new Error(`ssh-keygen cannot read ${file}: ${error?.message ?? stderr.trim()}`);
    return [...stdout.matchAll(/^[ \t]*(?:@(\S+)\s+)?[^#@\s]\S*\s+(\S+)\s+(\S+)/gm)].map(
      ([, marker, type, base64]) => ({ marker, key: `${type} ${base64}` }),
    );
  });
  const marked = (wanted?: string): string[] => entries.filter(({ marker }) => marker === wanted).map(({ key }) => key);
  const revoked = marked("revoked");
  const valid = marked(undefined).filter((key) => !revoked.includes(key));
  return {
    keys: ["ssh-ed25519", "ecdsa-", "ssh-rsa"].flatMap((type) => valid.filter((key) => key.startsWith(type))),
    revoked,
  };
}
