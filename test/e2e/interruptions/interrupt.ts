import { expect } from "vitest";
import type { Lab } from "../../support/cluster/lab";
import { type Ended, poll, type Running } from "../../support/process";

/** A point in a run. The function throws until the run has reached that point. */
export type Moment = (lab: Lab, up: Running) => unknown;

/** The run has printed this text. */
export const shows =
  (text: RegExp): Moment =>
  (_, up) =>
    expect(up.output).toMatch(text);

/** This shell command succeeds on the machine. */
export const holds =
  (machine: string, condition: string): Moment =>
  (lab) =>
    lab.on(machine, condition);

/** A new machine has just booted, and Pulumi has not connected to it yet. */
export const begun = (machine: string): Moment => holds(machine, "test -d /run/sshd");

/** Requires two conditions, because a step that lost its connection may continue before the next run reaches it. */
export const both =
  (first: Moment, second: Moment): Moment =>
  async (lab, up) => {
    await first(lab, up);
    await second(lab, up);
  };

/** kubeadm has started etcd on the machine, but has not finished. */
export const halfDone = (machine: string): Moment =>
  holds(machine, "test -d /var/lib/etcd/member && test ! -e /var/lib/kubeadm-ha/member");

/** kubeadm has finished, and the step is waiting for the node to be ready. `step` is the end of the resource name. */
export const joined = (machine: string, step = `${machine}-join`): Moment =>
  both(shows(new RegExp(`${step} creating`)), holds(machine, "test -s /var/lib/kubeadm-ha/member"));

/** Seconds that a run may take to exit after a fault. */
const END = 900;

/**
 * Starts `up`, calls `how` when the run reaches `at`, and waits for the run to exit. Fails if the run exits before that
 * point, or does not exit in time.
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
    // This run must not overlap with the next run.
    up.crash();
  }
}
