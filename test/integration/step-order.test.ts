import { afterAll, beforeAll, beforeEach, expect, test } from "vitest";
import type { Any } from "../support/model";
import { kubernetes } from "../support/place";
import { poll } from "../support/process";
import { Library, libraryMachine } from "../support/pulumi/library";
import { YesMachines } from "../support/pulumi/yes-machines";
import { newSshKey } from "../support/ssh-key";

// The steps that run early in a new cluster, but after the rollout and the removals in an existing cluster.

const early = ["network/dns.sh", "network/verify.sh", "rollout/renewal/timer.sh"];
const reconcile = "membership/reconcile.sh";
const machines = new YesMachines();
let library: Library;
let args: object;
/** An edit that reruns the rollout and all early steps. */
let edited: object;

beforeAll(async () => {
  library = await Library.begin();
  const key = newSshKey().private;
  const start = async (name: string, number: number) => libraryMachine(await machines.start(name, number), key);
  args = {
    kubernetesVersion: kubernetes,
    controlPlaneEndpoint: "api.invalid:6443",
    controlPlanes: await Promise.all([1, 2, 3].map((i) => start(`cp-${i}`, 160 + i))),
    install: { mode: "packages" },
  };
  edited = {
    ...args,
    workerPools: [{ name: "general", machines: [await start("worker-1", 164)] }],
    dnsOnEveryNode: false,
    certificates: { autoRenew: false },
  };
});

beforeEach(() => {
  machines.forget();
  machines.onStep = undefined;
  machines.failing = undefined;
});

afterAll(() => {
  library.end();
  machines.stop();
});

async function readDependencies() {
  const { resources } = JSON.parse(await library.project.does("stack", "export")).deployment;
  return Object.fromEntries(resources.map(({ urn, dependencies = [] }: Any) => [urn, dependencies.sort()]));
}

test("in a new cluster, they do not wait for the rollout", async () => {
  machines.onStep = ({ script }) =>
    script === "rollout/control-plane.sh" &&
    poll("the early steps", 60, () => expect(machines.scripts).toEqual(expect.arrayContaining(early)));
  await library.up({ args });
  const lastJoin = machines.scripts.lastIndexOf("control-plane/join.sh");
  expect(machines.scripts.indexOf("network/verify.sh")).toBeGreaterThan(lastJoin);
});

test("the next update keeps every dependency, because Pulumi would rewrite the state for each change", async () => {
  const before = await readDependencies();
  await library.up({ args }, "--expect-no-changes");
  expect(await readDependencies()).toEqual(before);
});

test("in an existing cluster, they do not run after a failed step, even with --continue-on-error", async () => {
  machines.failing = "rollout/worker.sh";
  await expect(library.up({ args: edited }, "--continue-on-error")).rejects.toThrow();
  expect(machines.scripts).toContain("rollout/worker.sh");
  expect(machines.scripts.filter((script) => early.includes(script))).toEqual([]);
});

test("in an existing cluster, they run after the Nodes are reconciled", async () => {
  await library.up({ args: edited });
  for (const script of early)
    expect(machines.scripts.indexOf(script), script).toBeGreaterThan(machines.scripts.indexOf(reconcile));
  expect(machines.scripts).toContain(reconcile);
});
