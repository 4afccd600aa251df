// Fills a cluster with Secrets of the size of Helm releases, and checks their content.

import { createCipheriv, createHash } from "node:crypto";
import https from "node:https";
import { json } from "node:stream/consumers";
import type { Any, Lab } from "./lab";

export const secretBytes = 75 * 1024;
const path = "/api/v1/namespaces/default/secrets";

/** Incompressible content that depends only on the number. */
function content(number: number): string {
  const key = createHash("sha256").update(`${number}`).digest();
  return createCipheriv("aes-256-ctr", key, Buffer.alloc(16)).update(Buffer.alloc(secretBytes)).toString("base64");
}

function send(options: https.RequestOptions, body?: object): Promise<Any> {
  return new Promise((resolve, reject) => {
    const headers = { "content-type": "application/json", accept: "application/json" };
    https
      .request({ ...options, headers, signal: AbortSignal.timeout(60_000) }, (response) => resolve(json(response)))
      .once("error", reject)
      .end(body && JSON.stringify(body));
  });
}

/** Creates the Secrets with the numbers from `from` to below `to`, or until etcd is full. Returns the next number. */
export async function fill(lab: Lab, from: number, to: number): Promise<number> {
  const agent = new https.Agent({ keepAlive: true });
  try {
    for (let number = from; number < to; number++) {
      const secret = {
        metadata: { name: `release-${number}` },
        data: { release: content(number) },
        immutable: number % 2 === 0,
      };
      const { kind, message } = await send({ ...lab.client, agent, path, method: "POST" }, secret);
      if (/database space exceeded/.test(message)) return number;
      if (kind !== "Secret") throw new Error(`cannot create Secret ${number}: ${message}`);
    }
    return to;
  } finally {
    agent.destroy();
  }
}

/** Returns the numbers of those among the first `count` Secrets that are missing or have a different content. */
export async function damaged(lab: Lab, count: number): Promise<number[]> {
  const left = new Set(Array(count).keys());
  let next = "";
  do {
    const { items, metadata } = await send({ ...lab.client, path: `${path}?limit=100&continue=${next}` });
    for (const { metadata, data } of items) {
      const number = Number(metadata.name.replace("release-", ""));
      if (data.release === content(number)) left.delete(number);
    }
    next = metadata.continue;
  } while (next);
  return [...left];
}
