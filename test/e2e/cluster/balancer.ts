import { expect, test } from "vitest";
import type { Lab } from "../../support/cluster/lab";
import { pause, poll } from "../../support/process";
import type { EchoPod } from "./echo";
import { isObserved, journal } from "./journal";
import { streamsLiveThrough } from "./streams";

/** Tests HAProxy by checking its backend states and by sending requests. `pods` returns the echo server pods. */
export function balances(lab: Lab, pods: () => EchoPod[]): void {
  test("treats a backend as down until its first health check passes", async () => {
    const since = await journal(lab, "lb-1", "haproxy");
    await lab.on("lb-1", "systemctl restart haproxy");
    await everyBackEndIsUp(lab, lab.controlPlanes);
    // HAProxy logs only state changes, so "is UP" shows that the backend started as down.
    const logged = await since();
    for (const name of lab.controlPlanes) expect(logged).toContain(`Server control-planes/${name} is UP`);
  });

  isObserved(lab, "haproxy", /kubernetes-api control-planes\/cp-\d \d+\/\d+\/\d+ \d+ --/, "control-planes");

  test("marks an API server as down while its etcd member is frozen, and as up afterwards", async () => {
    await lab.on("cp-3", "pkill -STOP -x etcd");
    try {
      await poll("cp-3 to be down", 20, async () =>
        expect(await states(lab)).toEqual({ ...all(lab.controlPlanes, UP), "cp-3": DOWN }),
      );
      for (let i = 0; i < 30; i++) expect(await lab.request("/api/v1/namespaces/kube-system", 5_000)).toBe(200);
    } finally {
      await lab.on("cp-3", "pkill -CONT -x etcd");
    }
    await poll("cp-3 to be up", 60, async () => expect(await states(lab)).toEqual(all(lab.controlPlanes, UP)));
  });

  test("keeps a watch and a log stream open through a reload and more than 30 s of idle time", async () => {
    await streamsLiveThrough(lab, pods()[0], async () => {
      const idleSince = Date.now();
      await everyBackEndIsUp(lab, lab.controlPlanes);
      const since = await journal(lab, "lb-1", "haproxy");
      await lab.on("lb-1", "echo '# somebody was here' >>/etc/haproxy/haproxy.cfg");
      await lab.up("--replace", await lab.urn("lb-1-configure"));
      const now = await states(lab);
      const logged = await since();
      expect(logged).toContain("Reloaded haproxy");
      // A health check can time out on a busy computer, which is unrelated to the reload.
      expect(logged).not.toMatch(/is DOWN, reason: (?!Layer\d timeout)/);
      if (!logged.includes("is DOWN")) {
        expect(logged).not.toContain("is UP");
        expect(now).toEqual(all(lab.controlPlanes, UP));
      }
      await everyBackEndIsUp(lab, lab.controlPlanes);
      // Stay idle for more than 30 s. HAProxy would close the connections by then if `timeout tunnel` did not apply.
      await pause(idleSince + 36_000 - Date.now());
    });
  });
}

/** Asserts that HAProxy marks exactly one API server as down. */
export async function oneBackEndIsDown(lab: Lab): Promise<void> {
  expect(Object.values(await states(lab)).filter((state) => state === DOWN)).toHaveLength(1);
}

// Values of HAProxy's srv_op_state: https://docs.haproxy.org/2.6/management.html#9.3-show%20servers%20state
const UP = 2;
const DOWN = 0;

/** Returns the state of every backend, as reported by HAProxy. */
export async function states(lab: Lab): Promise<Record<string, number>> {
  const text = await lab.on(
    lab.loadBalancers[0] ?? lab.configured.controlPlanes[0].name,
    "echo show servers state control-planes | socat - /run/haproxy/admin.sock",
  );
  const servers = text
    .split("\n")
    .map((line) => line.split(" "))
    .filter((fields) => fields[1] === "control-planes");
  return Object.fromEntries(servers.map((fields) => [fields[3], Number(fields[5])]));
}

const all = (names: string[], state: number) => Object.fromEntries(names.map((name) => [name, state]));

/** Waits until HAProxy has exactly these backends, and all of them are up. */
export async function everyBackEndIsUp(lab: Lab, names: string[]): Promise<void> {
  await poll("every backend to be up", 30, async () => expect(await states(lab)).toEqual(all(names, UP)));
}
