import { connect } from "node:net";
import { pause } from "../process";
import type { Lab } from "./lab";

/** The results of a client that sent ten requests per second. */
export interface Answers {
  /** The number of requests. */
  asked: number;
  /** The error of each failed request. */
  failures: string[];
  /** The longest interval between the starts of two successful requests, in seconds. */
  gap: number;
}

/**
 * Polls the API through the load balancer, from 1 s before `cause` until 5 s after it. Each request uses a new
 * connection, and fails if it takes longer than `patience` milliseconds.
 */
export async function askMeanwhile(
  lab: Lab,
  cause: () => Promise<unknown>,
  { patience = 1_000 } = {},
): Promise<Answers> {
  const answers = [Date.now()];
  const failures: string[] = [];
  const asked: Promise<unknown>[] = [];
  let over = false;
  const asking = (async () => {
    while (!over) {
      const begun = Date.now();
      const ask = lab.request("/api/v1/namespaces/kube-system", patience).then((status) => {
        if (status !== 200) throw new Error(`status ${status}`);
        answers.push(begun);
      });
      asked.push(ask.catch((error) => failures.push(`${new Date(begun).toISOString()} ${error}`)));
      await pause(100);
    }
  })();
  try {
    await pause(1_000);
    await cause();
    await pause(5_000);
  } finally {
    over = true;
  }
  await asking;
  const ended = Date.now();
  await Promise.all(asked);
  const times = [...answers, ended].sort((a, b) => a - b);
  return {
    asked: asked.length,
    failures,
    gap: Math.max(...times.slice(1).map((time, i) => time - times[i])) / 1000,
  };
}

/**
 * The largest number of `addresses` that refuse connections at the same time while `cause` runs. A timeout does not
 * count as a refusal.
 */
export async function mostRefused(addresses: string[], port: number, cause: () => Promise<unknown>): Promise<number> {
  let over = false;
  let most = 0;
  const asking = (async () => {
    while (!over) {
      const refused = await Promise.all(addresses.map((host) => refuses(host, port)));
      most = Math.max(most, refused.filter(Boolean).length);
      await pause(200);
    }
  })();
  try {
    await cause();
  } finally {
    over = true;
  }
  await asking;
  return most;
}

function refuses(host: string, port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect({ host, port, timeout: 5_000 });
    const end = (refused: boolean) => {
      socket.destroy();
      resolve(refused);
    };
    socket
      .once("connect", () => end(false))
      .once("timeout", () => end(false))
      .once("error", (error: NodeJS.ErrnoException) => end(error.code === "ECONNREFUSED"));
  });
}
