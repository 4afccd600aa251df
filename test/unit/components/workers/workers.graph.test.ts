import { beforeAll, expect, test } from "vitest";
import { labConfig, labFacts } from "../../../support/fixtures";
import { type Registration, recordGraph } from "../../../support/pulumi/graph";

const workerPools = [
  {
    name: "general",
    labels: { disk: "ssd" },
    machines: [
      { name: "worker-1", address: "10.89.40.21" },
      { name: "worker-2", address: "10.89.40.22" },
    ],
  },
  {
    name: "gpu",
    taints: [{ key: "example.com/gpu", value: "yes", effect: "NoSchedule" }],
    machines: [{ name: "worker-3", address: "10.89.40.23" }],
  },
];

let graph: Registration[];

beforeAll(async () => {
  labFacts();
  const config = { ...labConfig, machines: { ...labConfig.machines, workerPools } };
  graph = await recordGraph({ config, stack: "lab" });
});

const named = (name: string) => {
  const found = graph.filter((r) => r.name === name && r.type.startsWith("command:"));
  expect(found, `exactly one step ${name}`).toHaveLength(1);
  return found[0];
};

test("workers are prepared and joined independently, then updated in batches before the final membership steps", () => {
  const before = (name: string) =>
    named(name).dependencies.filter((d) => !/-key$|-machines-|^lab-pki-|-settings$/.test(d));
  const workers = ["worker-1", "worker-2", "worker-3"];
  let previous = "lab-rollout-cp-3";
  for (const worker of workers) {
    expect(before(`lab-${worker}-prepare`)).toEqual([]);
    expect(before(`lab-${worker}-stage`)).toEqual([`lab-${worker}-prepare`]);
    expect(before(`lab-${worker}-join`)).toEqual(
      ["lab-admission-admit", "lab-init", "lab-network-flannel", `lab-${worker}-leave`, `lab-${worker}-stage`].sort(),
    );
    expect(before(`lab-rollout-${worker}`)).toEqual([previous]);
    previous = `lab-rollout-${worker}`;
  }
  expect(before("lab-rollout-cp-1")).toEqual(
    ["cp-1", "cp-2", "cp-3", ...workers]
      .flatMap((each) => [`lab-${each}-join`, `lab-${each}-leave`])
      .concat("lab-cp-1-scripts", "lab-cp-2-scripts", "lab-cp-3-scripts")
      .sort(),
  );
  expect(before("lab-roster-depart")).toEqual(["lab-rollout-worker-3"]);
});

test("workers join after all control-plane nodes behind NGINX, which does not check API server readiness", async () => {
  const cluster = { ...labConfig.cluster, loadBalancer: { kind: "nginx" } };
  const config = { ...labConfig, machines: { ...labConfig.machines, workerPools }, cluster };
  const joins = (await recordGraph({ config, stack: "lab" })).filter(({ name }) => /-worker-\d-join$/.test(name));
  expect(joins).toHaveLength(3);
  for (const { dependencies } of joins)
    expect(dependencies).toEqual(expect.arrayContaining(["lab-cp-1-join", "lab-cp-2-join", "lab-cp-3-join"]));
});

test("a worker receives its own bootstrap certificate, and no cluster key or administrator credentials", () => {
  const inputs = ["worker-1", "worker-2"].map((worker) => String(named(`lab-${worker}-join`).clear.stdin));
  const identity = inputs.map((stdin) => /client-certificate-data: (\S+)/.exec(stdin)?.[1]);
  expect(identity[0]).toBeTruthy();
  expect(identity[0]).not.toBe(identity[1]);
  for (const stdin of inputs) {
    expect(stdin).not.toContain("KEY lab-pki");
    expect(stdin).not.toContain("cluster-admins");
    expect(stdin).toContain("name: system:bootstrap:worker-");
  }
});

test("new join credentials do not rerun a worker's join, but a different machine with its name does", () => {
  const join = named("lab-worker-1-join");
  expect(join.ignoreChanges).toEqual(["connection", "create", "stdin"]);
  expect(join.inputs.triggers).toEqual(["stdout of lab-machines-worker-1"]);
});

test("the reconcile step reruns when a list changes, ignores command changes, and has no delete command", () => {
  const settle = named("lab-roster-settle");
  expect(settle.ignoreChanges).toEqual(["create", "stdin"]);
  expect(settle.inputs.create).toMatch(/ worker-1,worker-2,worker-3 # remote\/run-on-any\.sh /);
  expect(settle.inputs.delete).toBeUndefined();
  const fingerprint = expect.stringMatching(/^[0-9a-f]{12}$/);
  expect(settle.inputs.triggers).toEqual([fingerprint, "lab-admission-admit-id", fingerprint]);
});

test("the list token includes the Node fingerprint, so reverting a failed update reconciles the Nodes again", () => {
  const [nodes] = named("lab-roster-settle").inputs.triggers as string[];
  expect(named("lab-roster-list").inputs.triggers).toContain(nodes);
});

test("the reconcile step has time for more than 30 drains", () => {
  const { stdin } = named("lab-roster-settle").clear;
  const [, total] = /timeout -k 10 (\d+) bash -s -- \S+ # membership\/reconcile\.sh /.exec(String(stdin)) ?? [];
  expect(Number(total)).toBeGreaterThan(30 * 600);
});
