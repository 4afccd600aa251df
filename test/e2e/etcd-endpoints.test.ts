import { afterAll, beforeAll, expect, test } from "vitest";
import { type Any, Lab } from "../support/cluster/lab";
import { readyNodes } from "./cluster/kubernetes";
import { hasVoters } from "./cluster/members";
import { createOnExistingEtcd } from "./etcd-endpoints/create";

// A new cluster that uses an existing etcd cluster, which the stack does not manage.
const lab = new Lab("etcd-endpoints");
let provided: (machine: Any) => Promise<Any>;

beforeAll(async () => {
  provided = await createOnExistingEtcd(lab);
});
afterAll(() => lab.end());

test("the cluster stores its data in the existing etcd, and no control-plane node runs an etcd member", async () => {
  expect((await readyNodes(lab)).sort()).toEqual(lab.controlPlanes);
  const { items } = await lab.get("pods", "-n", "kube-system", "-l", "tier=control-plane");
  expect(items.map(({ metadata }: Any) => metadata.labels.component)).not.toContain("etcd");
  expect(await lab.etcd("etcd-1", "get", "/registry/namespaces/kube-system")).toMatchObject({ count: 1 });
});

test("status reports a healthy cluster, and a lost control-plane node can be replaced", async () => {
  await lab.up("--expect-no-changes");
  // This throws unless the cluster is healthy.
  await lab.make("status");
  const [first, second, third] = lab.configured.controlPlanes;
  await lab.lose(second.name);
  lab.configure({ machines: { controlPlanes: [first, await provided(second), third] } });
  await lab.up();
  expect((await readyNodes(lab)).sort()).toEqual(lab.controlPlanes);
  await hasVoters(lab, lab.etcdMachines);
});
