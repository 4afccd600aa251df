import { type ClientHttp2Session, connect } from "node:http2";
import { setTimeout as pause } from "node:timers/promises";
import type { Client } from "../lib/kubeconfig/client";

/** One API request and its result. */
export interface RequestRecord {
  write: boolean;
  /** When the request was sent, as Unix time in milliseconds. */
  sent: number;
  /** When the response arrived or the request failed. */
  ended: number;
  /** The error message. Absent if the request succeeded. */
  failure?: string;
}

export interface Traffic {
  /** All API requests, in the order in which they completed. */
  requests: RequestRecord[];
  /** The names of objects that were missing afterwards, although the API had acknowledged their creation. */
  lost: string[];
}

/** Milliseconds between requests. Reads and writes alternate, which gives 10 of each per second. */
const requestInterval = 50;

/** Milliseconds that a client waits for a response. */
const requestTimeout = 2_000;

/**
 * The number of persistent connections to the API endpoint. The load balancer spreads them over the API servers. Three
 * of four requests use these connections, and the fourth request opens a new connection.
 */
const persistentConnections = 3;

/**
 * Sends 10 reads and 10 writes per second while `action` runs, without retries. Most requests use persistent
 * connections, as client-go does. The reads bypass the API server's cache, so every request involves the etcd leader.
 */
export async function trafficDuring<Outcome>(
  client: Client,
  action: () => Promise<Outcome>,
): Promise<Traffic & { outcome: Outcome }> {
  const { metadata } = await once(client, {
    method: "POST",
    path: "/api/v1/namespaces",
    body: { metadata: { generateName: "kubeadm-ha-drill-" } },
  });
  const namespace = `/api/v1/namespaces/${metadata.name}`;
  const path = `${namespace}/configmaps`;
  try {
    const { requests, written, outcome } = await send(client, action, (name) =>
      name === undefined ? { path: namespace } : { method: "POST", path, body: { metadata: { name } } },
    );
    const { items } = await listWithRetry(client, path);
    const existing = new Set(items.map((item: Json) => item.metadata.name));
    return { requests, lost: written.filter((name) => !existing.has(name)), outcome };
  } finally {
    // Ignore a failure to delete the test namespace. It is harmless, and its name shows that a drill created it.
    await once(client, { method: "DELETE", path: namespace }).catch(() => {});
  }
}

// biome-ignore lint/suspicious/noExplicitAny: responses of the Kubernetes API are not typed here
type Json = any;

interface Request {
  /** Defaults to GET. */
  method?: string;
  path: string;
  body?: object;
}

/** Alternates reads and writes. `request` builds a write if it receives an object name, and otherwise a read. */
async function send<Outcome>(client: Client, action: () => Promise<Outcome>, request: (name?: string) => Request) {
  const sessions: ClientHttp2Session[] = [];
  const requests: RequestRecord[] = [];
  const written: string[] = [];
  const pending: Promise<void>[] = [];
  const next = async () => {
    const number = pending.length;
    const name = number % 2 === 1 ? `drill-${number}` : undefined;
    const place = Math.floor(number / 2) % (persistentConnections + 1);
    if (place === persistentConnections || !isOpen(sessions[place])) sessions[place] = open(client);
    const session = sessions[place];
    const sent = Date.now();
    const failure = await sendRequest(client, session, request(name), requestTimeout).then(
      () => undefined,
      (error: Error) => error.message,
    );
    requests.push({ write: name !== undefined, sent, ended: Date.now(), ...(failure && { failure }) });
    if (name !== undefined && failure === undefined) written.push(name);
    if (place === persistentConnections) session.destroy();
  };
  const clock = setInterval(() => pending.push(next()), requestInterval);
  try {
    return { requests, written, outcome: await action() };
  } finally {
    clearInterval(clock);
    await Promise.all(pending);
    for (const session of sessions) session.destroy();
  }
}

/**
 * Lists the ConfigMaps that the drill wrote to the API. Retries for 60 s, because an API server that has just started
 * rejects requests for a few seconds.
 */
async function listWithRetry(client: Client, path: string): Promise<Json> {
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

/** Sends one request on a new connection. Throws if the request fails. */
export async function once(client: Client, request: Request): Promise<Json> {
  const session = open(client);
  try {
    return await sendRequest(client, session, request, 30_000);
  } finally {
    session.destroy();
  }
}

function open({ server, tls }: Client): ClientHttp2Session {
  // Connection errors also fail the pending requests, so they need no handling here.
  return connect(server, tls).on("error", () => {});
}

function isOpen(session?: ClientHttp2Session): boolean {
  return session !== undefined && !session.closed && !session.destroyed;
}

function sendRequest({ headers }: Client, session: ClientHttp2Session, request: Request, limit: number): Promise<Json> {
  const { method = "GET", path, body } = request;
  return new Promise<string>((resolve, reject) => {
    const stream = session.request({
      ...headers,
      ":method": method,
      ":path": path,
      "content-type": "application/json",
    });
    const timeout = setTimeout(() => stream.destroy(new Error(`no response within ${limit / 1000} s`)), limit);
    let status = 0;
    let text = "";
    stream
      .setEncoding("utf8")
      .on("response", (responseHeaders) => {
        status = Number(responseHeaders[":status"]);
      })
      .on("data", (part) => {
        text += part;
      })
      .once("end", () => (status >= 200 && status < 300 ? resolve(text) : reject(new Error(`HTTP status ${status}`))))
      .once("error", reject)
      .once("close", () => {
        clearTimeout(timeout);
        reject(new Error("the connection was closed"));
      })
      .end(body && JSON.stringify(body));
  }).then(parseBody);
}

/** A stream also ends without an error if its connection breaks after the response headers. */
function parseBody(text: string): Json {
  try {
    return JSON.parse(text);
  } catch {
    throw new Error("the response was incomplete");
  }
}
