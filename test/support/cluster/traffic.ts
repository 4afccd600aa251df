import https from "node:https";
import { expect } from "vitest";
import { pause } from "../process";
import type { Any, Lab } from "./lab";

/** What came of the requests of {@link trafficDuring}. */
export interface Traffic {
  /** How many there were. */
  requests: number;
  /** Those that failed, one text each. */
  failed: string[];
  /** Those that failed once, and were sent again. */
  repeated: string[];
  /** Names of objects whose writing was acknowledged, and that are not there. */
  lost: string[];
}

/**
 * Holds when clients noticed next to nothing: none lost what it wrote, none failed twice, and two at most had to ask
 * again. A write that comes while etcd's leadership moves is dropped by etcd (docs/reliability.md), however the move
 * begins; and HTTP/1.1, unlike what client-go speaks, has no word for a connection that is about to be closed.
 */
export function expectUnnoticed({ failed, repeated, lost }: Traffic): void {
  expect({ failed, lost }).toEqual({ failed: [], lost: [] });
  expect(repeated.length, repeated.join("\n")).toBeLessThanOrEqual(2);
}

const objects = "/api/v1/namespaces/default/configmaps";

/**
 * Ten reads and ten writes a second through the load balancer while something is done, half of them on connections that
 * are kept and half on new ones. With `again` one that fails is sent once more, on a connection of its own, as any
 * client would do, at once or `after` so many seconds; otherwise none is.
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
      // What was written although its answer was lost is there.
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
  // How it began tells more than how a second try ended.
  if (repeated.length > 0) console.log(`of ${pending.length} requests tried again: ${repeated.join(", ")}`);
  const list = await lab.get("configmaps", "-n", "default", `--selector=run=${run}`);
  const there = new Set(list.items.map(({ metadata }: Any) => metadata.name));
  return { requests: pending.length, failed, repeated, lost: acknowledged.filter((name) => !there.has(name)) };
}

/** One request, which has to succeed within 10 s. */
function request(lab: Lab, agent: https.Agent | false, method: string, path: string, body?: object): Promise<void> {
  return new Promise((resolve, reject) => {
    const headers = { "content-type": "application/json" };
    const signal = AbortSignal.timeout(10_000);
    const sent = https.request({ ...lab.client, agent, method, path, headers, signal }, (response) => {
      const { statusCode = 0 } = response;
      let said = "";
      response
        .setEncoding("utf8")
        .on("data", (text) => {
          said += text;
        })
        .once("error", reject)
        .once("end", () =>
          statusCode < 300 ? resolve() : reject(new Error(`${method}: status ${statusCode} ${said}`)),
        );
    });
    sent.once("error", (error) => reject(new Error(`${method}: ${error.message}`)));
    sent.end(body && JSON.stringify(body));
  });
}
