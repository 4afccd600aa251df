import { X509Certificate } from "node:crypto";
import { readFileSync } from "node:fs";
import { dirname, resolve } from "node:path";
import type { ConnectionOptions } from "node:tls";
import { parse } from "yaml";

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
interface Named<Key extends string> {
  name: string;
  [key: string]: unknown | Record<Key, string>;
}

/**
 * Returns the client for the current context of a kubeconfig. Relative paths in the kubeconfig are resolved against
 * `directory`. Throws if the user authenticates with an exec or auth-provider plugin.
 */
export function clientOf(text: string, directory = "."): Client {
  const config = parse(text) ?? {};
  const named = (list: Named<string>[] | undefined, name: string) => list?.find((each) => each.name === name);
  const current = named(config.contexts, config["current-context"])?.context as Record<string, string> | undefined;
  const cluster = named(config.clusters, current?.cluster ?? "")?.cluster as Record<string, string> | undefined;
  const user = (named(config.users, current?.user ?? "")?.user ?? {}) as Record<string, string>;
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
    return entry[key] === undefined ? undefined : readFileSync(resolve(directory, entry[key]));
  };
  const cert = data(user, "client-certificate");
  const certificate = cert && new X509Certificate(cert);
  const token = user.token ?? (user.tokenFile && readFileSync(resolve(directory, user.tokenFile), "utf8").trim());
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

export function clientOfFile(file: string): Client {
  return clientOf(readFileSync(file, "utf8"), dirname(file));
}
