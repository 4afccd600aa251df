import type * as pulumi from "@pulumi/pulumi";
import { registerGuessableSecret } from "../util/fingerprint";
import { unixLines } from "../util/text";
import type { InstallOptions, RegistryOptions } from "./options";

/** containerd's directory for registry configuration. */
export const registryDirectory = "/etc/containerd/certs.d";

/** Registry options with all Outputs resolved. */
export type Registry = pulumi.Unwrap<RegistryOptions>;

export interface Registries {
  registryMirrors?: InstallOptions["registryMirrors"];
  registries?: Registry[];
}

/**
 * The content of the files in {@link registryDirectory}, by relative path. containerd reads them on every image pull.
 * Each registry has a folder with `hosts.toml`, and with `ca.crt` if a CA is configured.
 */
export function registryFiles({ registryMirrors = {}, registries = [] }: Registries): Record<string, string> {
  const names = new Set([...Object.keys(registryMirrors), ...registries.map(({ host }) => host)]);
  return Object.fromEntries([
    ...[...names].map((name) => [`${name}/hosts.toml`, registryHosts(name, registryMirrors[name], registries)]),
    ...registries.flatMap(({ host, ca }) =>
      ca === undefined ? [] : [[`${host}/ca.crt`, `${unixLines(ca).trimEnd()}\n`]],
    ),
  ]);
}

/** The `hosts.toml` of a registry. containerd tries the mirror first, if there is one, and then the registry. */
export function registryHosts(name: string, mirror?: string, registries: Registry[] = []): string {
  const server = name === "docker.io" ? "registry-1.docker.io" : name;
  const own = registries.find(({ host }) => host === name);
  // containerd before 2.0 rejects a file without a `host` table, so a registry without a mirror gets an empty table.
  return `server = 'https://${server}'
${access(own, "")}${mirror === undefined ? "[host]\n" : mirrorTable(mirror, registries)}`;
}

function mirrorTable(mirror: string, registries: Registry[]): string {
  const table = `host.'${mirror}'`;
  const known = registries.find(({ host }) => isAt(mirror, host));
  // containerd appends /v2 to a mirror's path. A URL that is already below /v2/ must be used unchanged.
  const path = /^https?:\/\/[^/]+\/v2\/./.test(mirror) ? "  override_path = true\n" : "";
  return `[${table}]
  capabilities = ['pull', 'resolve']
${path}${access(known, table)}`;
}

/** The TOML lines for a registry's CA and credentials. An empty `table` means the top level of the file. */
function access(registry: Registry | undefined, table: string): string {
  if (registry === undefined) return "";
  const { host, ca, username, password, skipVerify = false } = registry;
  const indent = table === "" ? "" : "  ";
  const login = username === undefined || password === undefined ? undefined : basic(username, password);
  return [
    ...(ca === undefined ? [] : [`${indent}ca = '${registryDirectory}/${host}/ca.crt'`]),
    ...(skipVerify ? [`${indent}skip_verify = true`] : []),
    // Keep the capital A in `Authorization`. Otherwise containerd sends its bearer token as a second header, instead of
    // replacing this header.
    ...(login === undefined ? [] : [`[${table === "" ? "" : `${table}.`}header]`, `  Authorization = '${login}'`]),
  ]
    .map((line) => `${line}\n`)
    .join("");
}

function basic(username: string, password: string): string {
  const login = Buffer.from(`${username}:${password}`).toString("base64");
  registerGuessableSecret(login);
  return `Basic ${login}`;
}

/** Whether the URL `address` points to the registry `host`. */
export function isAt(address: string, host: string): boolean {
  const [, found = ""] = /^https?:\/\/([^/]*)/.exec(address) ?? [];
  return found.replace(/:443$/, "") === host.replace(/:443$/, "");
}

export function withoutPasswords(install: InstallOptions): InstallOptions {
  if (install.registries === undefined) return install;
  return { ...install, registries: install.registries.map(({ password, ...registry }) => registry) };
}

/** Whether this is a registry name as containerd uses it for a folder: a host with an optional port. */
export function isRegistry(text: string): boolean {
  return /^[a-z0-9.-]+(:\d+)?$/.test(text);
}
