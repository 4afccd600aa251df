import { X509Certificate } from "node:crypto";
import { dirname, resolve } from "node:path";
import type { ConnectionOptions } from "node:tls";
import { requireText } from "../../../components/util/files";
import { hidden } from "../../../components/util/problems";
import { isTree, parseYaml } from "../../../components/util/yaml";

/** The connection settings for an API server. */
export interface Client {
  /** The server's URL, without a trailing slash. */
  server: string;
  /** The trusted CA, and the client certificate and key. */
  tls: ConnectionOptions;
  /** The Authorization header, if the user has a token. */
  headers: Record<string, string>;
  /** When the client certificate becomes valid and when it expires, in milliseconds since 1970. */
  begins?: number;
  expires?: number;
}

/** An entry of the `clusters`, `contexts` or `users` list of a kubeconfig. */
type Entry = { name: string } & Partial<Record<"cluster" | "context" | "user", Record<string, string>>>;

export type Kubeconfig = Partial<Record<"clusters" | "contexts" | "users", Entry[]>> & { "current-context"?: string };

/** Whether the text is empty, or is the placeholder that `pulumi stack output` prints without `--show-secrets`. */
export function isPlaceholder(text: string): boolean {
  return ["", hidden, `"${hidden}"`].includes(text.trim());
}

export function isKubeconfig(config: unknown): config is Kubeconfig {
  const isList = (value: unknown): boolean => Array.isArray(value) && value.every(isTree);
  return isTree(config) && [config.clusters, config.contexts, config.users].every((list) => isList(list ?? []));
}

/** `name` starts each error message. */
export function parseKubeconfig(text: string, name = "the kubeconfig"): Kubeconfig {
  const fix = "export it with 'pulumi stack output kubeconfig --show-secrets'";
  if (isPlaceholder(text)) throw new Error(`${name} ${text.trim() ? `contains only ${hidden}` : "is empty"}; ${fix}`);
  const parsed = parseYaml(text, { single: true });
  if ("problems" in parsed) throw new Error(`${name}${parsed.problems[0]}`);
  const [config] = parsed.documents;
  if (!isKubeconfig(config))
    throw new Error(`${name} is not a map with the lists clusters, contexts and users; ${fix}`);
  return config;
}

/**
 * Returns the client for the current context of a kubeconfig. Relative paths in the kubeconfig are resolved against
 * the directory of `file`. Throws if the user authenticates with an exec or auth-provider plugin.
 */
export function createClient(text: string, file?: string): Client {
  const directory = dirname(file ?? ".");
  const config = parseKubeconfig(text, file && `the kubeconfig ${file}`);
  const named = (list: Entry[] | undefined, name = "") => list?.find((each) => each.name === name);
  const current = named(config.contexts, config["current-context"])?.context;
  const cluster = named(config.clusters, current?.cluster)?.cluster;
  const user = named(config.users, current?.user)?.user ?? {};
  if (cluster?.server === undefined)
    throw new Error(
      "the kubeconfig has no cluster for its current context; select a context with 'kubectl config use-context'",
    );
  if ("exec" in user || "auth-provider" in user)
    throw new Error(
      "the kubeconfig's user authenticates with an exec or auth-provider plugin; " +
        "expected: a client certificate or a token",
    );

  const data = (entry: Record<string, string>, key: string) => {
    if (entry[`${key}-data`] !== undefined) return Buffer.from(entry[`${key}-data`], "base64");
    return entry[key] === undefined ? undefined : Buffer.from(requireText(key, resolve(directory, entry[key])));
  };
  const cert = data(user, "client-certificate");
  const certificate = cert && new X509Certificate(cert);
  const token = user.token ?? (user.tokenFile && requireText("tokenFile", resolve(directory, user.tokenFile)).trim());
  return {
    server: cluster.server.replace(/\/$/, ""),
    tls: {
      ca: data(cluster, "certificate-authority"),
      cert,
      key: data(user, "client-key"),
      servername: cluster["tls-server-name"],
      rejectUnauthorized: String(cluster["insecure-skip-tls-verify"]) !== "true",
    },
    headers: token ? { authorization: `Bearer ${token}` } : {},
    begins: certificate && Date.parse(certificate.validFrom),
    expires: certificate && Date.parse(certificate.validTo),
  };
}

export function createClientFromFile(file: string): Client {
  return createClient(requireText("the kubeconfig", file), file);
}
