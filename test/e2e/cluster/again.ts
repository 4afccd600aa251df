import { expect, test } from "vitest";
import type { Lab } from "../../support/cluster/lab";

/** Tests that the first update repeated no work. `dials` is the expected number of SSH logins for each machine. */
export function isDoneOnce(lab: Lab, dials: Record<string, number>): void {
  test("the first update logs in to each machine once per step", async () => {
    expect(await logins(lab)).toEqual(dials);
  });

  // A rejected join has a lasting effect: after every restart, etcd tries to connect to the rejected learner again.
  test("etcd adds every member without rejecting a learner first", async () => {
    const logs = "cat /var/log/pods/kube-system_etcd-*/etcd/*.log";
    for (const name of lab.controlPlanes) {
      expect(await lab.on(name, logs), name).toMatch(/"msg":"(added|recovered\/added) member/);
      expect(await lab.on(name, `${logs} | grep 'too many learner members' || true`), name).toBe("");
    }
  });
}

/** Tests that the stack is idempotent. */
export function isDone(lab: Lab): void {
  test("a second update changes nothing and logs in to no machine", async () => {
    const before = await logins(lab);
    await lab.up("--expect-no-changes");
    expect(await logins(lab)).toEqual(before);
  });

  test("a preview shows no changes and logs in to no machine", async () => {
    const before = await logins(lab);
    const { status, output } = await lab.pulumi("preview", "--expect-no-changes");
    expect(status, output).toBe(0);
    expect(await logins(lab)).toEqual(before);
  });
}

/** Counts the successful SSH logins in each machine's journal. */
export async function logins(lab: Lab): Promise<Record<string, number>> {
  const count = "journalctl --unit=ssh --output=cat | grep -c '^Accepted publickey' || true";
  const counts = await Promise.all(lab.machines.map(async (name) => [name, Number(await lab.on(name, count))]));
  return Object.fromEntries(counts);
}
