import { once } from "node:events";
import http from "node:http";
import https from "node:https";
import { connect } from "node:net";
import type { Listener } from "./model";

/** Runs one health check. An NLB verifies no certificate, and does not support TLS 1.3. */
export async function checkHealth(
  { protocol, port, path, codes, timeout }: Listener["check"],
  target: { host: string; port: number; localAddress: string },
): Promise<boolean> {
  const options = { ...target, port: Number(port) || target.port, signal: AbortSignal.timeout(timeout * 1000) };
  const request = { ...options, path, agent: false, rejectUnauthorized: false, maxVersion: "TLSv1.2" } as const;
  const attempt = protocol === "TCP" ? connect(options) : (protocol === "HTTP" ? http : https).get(request);
  try {
    const [response] = await once(attempt, protocol === "TCP" ? "connect" : "response");
    return protocol === "TCP" || codes.split(",").some((range) => isInRange(response.statusCode, range));
  } catch {
    return false;
  } finally {
    attempt.destroy();
  }
}

function isInRange(code: number, range: string): boolean {
  const [first, last = first] = range.split("-").map(Number);
  return first <= code && code <= last;
}
