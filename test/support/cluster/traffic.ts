import assert from "node:assert/strict";
import https from "node:https";
import { pause } from "../process";
import type { Any, Lab } from "./lab";

/** The results of {@link trafficDuring}. */
export interface Traffic {
  /** The number of requests. */
  requests: number;
  /** The error of each failed request. */
  failed: string[];
  /** The first error of each request that was retried. */
  repeated: string[];
  /** The objects that are missing although their write was acknowledged. */
  lost: string[];
}

/**
 * Asserts that clients were barely affected: no write was lost, no request failed twice, and at most two requests were
 * retried. A few retries are unavoidable, because etcd drops a write that arrives during a leader change. Also, this
 * client uses HTTP/1.1, so a server cannot warn it before closing a connection. client-go uses HTTP/2, which has such a
 * warning.
 */
export function expectUnnoticed({ failed, repeated, lost }: Traffic): void {
  assert.deepEqual({ failed, lost }, { failed: [], lost: [] });
  assert.ok(repeated.length <= 2, `more than two requests were retried:\n${repeated.join("\n")}`);
}

const objects = "/api/v1/namespaces/default/configmaps";

/**
 * Sends ten reads and ten writes per second through the load balancer while `cause` runs. Half of the requests use
 * keep-alive connections, and half use new connections. With `again`, a failed request is retried once on a new
 * connection after `after` seconds, as a real client would do.
 */
export async function trafficDuring(
  lab: Lab,
  cause: () => Promise<unknown>,
  { again = false, after = 0 } = {},
): Promise<Traffic> {
  const run = `traffic-${Date.now()}`;
  const kept = new https.Agent({ keepAlive: true });
  const failed: string[] = [];
  const repeated: string[] = [];
  const acknowledged: string[] = [];
  const pending: Promise<unknown>[] = [];
  let over = false;
  const send = async (number: number) => {
    const agent = number % 4 < 2 ? kept : (false as const);
    const name = `${run}-${number}`;
    const begun = new Date();
    const ask = async (by: https.Agent | false) => {
      if (number % 2 === 0) return request(lab, by, "GET", "/api/v1/namespaces/default");
      const metadata = { name, labels: { run } };
      await request(lab, by, "POST", objects, { apiVersion: "v1", kind: "ConfigMap", metadata });
      acknowledged.push(name);
    };
    const note = (list: string[]) => (error: unknown) => {
      list.push(`${begun.toISOString()} +${Date.now() - begun.getTime()} ms ${agent ? "kept" : "new"} ${error}`);
    };
    if (!again) return ask(agent).catch(note(failed));
    try {
      await ask(agent);
    } catch (error) {
      note(repeated)(error);
      if (after > 0) await pause(after * 1000);
      // Status 409 means that the first write succeeded and only its response was lost.
      await ask(false).catch((more) => (/status 409/.test(`${more}`) ? acknowledged.push(name) : note(failed)(more)));
    }
  };
  const sending = (async () => {
    for (let number = 0; !over; number++) {
      pending.push(send(number));
      await pause(50);
    }
  })();
  try {
    await cause();
  } finally {
    over = true;
    await sending;
    await Promise.all(pending);
    kept.destroy();
  }
  // Log the first errors, because they explain more than the results of the retries.
  if (repeated.length > 0) console.log(`retried requests (${pending.length} sent): ${repeated.join(", ")}`);
  const list = await lab.get("configmaps", "-n", "default", `--selector=run=${run}`);
  const there = new Set(list.items.map(({ metadata }: Any) => metadata.name));
  return { requests: pending.length, failed, repeated, lost: acknowledged.filter((name) => !there.has(name)) };
}

/** Sends one request, which must succeed within 10 s. */
function request(lab: Lab, agent: https.Agent | false, method: string, path: string, body?: object): Promise<void> {
  return new Promise((resolve, reject) => {
    const headers = { "content-type": "application/json" };
    const signal = AbortSignal.timeout(10_000);
    const sent = https.request({ ...lab.client, agent, method, path, headers, signal }, (response) => {
      const { statusCode = 0 } = response;
      let responseBody = "";
      response
        .setEncoding("utf8")
        .on("data", (text) => {
          responseBody += text;
        })
        .once("error", reject)
        .once("end", () =>
          statusCode < 300 ? resolve() : reject(new Error(`${method}: status ${statusCode} ${responseBody}`)),
        );
    });
    sent.once("error", (error) => reject(new Error(`${method}: ${error.message}`)));
    sent.end(body && JSON.stringify(body));
  });
}
