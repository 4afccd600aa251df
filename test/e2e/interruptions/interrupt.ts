import { expect } from "vitest";
import type { Lab } from "../../support/cluster/lab";
import { type Ended, poll, type Running } from "../../support/process";

/** Detects a point in the progress of `pulumi up`. The function throws until that point is reached. */
export type Moment = (lab: Lab, up: Running) => unknown;

/** Matches once `pulumi up` has printed this text. */
export const shows =
  (text: RegExp): Moment =>
  (_, up) =>
    expect(up.output).toMatch(text);

/** Matches once this shell command succeeds on the machine. */
export const holds =
  (machine: string, condition: string): Moment =>
  (lab) =>
    lab.on(machine, condition);

/** Matches when a new machine has just booted, before Pulumi connects to it. */
export const begun = (machine: string): Moment => holds(machine, "test -d /run/sshd");

/**
 * Matches when both conditions are true. The state of a machine alone is not enough: a script from the previous
 * `pulumi up` may have kept running after it lost its SSH connection.
 */
export const both =
  (first: Moment, second: Moment): Moment =>
  async (lab, up) => {
    await first(lab, up);
    await second(lab, up);
  };

/** Matches when kubeadm has started etcd on the machine, but has not finished. */
export const halfDone = (machine: string): Moment =>
  holds(machine, "test -d /var/lib/etcd/member && test ! -e /var/lib/kubeadm-ha/member");

/**
 * Matches when kubeadm has finished, and the script is waiting for the node to be ready. `step` is the suffix of the
 * Pulumi resource's name.
 */
export const joined = (machine: string, step = `${machine}-join`): Moment =>
  both(shows(new RegExp(`${step} creating`)), holds(machine, "test -s /var/lib/kubeadm-ha/member"));

/** Seconds that `pulumi up` may take to exit after a fault. */
const END = 900;

/**
 * Starts `pulumi up`, calls `how` when the condition `at` matches, and waits for Pulumi to exit. Fails if Pulumi exits
 * before `at` matches, or does not exit in time.
 */
export async function interrupted(
  lab: Lab,
  args: string[],
  at: Moment,
  how: (up: Running) => unknown,
): Promise<Ended & { seconds: number }> {
  const up = lab.start("up", "--yes", "--skip-preview", ...args);
  try {
    await poll("the run to reach the point of interruption", 600, () => up.over || at(lab, up));
    expect(up.over, up.output).toBe(false);
    const begun = Date.now();
    await how(up);
    await poll("the run to exit", END, () => expect(up.over).toBe(true));
    return { ...(await up.ended), seconds: Math.round((Date.now() - begun) / 1000) };
  } finally {
    // Kill Pulumi if it is still running, so that it cannot overlap with the next `pulumi up`.
    up.crash();
  }
}
