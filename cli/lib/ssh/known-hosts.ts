import { existsSync } from "node:fs";
import { join } from "node:path";
import { isHost } from "../../../components/util/addresses";
import { sshPort } from "../../../components/util/ports";
import { runToolSync } from "../process";
import { type Destination, homeDirectory, resolveHost } from "./config";

/** The host's name as known_hosts writes it. */
export function knownHostsName({ host, port }: Destination): string {
  return port === sshPort ? host : `[${host}]:${port}`;
}

/** Adds the configured known_hosts files to a login that does not come from the SSH configuration. */
export function withKnownHosts({ host, port, user }: Destination): Destination {
  const knownHosts = isHost(host) ? resolveHost({ name: host, port, user }, user).knownHosts : undefined;
  return { host, port, user, knownHosts };
}

interface KnownKeys {
  keys: string[];
  revoked: string[];
}

/**
 * Looks up a host in `file`, the value of `--known-hosts`. Without that flag, it uses the files of the SSH
 * configuration, and the default files if those have no key for the host.
 */
export function lookUpHost(destination: Destination, file?: string): KnownKeys {
  const configured = file === undefined ? (destination.knownHosts ?? []).filter(existsSync) : [];
  const all = knownKeys(destination, [...configured, ...knownHostsFiles(file)]);
  const preferred = knownKeys(destination, configured).keys.filter((key) => all.keys.includes(key));
  return preferred.length > 0 ? { ...all, keys: preferred } : all;
}

function knownHostsFiles(file?: string): string[] {
  if (file === undefined)
    return [join(homeDirectory(), ".ssh/known_hosts"), "/etc/ssh/ssh_known_hosts"].filter(existsSync);
  if (!existsSync(file)) throw new Error(`--known-hosts: ${file} does not exist; check the path`);
  return [file];
}

/** Looks up a host's keys, with the preferred key first. ssh-keygen does the matching, because names may be hashed. */
export function knownKeys(destination: Destination, files: string[]): KnownKeys {
  const name = destination.hostKeyAlias ?? knownHostsName(destination);
  const entries = files.flatMap((file) => {
    const { status, stdout, stderr } = runToolSync("ssh-keygen", ["-F", name, "-f", file]);
    if (status !== 0 && status !== 1) throw new Error(`ssh-keygen cannot read ${file}: ${stderr}`);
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
