import { beforeAll, describe, expect, test } from "vitest";
import { labConfig, labFacts, otherHostKey, staticConfig } from "../../../support/fixtures";
import { type Registration, recordGraph } from "../../../support/pulumi/graph";

/** Adds two load balancers and a worker in this subnet to a configuration with three control-plane nodes. */
function extended({ machines, cluster, ...more }: { machines: object; cluster: object }, network: string, each = {}) {
  const machine = (name: string, host: number) => ({ name, address: `${network}.${host}`, ...each });
  return {
    machines: {
      ...machines,
      loadBalancers: [machine("lb-1", 8), machine("lb-2", 9)],
      workerPools: [{ name: "general", machines: [machine("worker-1", 21)] }],
    },
    cluster: { ...cluster, loadBalancer: { virtualAddress: `${network}.10` } },
    ...more,
  };
}

const controlPlanes = ["cp-1", "cp-2", "cp-3"];

describe.each([
  { stack: "lab", config: extended(labConfig, "10.89.40"), mode: "keep", created: true },
  {
    stack: "prod",
    config: extended(staticConfig, "192.0.2", { hostKey: otherHostKey }),
    mode: "reset",
    created: false,
  },
])("the removal steps of stack $stack", ({ stack, config, mode, created }) => {
  let graph: Registration[];
  beforeAll(async () => {
    labFacts();
    graph = await recordGraph({ config, stack });
  });

  const named = (name: string) => {
    const found = graph.filter((r) => r.name === `${stack}-${name}` && r.type.startsWith("command:"));
    expect(found, `exactly one step ${name}`).toHaveLength(1);
    return found[0];
  };
  const short = (names: string[]) =>
    names.filter((name) => !/-key$|-pki-|-settings$/.test(name)).map((name) => name.replace(`${stack}-`, ""));
  const needs = (name: string) => short(named(name).dependencies);
  const neededBy = (name: string) =>
    short(
      graph
        .filter((r) => r.dependencies.includes(`${stack}-${name}`) && r.type.startsWith("command:"))
        .map((r) => r.name),
    ).sort();
  const machine = (name: string) => (created ? [`machines-${name}`] : []);
  const deleteCommand = (name: string) => String(named(name).inputs.delete);

  test("a machine is deleted after its removal step, and its replacement joins after that step", () => {
    for (const name of [...controlPlanes, "worker-1"]) {
      // An old control-plane node is removed only after its replacement is prepared. An unreachable replacement
      // therefore cannot cause the removal of a working node. Workers do not have this dependency.
      const first = controlPlanes.includes(name) ? [`${name}-prepare`] : [];
      expect(needs(`${name}-leave`), name).toEqual([...first, ...machine(name)]);
      expect(needs(`${name}-join`), name).toContain(`${name}-leave`);
      const own = controlPlanes.includes(name)
        ? ["dissolve", `maintenance-${name}-protect`, `maintenance-${name}-renewal`]
        : [];
      expect(neededBy(`${name}-leave`), name).toEqual(
        [`${name}-join`, ...own, "network-check-verify", "rollout-cp-1"].sort(),
      );
    }
  });

  test("a removal gets the node's name and the keep or reset mode, must succeed, and receives no keys", () => {
    for (const name of controlPlanes)
      expect(deleteCommand(`${name}-leave`)).toMatch(
        new RegExp(` bash -s -- ${name} ${mode} # control-plane/leave\\.sh \\w+' insist # remote/run-on-delete\\.sh `),
      );
    expect(deleteCommand("worker-1-leave")).toMatch(
      new RegExp(` bash -s -- worker-1 ${mode} # workers/leave\\.sh \\w+' insist # remote/run-on-delete\\.sh `),
    );
    const input = String(named("cp-2-leave").clear.stdin);
    expect(input).toContain("/input/etcd-data-dir");
    expect(input).not.toMatch(/^KEY /m);
  });

  test("only a different machine triggers a removal, which runs before the replacement is created", () => {
    for (const name of [...controlPlanes, "worker-1"]) {
      const { inputs, deleteBeforeReplace, deletedWith } = named(`${name}-leave`);
      expect({ deleteBeforeReplace, deletedWith }).toEqual({ deleteBeforeReplace: true, deletedWith: "" });
      expect(inputs.triggers).toEqual(named(`${name}-join`).inputs.triggers);
    }
  });

  test("unlisted control-plane nodes are removed after the rollout, and before the Nodes are reconciled", () => {
    expect(needs("roster-depart")).toEqual([...controlPlanes.flatMap(machine), "rollout-worker-1"]);
    expect(needs("rollout-worker-1")).toContain("rollout-cp-3");
    // On destroy, Pulumi deletes `roster-dissolve` first. That disables the etcd quorum checks for node removal.
    expect(neededBy("roster-depart").filter((name) => !name.startsWith("maintenance-"))).toEqual([
      "roster-dissolve",
      "roster-settle",
      "workloads",
    ]);
    const { inputs, deleteBeforeReplace } = named("roster-depart");
    expect(inputs).toMatchObject({ create: "true # until it is deleted", triggers: ["cp-1,cp-2,cp-3"] });
    expect(deleteBeforeReplace).toBe(true);
    expect(deleteCommand("roster-depart")).toMatch(
      /^bash -s -- cp-1,cp-2,cp-3 # membership\/remove-control-planes\.sh /,
    );
  });

  test("the teardown step is created before the cluster, is deleted before any removal, and has no triggers", () => {
    const leaves = controlPlanes.map((name) => `${name}-leave`);
    // On destroy, Pulumi deletes `dissolve` first. If that deletion fails, the load balancers are still running.
    const farewells = ["lb-1", "lb-2"].map((name) => `virtual-address-${name}-farewell`);
    expect(needs("dissolve")).toEqual(expect.arrayContaining([...leaves, ...farewells]));
    expect(neededBy("dissolve")).toEqual(["init"]);
    expect(named("dissolve").inputs.triggers).toBeUndefined();
    expect(deleteCommand("dissolve")).toMatch(/^bash -s -- cp-1,cp-2,cp-3 # membership\/announce-teardown\.sh /);
  });

  test("the step that removes unlisted nodes has a command for each node, with its keep or reset mode", () => {
    const { clear } = named("roster-depart");
    const leaves = String(clear.stdin).match(/bash -s -- cp-\d \w+ # control-plane\/leave\.sh/g);
    expect(leaves).toEqual(controlPlanes.map((name) => `bash -s -- ${name} ${mode} # control-plane/leave.sh`));
  });

  test("a load balancer releases the virtual IP after the teardown step, unless both are deleted together", () => {
    for (const name of ["lb-1", "lb-2"]) {
      const farewell = `virtual-address-${name}-farewell`;
      expect(needs(farewell), name).toEqual([`${name}-configure`, ...machine(name)]);
      expect(neededBy(farewell), name).toEqual(["dissolve"]);
      expect(deleteCommand(farewell)).not.toContain("insist");
      expect(named(farewell).deletedWith).toBe(created ? `${stack}-virtual-address-password` : "");
    }
  });
});
