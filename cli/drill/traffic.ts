import { type ClientHttp2Session, connect } from "node:http2";
import { setTimeout as pause } from "node:timers/promises";
import type { Client } from "../kubeconfig";

/** One request, and what came of it. */
export interface RequestRecord {
  /** Whether it was a write. */
  write: boolean;
  /** When it was sent, in milliseconds since 1970. */
  sent: number;
  /** When it was answered or given up. */
  ended: number;
  /** Why it failed; left out where it did not. */
  failure?: string;
}

/** What came of all of them. */
export interface Traffic {
  /** As they ended. */
  requests: RequestRecord[];
  /** Names of objects whose writing was acknowledged, and that are not there afterwards. */
  lost: string[];
}

/** Milliseconds between a read and a write, so that each comes ten times a second. */
const pace = 50;

/** Milliseconds that a client waits for an answer. */
const patience = 2_000;

/** Connections for all requests but a quarter, which have their own; the load balancer spreads them. */
const kept = 3;

/**
 * Ten reads and ten writes a second while something is done, each sent once and never again. Most go by connections
 * that are kept as long as they last, as all who use client-go do. What is read is not in an API server's cache: etcd's
 * leader has a say in each.
 */
export async function trafficDuring<Outcome>(
  client: Client,
  something: () => Promise<Outcome>,
): Promise<Traffic & { outcome: Outcome }> {
  const { metadata } = await once(client, {
    method: "POST",
    path: "/api/v1/namespaces",
    body: { metadata: { generateName: "kubeadm-ha-drill-" } },
  });
  const namespace = `/api/v1/namespaces/${metadata.name}`;
  const path = `${namespace}/configmaps`;
  try {
    const { requests, written, outcome } = await send(client, something, (name) =>
      name === undefined ? { path: namespace } : { method: "POST", path, body: { metadata: { name } } },
    );
    const { items } = await listed(client, path);
    const there = new Set(items.map((item: Json) => item.metadata.name));
    return { requests, lost: written.filter((name) => !there.has(name)), outcome };
  } finally {
    // Its name says what it was for, wherever it stays.
    await once(client, { method: "DELETE", path: namespace }).catch(() => {});
  }
}

// biome-ignore lint/suspicious/noExplicitAny: as Kubernetes has it
type Json = any;

interface Request {
  /** @default GET */
  method?: string;
  path: string;
  body?: object;
}

/** Sends reads and writes in turn; REQUEST gives that for an object to be written, or a read. */
async function send<Outcome>(client: Client, something: () => Promise<Outcome>, request: (name?: string) => Request) {
  const sessions: ClientHttp2Session[] = [];
  const requests: RequestRecord[] = [];
  const written: string[] = [];
  const pending: Promise<void>[] = [];
  const next = async () => {
    const number = pending.length;
    const name = number % 2 === 1 ? `drill-${number}` : undefined;
    const place = Math.floor(number / 2) % (kept + 1);
    if (place === kept || !isOpen(sessions[place])) sessions[place] = open(client);
    const session = sessions[place];
    const sent = Date.now();
    const failure = await ask(client, session, request(name), patience).then(
      () => undefined,
      (error: Error) => error.message,
    );
    requests.push({ write: name !== undefined, sent, ended: Date.now(), ...(failure && { failure }) });
    if (name !== undefined && failure === undefined) written.push(name);
    if (place === kept) session.destroy();
  };
  const clock = setInterval(() => pending.push(next()), pace);
  try {
    return { requests, written, outcome: await something() };
  } finally {
    clearInterval(clock);
    await Promise.all(pending);
    for (const session of sessions) session.destroy();
  }
}

/** What was written, of the first API server that tells: one that has just begun refuses everybody for some seconds. */
async function listed(client: Client, path: string): Promise<Json> {
  const end = Date.now() + 60_000;
  for (;;) {
    try {
      return await once(client, { path });
    } catch (error) {
      if (Date.now() > end) throw error;
      await pause(500);
    }
  }
}

/** One request on a connection of its own, which has to succeed. */
async function once(client: Client, request: Request): Promise<Json> {
  const session = open(client);
  try {
    return await ask(client, session, request, 30_000);
  } finally {
    session.destroy();
  }
}

function open({ server, tls }: Client): ClientHttp2Session {
  // Whoever waits for an answer hears of it.
  return connect(server, tls).on("error", () => {});
}

function isOpen(session?: ClientHttp2Session): boolean {
  return session !== undefined && !session.closed && !session.destroyed;
}

function ask({ headers }: Client, session: ClientHttp2Session, request: Request, limit: number): Promise<Json> {
  const { method = "GET", path, body } = request;
  return new Promise((resolve, reject) => {
    const stream = session.request({
      ...headers,
      ":method": method,
      ":path": path,
      "content-type": "application/json",
    });
    const late = setTimeout(() => stream.destroy(new Error(`no answer within ${limit / 1000} s`)), limit);
    let status = 0;
    let text = "";
    stream
      .setEncoding("utf8")
      .on("response", (answer) => {
        status = Number(answer[":status"]);
      })
      .on("data", (part) => {
        text += part;
      })
      .once("end", () =>
        status >= 200 && status < 300 ? resolve(JSON.parse(text)) : reject(new Error(`HTTP status ${status}`)),
      )
      .once("error", reject)
      .once("close", () => {
        clearTimeout(late);
        reject(new Error("the connection ended"));
      })
      .end(body && JSON.stringify(body));
  });
}
