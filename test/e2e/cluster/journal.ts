import { expect, test } from "vitest";
import type { Lab } from "../../support/cluster/lab";

/** Returns a function that reads everything that the service has logged since this call. */
export async function journal(lab: Lab, machine: string, service: string): Promise<() => Promise<string>> {
  const read = `journalctl --unit=${service} --output=cat --show-cursor`;
  const cursor = /-- cursor: (.*)/.exec(await lab.on(machine, `${read} --lines=0`))?.[1];
  return () => lab.on(machine, `${read} --after-cursor='${cursor}'`);
}

/**
 * Tests the load balancer's logs and statistics. `line` matches the log line of a connection. `page` is a string on the
 * statistics page.
 */
export function isObserved(lab: Lab, service: string, line: RegExp, page: string): void {
  test("logs connections, and serves statistics only on localhost", async () => {
    expect(await lab.request("/readyz", 5_000)).toBe(200);
    expect(await lab.on("lb-1", `journalctl --identifier=${service} --output=cat --lines=50`)).toMatch(line);
    expect(await lab.on("lb-1", "curl -sS http://127.0.0.1:8404/")).toContain(page);
    expect(await lab.on("lb-1", "ss -Hltn 'sport = :8404'")).not.toMatch(/(0\.0\.0\.0|\*|\[::\]):8404/);
  });
}
