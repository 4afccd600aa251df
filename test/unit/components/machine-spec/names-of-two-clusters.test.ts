import * as pulumi from "@pulumi/pulumi";
import { expect, onTestFinished, test, vi } from "vitest";
import { KubeadmCluster, type KubeadmClusterArgs } from "../../../../components";
import { declareSingleDeployment } from "../../../../components/machine-spec/names";
import { AwsMachines } from "../../../../components/machines/aws/aws";
import { hostKey } from "../../../support/fixtures";
import { refusal, urns } from "../../../support/pulumi/urns";

const ssh = { privateKey: pulumi.secret("KEY"), hostKey };
/** Each cluster gets its own subnet, so that no two clusters share an address. */
const machines = (names: string[], list: number) =>
  names.map((name, i) => ({ name, address: `10.${network}.2.${20 * list + i}`, ssh }));
let network = 0;

/** The machine names of a cluster, by role. */
interface Names {
  cp?: string[];
  etcd?: string[];
  lb?: string[];
  worker?: string[];
}

function argsOf({ cp = [], etcd = [], lb = [], worker = [] }: Names, more: Partial<KubeadmClusterArgs> = {}) {
  network++;
  const controlPlanes = [...cp, "c-1", "c-2", "c-3"].slice(0, 3);
  return {
    kubernetesVersion: "1.36.3",
    controlPlanes: machines(controlPlanes, 1),
    etcdMachines: etcd.length > 0 ? machines([...etcd, "e-1", "e-2", "e-3"].slice(0, 3), 2) : [],
    loadBalancers: machines(lb, 3),
    controlPlaneEndpoint: lb.length > 0 ? undefined : "api.example.com:6443",
    workerPools: worker.length > 0 ? [{ name: "pool", machines: machines(worker, 4) }] : [],
    ...more,
  };
}

/** Creates two clusters in one program. Returns the error message, if any, and whether they need the same URN. */
async function together(first, second) {
  let message = "";
  const registered = await urns(() => {
    first();
    try {
      second();
    } catch (error) {
      message = error.message;
    }
  });
  expect(new Set(registered).size).toBe(registered.length);
  // A rejected cluster registers no children, so their URNs come from a separate program.
  const children = message ? (await urns(second)).filter((urn) => urn.includes("KubeadmCluster$")) : [];
  return { message, shareUrn: children.some((urn) => registered.includes(urn)) };
}

const kubeadm = { certificates: { mode: "kubeadm" } } as const;
const keys = (...names: string[]) => ({ security: { encryption: { keys: names } } });
const vip = { loadBalancer: { virtualAddress: "192.0.2.250" } };

const one = { cp: ["a"] };
const x = "p-rollout-x";
type Cluster = [name: string, machines: Names, more?: Partial<KubeadmClusterArgs>];

test.each<[string, boolean, Cluster, Cluster]>([
  ["control-plane node names that collide", true, ["prod", { cp: ["eu-cp-1"] }], ["prod-eu", { cp: ["cp-1"] }]],
  ["a worker and a control-plane node", true, ["prod-eu", { cp: ["cp-1"] }], ["prod", { worker: ["eu-cp-1"] }]],
  ["an etcd machine and a worker", true, ["prod", { etcd: ["eu-1"] }], ["prod-eu", { worker: ["1"] }]],
  ["load balancer names that collide", true, ["prod", { lb: ["eu-lb"] }], ["prod-eu", { lb: ["lb"] }]],
  ["a load balancer and a control-plane node", false, ["prod", { lb: ["eu-a"] }], ["prod-eu", one]],
  [
    "virtual IPs",
    true,
    ["p", { lb: ["x-virtual-address-a", "b"] }, vip],
    ["p-virtual-address-x", { lb: ["a", "b"] }, vip],
  ],
  ["rollout steps", true, ["prod", { cp: ["eu-rollout-a"] }], ["prod-rollout-eu", { worker: ["a"] }]],
  ["a rollout step and a key rotation step", true, ["p", { cp: ["x-rollout-a-key"] }], [x, one, keys("new", "old")]],
  ["a rollout step and a cluster without key rotation", false, ["p", { cp: ["x-rollout-a-key"] }], [x, one]],
  ["etcd certificates", true, ["p", { etcd: ["x-etcd-pki-a"] }], ["p-etcd-pki-x", { etcd: ["a"] }]],
  ["a node named like an etcd certificate", false, ["p", { cp: ["x-etcd-pki-a"] }], ["p-etcd-pki-x", { etcd: ["a"] }]],
  ["certificate sharing steps", true, ["p", { cp: ["x-sharing-a"] }, kubeadm], ["p-sharing-x", one, kubeadm]],
  ["encryption keys", true, ["p", {}, keys("x-pki-encryption-key-1")], ["p-pki-encryption-x", {}]],
  ["an external etcd and a cluster with the same name", true, ["prod", { etcd: ["a"] }], ["prod-etcd", {}]],
  ["stacked etcd and a cluster whose name ends in -etcd", false, ["prod", {}], ["prod-etcd", {}]],
  [
    "machines named like steps",
    false,
    ["prod", { cp: ["rollout", "etcd-pki"], worker: ["init", "a-join"] }],
    ["prod-a", {}],
  ],
  ["a cluster named like a child of another cluster", false, ["prod", {}], ["prod-pki", { cp: ["encryption"] }]],
  ["a common prefix", false, ["prod", { cp: ["eu-1"] }], ["prod-eu", { cp: ["eu-1"] }]],
  ["the same machine names", false, ["prod", { cp: ["cp-1"] }], ["test", { cp: ["cp-1"] }]],
])("%s: rejects two clusters only if they share a URN", async (_, refused, ...clusters) => {
  const [first, second] = clusters.map(([name, list, more]) => {
    const args = argsOf(list, more);
    return () => new KubeadmCluster(name, args);
  });
  const { message, shareUrn } = await together(first, second);
  expect(shareUrn).toBe(refused);
  for (const [name] of refused ? clusters : []) expect(message).toContain(`cluster "${name}"`);
  expect(message !== "").toBe(refused);
});

const prod = argsOf({ cp: ["eu-cp-1"], lb: ["eu-lb"] });
const europe = argsOf({ cp: ["x", "cp-1"], lb: ["lb"] });

test("names both machines and both clusters of a name conflict, and lists it with all other problems", async () => {
  const message = await refusal(() => {
    new KubeadmCluster("prod", prod);
    new KubeadmCluster("prod-eu", { ...europe, podCidr: "10.96.0.0/16" });
  });
  expect(message.split("\n").map((line) => line.trim())).toEqual([
    expect.stringContaining('KubeadmCluster "prod-eu" has 3 problems'),
    expect.stringMatching(
      /^controlPlanes\[1\]\.name: "cp-1" .* "prod-eu" and "eu-cp-1" .* "prod" .* "prod-eu-cp-1"; rename .*recreates/,
    ),
    expect.stringMatching(
      /^loadBalancers\[0\]\.name: "lb" .* "prod-eu" and "eu-lb" .* "prod" .* "prod-eu-lb"; rename .*recreates/,
    ),
    expect.stringContaining('podCidr: "10.96.0.0/16" overlaps serviceCidr "10.96.0.0/12"'),
  ]);
});

/** Options that nest a cluster in parent components of the given types, outermost first. */
function below(name: string, ...types: string[]): pulumi.ComponentResourceOptions {
  return types.reduce<pulumi.ComponentResourceOptions>(
    (opts, type, i) => ({ parent: new pulumi.ComponentResource(type, `${name}-${i}`, {}, opts) }),
    {},
  );
}

test.each([
  [true, ["a:b:Site"], ["a:b:Site"]],
  [true, ["a:b:Region", "a:b:Site"], ["a:b:Region", "a:b:Site"]],
  [false, ["a:b:Site"], ["a:b:Other"]],
  [false, ["a:b:Site"], []],
  [false, ["a:b:Region", "a:b:Site"], ["a:b:Zone", "a:b:Site"]],
  [false, ["a:b:Region", "a:b:Site"], ["a:b:Site"]],
])("compares parent types, not parent names: conflict is %s for %j and %j", async (refused, one, other) => {
  const first = () => new KubeadmCluster("prod", prod, below("one", ...one));
  const second = () => new KubeadmCluster("prod-eu", europe, below("two", ...other));
  // Separate programs, because the URNs that mocks assign lack the types of more distant ancestors.
  const [inFirst, inSecond] = [await urns(first), await urns(second)];
  expect(inFirst.some((urn) => inSecond.includes(urn))).toBe(refused);
  expect((await refusal(() => [first(), second()])) !== "").toBe(refused);
});

test("reports no conflict with an earlier deployment, or if the parent's type is unknown", async () => {
  await urns(() => new KubeadmCluster("prod", prod));
  expect(await refusal(() => new KubeadmCluster("prod-eu", europe))).toBe("");
  const elsewhere = () => ({ parent: new pulumi.DependencyResource("urn:pulumi:test::kubeadm-ha::a:b:Site::one") });
  const program = () => [
    new KubeadmCluster("prod", prod, elsewhere()),
    new KubeadmCluster("prod-eu", europe, elsewhere()),
  ];
  expect(await refusal(program)).toBe("");
});

test("rejects two clusters that share a machine, and names the machine", async () => {
  const [one, other] = [argsOf({ lb: ["lb-1"] }), argsOf({ lb: ["lb-2"] })];
  const both = () => [new KubeadmCluster("prod", one), new KubeadmCluster("test", other)];
  expect(await refusal(both)).toBe("");
  const { address } = one.loadBalancers[0];
  other.loadBalancers[0].address = address;
  expect(await refusal(both)).toContain(
    `loadBalancers[0].address: "${address}" is already used by loadBalancers[0].address of cluster "prod"`,
  );
});

test("rejects a shared virtual IP, and a shared machine even if the clusters have different parent types", async () => {
  const [one, other] = [argsOf({ lb: ["a", "b"] }, vip), argsOf({ lb: ["a", "b"] }, vip)];
  expect(await refusal(() => [new KubeadmCluster("prod", one), new KubeadmCluster("test", other)])).toContain(
    'loadBalancer.virtualAddress: "192.0.2.250" is already used by loadBalancer.virtualAddress of cluster "prod"',
  );
  const twice = () => [new KubeadmCluster("prod", prod), new KubeadmCluster("prod", prod, below("one", "a:b:Site"))];
  expect(await refusal(twice)).toContain('is already used by controlPlanes[0].address of cluster "prod"');
});

test("rejects two AwsMachines components whose resource names collide", async () => {
  const zones = ["eu-central-1a", "eu-central-1b", "eu-central-1c"];
  const args = (...names: string[]) => ({
    cluster: "c",
    zones,
    controlPlanes: names.map((name) => ({ name })),
    networkLoadBalancer: {},
    sshCidrs: ["172.31.0.0/16"],
  });
  const errorFor = (first: [string, ...string[]], second: [string, ...string[]]) =>
    refusal(() => {
      for (const [name, ...rest] of [first, second]) new AwsMachines(name, args(...rest));
    });
  expect(await errorFor(["prod", "eu-1", "a-2", "a-3"], ["prod-eu", "b-1", "b-2", "b-3"])).toBe("");
  expect(await errorFor(["prod", "eu-b-1", "a-2", "a-3"], ["prod-eu", "b-1", "b-2", "b-3"])).toMatch(
    /\n {2}controlPlanes\[0\]\.name: "b-1" of machines "prod-eu" and "eu-b-1" of machines "prod" would both /,
  );
  expect(await errorFor(["prod", "x-api-b-1", "a-2", "a-3"], ["prod-api-x", "b-1", "b-2", "b-3"])).toMatch(
    /"b-1" of machines "prod-api-x" and "x-api-b-1" of machines "prod"/,
  );
});

test("detects a shared machine in the plugin, where each cluster has its own resource monitor", async () => {
  const [one, other] = [argsOf({ cp: ["cp-1"] }), argsOf({ cp: ["cp-1"] })];
  other.controlPlanes[0].address = one.controlPlanes[0].address;
  const second = () => refusal(() => new KubeadmCluster("test", other));
  await urns(() => new KubeadmCluster("prod", one));
  expect(await second()).toBe("");
  // The call below permanently changes a module-level variable. Reset the modules afterwards, because other test files
  // share them.
  onTestFinished(() => void vi.resetModules());
  declareSingleDeployment();
  await urns(() => new KubeadmCluster("prod", one));
  expect(await second()).toContain('is already used by controlPlanes[0].address of cluster "prod"');
});
