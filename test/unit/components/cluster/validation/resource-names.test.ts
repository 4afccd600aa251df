import { basename } from "node:path";
import { expect, test } from "vitest";
import type { ClusterPlan } from "../../../../../components/cluster/validation/plan";
import { clusterNames } from "../../../../../components/cluster/validation/resource-names";
import { machinesWithPaths } from "../../../../../components/machine-spec/machine-lists";
import type { DerivedName } from "../../../../../components/machine-spec/names";
import { machineNames } from "../../../../../components/machines/aws/names";
import { filesLike } from "../../../../support/docs";
import { staticConfig } from "../../../../support/fixtures";
import { only, problems } from "../../../../support/problems";
import { recordUrns } from "../../../../support/pulumi/urns";
import { problem } from "./expected";

/** The parts of a stack configuration that affect resource names. */
type Config = { machines: Omit<ClusterPlan, "options">; cluster: ClusterPlan["options"] };

const noMachines: Partial<Config["machines"]> = { loadBalancers: [], etcd: [], workerPools: [] };
const pair = {
  loadBalancers: [
    { name: "lb-1", address: "10.89.40.8" },
    { name: "lb-2", address: "10.89.40.9" },
  ],
};

/** Adds the features that create more resources and that the stacks in stacks/ do not use. */
function withAllFeatures(stack: string, { machines, cluster }: Config): Config {
  const balancer = stack === "lab" ? { loadBalancer: { virtualAddress: "10.89.40.10" } } : {};
  return {
    machines: { ...noMachines, ...machines, ...(stack === "lab" ? pair : {}) },
    cluster: { ...cluster, ...balancer, security: { ...cluster.security, encryption: { keys: ["new", "old"] } } },
  };
}

/** A resource name, split around the machine name that it contains. */
interface Part {
  types: string;
  machine: string;
  before: string;
  after: string;
}

function partsOf(types: string, name: string, machines: string[]): Part[] {
  return machines.flatMap((machine) =>
    [...name.matchAll(new RegExp(`(?<=-)${machine}(?=-|$)`, "g"))].map(({ index }) => ({
      types,
      machine,
      before: name.slice(0, index),
      after: name.slice(index + machine.length),
    })),
  );
}

/** Returns the machine name for which `before + machine + after` equals the resource name `name`, if any. */
function collidingName({ before, after }: Part, name: string): string | undefined {
  const fits = name.startsWith(before) && name.endsWith(after) && name.length > before.length + after.length;
  return fits ? name.slice(before.length, name.length - after.length) : undefined;
}

const expectedOf = (stack: string) => [
  "KubeadmCluster$Rollout$Command: <cp>-key",
  ...(stack.startsWith("lab") && stack !== "lab-aws" ? ["LabMachines$Command: network"] : []),
];

const stacks = filesLike("stacks/Pulumi.*.yaml").map((file) => basename(file));
test.each(stacks)(
  "%s: only the known machine names can collide with a resource name, and validation covers all names",
  async (file) => {
    const stack = file.replace(/^Pulumi\.|(\.example)?\.yaml$/g, "");
    let config: Config | undefined;
    const recorded = await recordUrns(file, (given) => {
      config = withAllFeatures(stack, given as Config);
      return { ...given, ...config };
    });
    const { machines, cluster } = config ?? expect.fail("no configuration");
    const names = machinesWithPaths(machines, "").map(({ name }) => name);
    const resources = recorded.map(({ urn }) => urn.split("::"));
    const short = (types: string) => types.replace(/[^$]*:/g, "");
    expect(new Set(recorded.map(({ urn }) => urn)).size, "a URN is registered twice").toBe(recorded.length);

    // Find every machine name that would make two resources of the same type share a name.
    const parts = resources.flatMap(([types, name]) => partsOf(types, name, names));
    const found = parts.flatMap((part) =>
      resources
        .filter(([types]) => types === part.types)
        .map(([, name]) => collidingName(part, name))
        .filter((machine) => machine !== undefined && !names.includes(machine))
        .map((machine) => `${short(part.types)}: ${machine?.replace(/^cp-\d/, "<cp>")}`),
    );
    expect([...new Set(found)].sort()).toEqual(expectedOf(stack));

    // Validation detects name conflicts from its own list of expected resource names (`derived`). Each entry must be a
    // prefix of a real resource name. Each real name that contains a machine name must have an entry.
    const { workerPools, ...others } = machines;
    const onAws = { ...others, workers: workerPools.flatMap((pool) => pool.machines) } as unknown;
    const derived: [string, DerivedName[]][] = [
      ["KubeadmCluster", clusterNames(stack, { ...machines, options: cluster }, { machines: "", options: "" })],
      ["AwsMachines", machineNames(`${stack}-aws`, onAws as Parameters<typeof machineNames>[1])],
    ];
    for (const [component, all] of derived) {
      const own = resources.filter(([types]) => short(types).startsWith(component));
      for (const { kind, name } of own.length > 0 ? all : [])
        expect(
          own.filter(([types, other]) => short(types).split("$").includes(kind) && `${other}-`.startsWith(`${name}-`)),
          `${kind} ${name}`,
        ).not.toEqual([]);
      const covered = ({ machine, before }: Part) =>
        all.some(({ name, given }) => given === machine && name.startsWith(`${before}${machine}`));
      expect(parts.filter((part) => short(part.types).startsWith(component) && !covered(part))).toEqual([]);
    }
  },
);

test("rejects the machine name cp-1-key only while a key rotation creates a step with that name", () => {
  const [first, second, third] = staticConfig.machines.controlPlanes;
  const machines = { ...staticConfig.machines, controlPlanes: [first, { ...second, name: "cp-1-key" }, third] };
  const withKeys = (...keys: string[]) => ({
    ...staticConfig,
    machines,
    cluster: { ...staticConfig.cluster, security: { encryption: { keys } } },
  });
  expect(only(withKeys("new", "old"))).toMatch(
    problem(
      "machines.controlPlanes[1].name",
      '"cp-1-key"',
      '"cp-1"',
      "machines.controlPlanes[0]",
      '"<cluster>-rollout-cp-1-key"',
      "rename",
    ),
  );
  expect(problems(withKeys("new"))).toEqual([]);
});
