// Reads the user's OpenSSH configuration. Pulumi does not read it, so `init` copies the results into the stack.

import { writeFileSync } from "node:fs";
import { homedir, userInfo } from "node:os";
import { join } from "node:path";
import { plainHost } from "../../../components/util/addresses";
import { privateDirectory } from "../private-directory";
import { runToolSync } from "../process";

/** A host as the user wrote it. `name` is an address, a DNS name or the name of a Host block. */
export interface NamedHost {
  name: string;
  user?: string;
  port?: number;
}

/** The settings with which ssh would connect to a host. */
export interface Destination {
  host: string;
  port: number;
  user: string;
  /** The configured key files. Unset if ssh would use its default files. */
  identityFiles?: string[];
  identityAgent?: string;
  /** The configured known_hosts files. Unset if ssh would use its default files. */
  knownHosts?: string[];
  hostKeyAlias?: string;
  proxyJump?: string;
  proxyCommand?: string;
}

/** `defaultUser` applies if neither `named` nor the configuration has a user. `options` are flags of ssh. */
export function resolveHost(named: NamedHost, defaultUser: string, options: string[] = []): Destination {
  const settings = query(named, options);
  const first = (key: string): string | undefined => valuesOf(settings, key)[0];
  let [user] = valuesOf(settings, "user");
  // ssh reports the local user name both if it is configured and if no user is configured.
  if (named.user === undefined && user === userInfo().username && user !== defaultUser)
    [user] = valuesOf(query(named, options, `User ${defaultUser}`), "user");
  const login = { host: plainHost(`${first("hostname")}`.toLowerCase()), port: Number(first("port")), user };
  const files = valuesOf(settings, "identityfile");
  const areDefaults = files[0] === "~/.ssh/id_rsa" && defaultKeyFiles.every((file) => files.includes(`~/.ssh/${file}`));
  return {
    ...login,
    identityFiles: areDefaults ? undefined : files.map((file) => expandPath(file, named.name, login)),
    identityAgent: first("identityagent"),
    knownHosts: findKnownHosts(settings)?.map((file) => expandPath(file, named.name, login)),
    hostKeyAlias: first("hostkeyalias"),
    proxyJump: first("proxyjump"),
    proxyCommand: first("proxycommand"),
  };
}

function findKnownHosts(settings: string): string[] | undefined {
  const text = valuesOf(settings, "(?:user|global)knownhostsfile").join(" ");
  // `ssh -G` does not quote a path with a space, so both readings are returned.
  const files = [...new Set([...text.split(" "), ...text.split(/ (?=[/~%$])/)])];
  const defaults = ["~/.ssh/known_hosts", join(userInfo().homedir, ".ssh/known_hosts"), "/etc/ssh/ssh_known_hosts"];
  return files.every((file) => defaults.includes(file.replace(/2$/, ""))) ? undefined : files;
}

/** Unlike `homedir`, this also follows a worker thread's own environment. */
export function homeDirectory(): string {
  return process.env.HOME || homedir();
}

/** The default key files in ~/.ssh, in order of preference. */
export const defaultKeyFiles = ["id_ed25519", "id_ecdsa", "id_rsa"];

/** Runs `ssh -G`, which opens no connection. ssh uses the first value of each setting, so `fallback` comes last. */
function query({ name, user, port }: NamedHost, options: string[], fallback: string = ""): string {
  const file = join(privateDirectory(), "ssh_config");
  writeFileSync(file, `Include "${join(homeDirectory(), ".ssh/config")}" /etc/ssh/ssh_config\n${fallback}\n`);
  const given = [...(user === undefined ? [] : ["-l", user]), ...(port === undefined ? [] : ["-p", `${port}`])];
  const args = ["-GT", "-F", file, ...options, ...given, "--", name];
  const { status, stdout, stderr } = runToolSync("ssh", args, { limit: 30 });
  if (status !== 0) throw new Error(`cannot read the SSH configuration for ${name}: ${stderr}`);
  return stdout;
}

function valuesOf(settings: string, key: string): string[] {
  return settings.match(new RegExp(`(?<=^${key} ).*`, "gm")) ?? [];
}

/** `ssh -G` prints IdentityFile without expanding it. See TOKENS in ssh_config(5). */
function expandPath(path: string, name: string, { host, port, user }: Destination): string {
  const tokens: Record<string, string> = {
    "~": homeDirectory(),
    "%%": "%",
    "%d": homeDirectory(),
    "%h": host,
    "%n": name,
    "%p": `${port}`,
    "%r": user,
    "%u": userInfo().username,
  };
  return path.replace(
    /^~(?=\/)|%.|\$\{(\w+)\}/g,
    (token: string, variable?: string) => (variable === undefined ? tokens[token] : process.env[variable]) ?? token,
  );
}
