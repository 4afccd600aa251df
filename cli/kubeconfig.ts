import { X509Certificate } from "node:crypto";
import { readFileSync } from "node:fs";
import { dirname, resolve } from "node:path";
import type { ConnectionOptions } from "node:tls";
import { parse } from "yaml";

/** How to ask an API server. */
export interface Client {
  /** Its URL. */
  server: string;
  /** Whom to trust, and the user's certificate. */
  tls: ConnectionOptions;
  /** The user's token, where there is one. */
  headers: Record<string, string>;
  /** From when until when the user's certificate is valid, in milliseconds since 1970. */
  begins?: number;
  expires?: number;
}

/** An entry that `kubectl` finds by its name. */
interface Named<Key extends string> {
  name: string;
  [key: string]: unknown | Record<Key, string>;
}

/**
 * The client of a kubeconfig's current context. DIRECTORY: that which the files that it names are relative to. A user
 * who logs in by a program is refused.
 */
export function clientOf(text: string, directory = "."): Client {
  const config = parse(text) ?? {};
  const named = (list: Named<string>[] | undefined, name: string) => list?.find((each) => each.name === name);
  const current = named(config.contexts, config["current-context"])?.context as Record<string, string> | undefined;
  const cluster = named(config.clusters, current?.cluster ?? "")?.cluster as Record<string, string> | undefined;
  const user = (named(config.users, current?.user ?? "")?.user ?? {}) as Record<string, string>;
  if (cluster?.server === undefined)
    throw new Error("the kubeconfig has no cluster for its current context; 'kubectl config use-context' chooses one");
  if ("exec" in user || "auth-provider" in user)
    throw new Error("the kubeconfig's user logs in by a program; expected: one with a certificate or a token");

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

/** The client of a kubeconfig that is in a file. */
export function clientOfFile(file: string): Client {
  return clientOf(readFileSync(file, "utf8"), dirname(file));
}
