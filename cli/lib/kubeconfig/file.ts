// Writes kubeconfig files without losing the user's other entries.

import { existsSync, mkdirSync, realpathSync, renameSync, writeFileSync } from "node:fs";
import { homedir } from "node:os";
import { delimiter, dirname, join } from "node:path";
import { type Document, isSeq, parseAllDocuments } from "yaml";
import { requireText } from "../../../components/util/files";
import { hasContent, parseYaml } from "../../../components/util/yaml";
import { ignoreInGit } from "../git-ignore";
import { isKubeconfig, isPlaceholder, type Kubeconfig, parseKubeconfig } from "./client";

/** The file to which kubectl adds entries. */
export function userKubeconfig(): string {
  const listed = (process.env.KUBECONFIG ?? "").split(delimiter).filter(Boolean);
  return listed.find((file) => existsSync(file)) ?? listed.at(-1) ?? join(homedir(), ".kube/config");
}

/** Replaces a file, or the target of a link, atomically. Only the owner can read it, and Git ignores it. */
export function writePrivate(file: string, text: string): void {
  const path = existsSync(file) ? realpathSync(file) : file;
  const temporary = `${path}.${process.pid}`;
  mkdirSync(dirname(path), { recursive: true, mode: 0o700 });
  writeFileSync(temporary, text, { mode: 0o600, flag: "wx" });
  renameSync(temporary, path);
  ignoreInGit(path);
}

/** Returns undefined if the file has nothing to keep, and an empty configuration if it is not a kubeconfig. */
export function existingConfig(file: string): Kubeconfig | undefined {
  const text = existsSync(file) ? requireText("the kubeconfig", file) : "";
  try {
    return isPlaceholder(text) ? undefined : parseKubeconfig(text);
  } catch {
    return {};
  }
}

/** Whether `entry` is `name` itself, or the entry for one of its control-plane nodes (`withNodeServers`). */
function belongsTo(entry: string, name: string): boolean {
  return `${entry}/`.startsWith(`${name}/`);
}

/** One server in common is enough, because a control-plane node may have been replaced. */
function sharesServer(first: Kubeconfig["clusters"] = [], second: Kubeconfig["clusters"] = []): boolean {
  return first.some((one) => second.some((other) => one.cluster?.server === other.cluster?.server));
}

/** Returns `text`, unless it would replace anything other than the same user of the same server. */
export function replacing(file: string, text: string): string {
  const existing = existingConfig(file);
  if (existing === undefined) return text;
  const { clusters = [], users } = existing;
  const own = parseKubeconfig(text);
  const isOneCluster = clusters.every(({ name }) => belongsTo(name, clusters[0].name));
  const isSameUser = `${users?.map(({ name }) => name)}` === `${own.users?.map(({ name }) => name)}`;
  if (isOneCluster && isSameUser && sharesServer(clusters, own.clusters)) return text;
  throw new Error(
    `${file} is not a kubeconfig for only this server and user; delete it, name a different --file, or add --merge`,
  );
}

/**
 * Returns the content of `file` with the cluster, user and context of `text`, which are all named `name`. The entries
 * for single control-plane nodes are named `name/NODE`.
 */
export function merging(file: string, text: string, name: string): string {
  const { existing, document } = readForMerge(file);
  const added = parseKubeconfig(text);
  refuseOtherServer(file, existing, added, name);
  const entries = renameEntries(existing, added, name);
  const names = entries.clusters.map((each) => each.name);
  const former = listNodeEntries(existing, name).map((each) => each.name);
  const removed = names.length > 1 ? former.filter((each) => !names.includes(each)) : [];
  for (const list of ["clusters", "users", "contexts"] as const) {
    if (!existing[list]?.length || !isSeq(document.get(list)))
      document.set(list, document.createNode(existing[list] ?? []));
    const present = (existing[list] ?? []).map((each) => each.name);
    for (const entry of entries[list]) {
      if (!present.includes(entry.name)) present.push(entry.name);
      document.setIn([list, present.indexOf(entry.name)], document.createNode(entry));
    }
    for (const [i, each] of [...present.entries()].reverse()) if (removed.includes(each)) document.deleteIn([list, i]);
  }
  const current = existing["current-context"];
  if (!current || removed.includes(current)) document.set("current-context", name);
  const merged = document.toString({ lineWidth: 0, indentSeq: false });
  // kubectl parses a file that starts with a brace as JSON.
  return merged.startsWith("{") ? `${JSON.stringify(document, undefined, 2)}\n` : merged;
}

function listNodeEntries({ clusters }: Kubeconfig, name: string): NonNullable<Kubeconfig["clusters"]> {
  return clusters?.filter((each) => each.name !== name && belongsTo(each.name, name)) ?? [];
}

function refuseOtherServer(file: string, existing: Kubeconfig, added: Kubeconfig, name: string): void {
  const context = existing.contexts?.find((each) => each.name === name)?.context;
  const other = existing.clusters?.find(
    (each) =>
      [name, context?.cluster].includes(each.name) &&
      !sharesServer([each, ...(each.name === name ? listNodeEntries(existing, name) : [])], added.clusters),
  );
  if (other)
    throw new Error(
      `${file} already has "${name}" for the server ${other.cluster?.server}; delete that context and its cluster, or name a different --file`,
    );
}

/** Gives the entries of `added` their names. They keep the proxy and the context's other settings from `existing`. */
function renameEntries(
  existing: Kubeconfig,
  { clusters = [], users = [], contexts = [] }: Kubeconfig,
  name: string,
): Record<"clusters" | "users" | "contexts", { name: string }[]> {
  const context = existing.contexts?.find((each) => each.name === name)?.context;
  const names = clusters.map((each) => name + each.name.slice(clusters[0].name.length));
  return {
    clusters: names.map((own, i) => ({ cluster: { ...proxyOf(existing, name), ...clusters[i].cluster }, name: own })),
    users: [{ ...users[0], name }],
    contexts: names.map((own) => ({
      context: { ...context, ...contexts[0].context, cluster: own, user: name },
      name: own,
    })),
  };
}

function readForMerge(file: string): { existing: Kubeconfig; document: Document } {
  const fix = "correct it, or name a different --file";
  const content = existsSync(file) ? requireText("the kubeconfig", file) : "";
  const given = isPlaceholder(content) ? "" : content;
  const parsed = parseYaml(given, { single: true });
  if ("problems" in parsed) throw new Error(`${file}${parsed.problems[0]}; ${fix}`);
  const isEmpty = parsed.documents.length === 0;
  const existing = parsed.documents.find(isKubeconfig) ?? {};
  const hasList = ["clusters", "contexts", "users"].some((key) => key in existing);
  if (!isEmpty && !hasList && Reflect.get(existing, "kind") !== "Config")
    throw new Error(`${file} is not a kubeconfig; ${fix}`);
  const text = isEmpty ? [...(given.match(/#.*/g) ?? []), "apiVersion: v1", "kind: Config"].join("\n") : given;
  return { existing, document: [...parseAllDocuments(text, { version: "1.1" })].filter(hasContent)[0] };
}

function proxyOf(config: Kubeconfig, name: string): object {
  return { "proxy-url": config.clusters?.find((each) => each.name === name)?.cluster?.["proxy-url"] };
}
