import { expect, test } from "vitest";
import { place } from "../../../../../components/machines/aws/placement";
import { findChanges, planRollout } from "../../../../../components/machines/aws/rollout-plan";
import { findInstances } from "../../../../../components/machines/aws/stored";
import { StoredState } from "../../../../../components/util/stored-state";

const named = (prefix, length) => Array.from({ length }, (_, i) => ({ name: `${prefix}-${i + 1}` }));
const zones = ["eu-central-1a", "eu-central-1b", "eu-central-1c"];
const before = { cluster: "prod", zones, controlPlanes: named("cp", 3), workers: named("w", 3) };
const urn = (types, name) => `urn:pulumi:prod::project::${types}::${name}`;
const component = "kubeadm-ha:index:AwsMachines";
const child = (type, name) => urn(`${component}$kubeadm-ha:index:AwsInstance$${type}`, `aws-${name}`);
const worker = "kubeadm-ha:index:KubeadmCluster$kubeadm-ha:index:Worker";

function plan(edit, { stopped = [], unfinished = [], joining = [] } = {}) {
  const state = [
    ...place(before).map(({ name, zone, instanceType }) => [
      child("aws:ec2/instance:Instance", name),
      {
        id: `i-${name}`,
        ami: "ami-1",
        instanceType,
        availabilityZone: zone,
        subnetId: "subnet-1",
        privateIp: `ip-${name}`,
      },
    ]),
    ...unfinished.map((name) => [child("command:local:Command", `${name}-resize`), { triggers: ["1"] }]),
    ...before.workers.flatMap(({ name }) => [
      [urn(worker, `prod-${name}`), {}],
      [
        urn(`${worker}$command:remote:Command`, `prod-${name}-join`),
        { triggers: [joining.includes(name) ? "i-old" : `i-${name}`] },
      ],
    ]),
  ];
  const args = { ...before, ...edit };
  const running = place(before).flatMap(({ name }) => (stopped.includes(name) ? [] : `i-${name}`));
  const result = planRollout(
    args,
    findChanges(args, findInstances("aws", urn(component, "aws"), new StoredState(state))),
    running,
  );
  const names = (list) => list.map(({ name }) => name).join("+");
  return { postponed: names(result.postponed), problems: result.problems };
}

const graviton = { instanceTypes: { worker: "m7g.large" } };

test.each([
  ["by default", graviton, {}, "w-2+w-3"],
  ["with larger batches", { ...graviton, maxUnavailable: 2 }, {}, "w-3"],
  [
    "during an unfinished resize",
    { ...graviton, workers: [{ name: "w-1", instanceType: "m6i.large" }, { name: "w-2" }] },
    { unfinished: ["w-1"] },
    "w-2",
  ],
  ["with a stopped worker", graviton, { stopped: ["w-3"] }, "w-1+w-2"],
  [
    "until the last replacement has joined",
    { ...graviton, workers: [{ name: "w-1", instanceType: "m6i.large" }, { name: "w-2" }] },
    { joining: ["w-1"] },
    "w-2",
  ],
])("a new architecture postpones the other workers %s", (_, edit, state, postponed) => {
  expect(plan(edit, state)).toEqual({ postponed, problems: [] });
});

test("several workers move to a different zone only if they are lost", () => {
  const workers = before.workers.map((each) => ({ ...each, zone: zones[2] }));
  expect(plan({ workers }).problems).toEqual([
    { path: "workers", message: expect.stringContaining('giveUp: "w-1 ip-w-1", "w-2 ip-w-2"') },
  ]);
  expect(plan({ workers, giveUp: ["w-1 ip-w-1", "w-2 ip-w-2"] }).problems).toEqual([]);
  expect(plan({ workers }, { stopped: ["w-1", "w-2"] }).problems).toEqual([]);
});

test("an instance whose creation failed counts as new", () => {
  const state = [[child("aws:ec2/instance:Instance", "cp-1"), { id: "i-1" }]];
  expect(findInstances("aws", urn(component, "aws"), new StoredState(state)).size).toBe(0);
});
