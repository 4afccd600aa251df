import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { mountsOf } from "../support/cluster/container";
import { Lab } from "../support/cluster/lab";
import { poll, type Running } from "../support/process";
import { isWhole } from "./cluster/kubernetes";
import { few } from "./interruptions/changes";
import { halfDone, interrupted, type Moment, shows } from "./interruptions/interrupt";
import { endsWell } from "./interruptions/run";
import { Belongings } from "./interruptions/settled";

const lab = new Lab("resume");

beforeAll(() => lab.begin());
afterAll(() => lab.end());

/** Starts `pulumi up`, interrupts it with `how` when the condition `at` matches, and checks that it fails. */
async function interrupt(at: Moment, how: (up: Running) => unknown): Promise<void> {
  const { status, output } = await interrupted(lab, [], at, how);
  expect(status, output).not.toBe(0);
}

/** Simulates a crash of the computer that runs Pulumi. */
const crash = (up: Running) => up.crash();
/** The second Ctrl-C makes Pulumi exit without waiting for the running commands. */
const pressCtrlCTwice = async (up: Running) => {
  up.signal("SIGINT");
  await poll("Pulumi to react to the first Ctrl-C", 20, () => expect(up.output).toContain("cancelling"));
  up.signal("SIGINT");
};
/** Kills Pulumi and a cluster machine at the same time, then restarts the machine. */
const crashWith = (machine: string) => async (up: Running) => {
  up.crash();
  await lab.kill(machine);
  await lab.engine("container", "start", lab.container(machine));
};

test("lab/down succeeds if the stack never existed", async () => {
  await lab.down();
  expect(await lab.remains()).toEqual([]);
});

test("a network with the same name from a different state directory is neither used nor removed", async () => {
  const labels = [`--label=kubeadm-ha.stack=${lab.stack}`, `--label=kubeadm-ha.owner=${lab.stack}@file:///elsewhere`];
  await lab.engine("network", "create", ...labels, lab.stack);
  try {
    await expect(lab.down()).rejects.toThrow("has no such stack");
    const { status, output } = await lab.pulumi("up", "--yes", "--skip-preview");
    expect(status).not.toBe(0);
    expect(output).toContain(
      `network ${lab.stack} belongs to a different user or state directory: ${lab.stack}@file:///elsewhere`,
    );
    await lab.down();
    expect(await lab.remains()).toEqual([lab.stack]);
  } finally {
    await lab.engine("network", "rm", lab.stack);
  }
});

test("lab/down removes everything after a run crashed while it created the machines", async () => {
  await interrupt(shows(/machines-cp-1 creating/), crash);
  await lab.down();
  expect(await lab.remains()).toEqual([]);
});

describe("cluster creation with repeated interruptions", () => {
  test.each([
    ["is cancelled with Ctrl-C while the machines are created", shows(/machines-cp-1 creating/), pressCtrlCTwice],
    ["crashes during kubeadm init, and the machine reboots", halfDone("cp-1"), crashWith("cp-1")],
    ["crashes during a join, and the machine reboots", halfDone("cp-3"), crashWith("cp-3")],
  ])("%s", async (_, at, how) => {
    await interrupt(at, how);
  });

  test("completes in the next run, and leaves no pending operations in the state", async () => {
    for (const { status, output } of [
      await lab.pulumi("cancel", "--yes"),
      await lab.pulumi("refresh", "--clear-pending-creates", "--yes", "--skip-preview"),
    ])
      expect(status, output).toBe(0);
    await lab.up();
    const output = await lab.up("--expect-no-changes");
    expect(output).not.toContain("pending operations");
  });

  isWhole(lab);
});

// interruptions-create.test.ts and interruptions-remove.test.ts cover more faults.
test("completes the replacement of a control-plane node after a full disk, a lost connection and a crash", async () => {
  const { machines } = lab.config;
  const belongings = new Belongings();
  await belongings.add(lab);
  await endsWell(lab, few, belongings);
  lab.configure({ machines });
});

// This test covers `pulumi destroy`. Every suite already tests `lab/down` when it ends, and static-up.test.ts tests
// that machines can be reused after a destroy.
test("destroy leaves no containers, volumes, networks or mounts", async () => {
  const mounts = await mountsOf((...args) => lab.engine(...args), lab.stack);
  if (lab.facts.engine.endsWith("podman")) expect(mounts).toHaveLength(4);
  const { status, output } = await lab.pulumi("destroy", "--yes", "--skip-preview");
  expect(status, output).toBe(0);
  expect(await lab.remains(mounts)).toEqual([]);
});
