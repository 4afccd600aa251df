import { afterAll, beforeAll, expect, test } from "vitest";
import { type Any, Lab } from "../support/cluster/lab";
import { labEnvironment } from "../support/place";
import { makeEtcd } from "./adopt/by-hand";
import { readyNodes } from "./cluster/kubernetes";
import { hasVoters } from "./cluster/members";
import { importCommands, leak, phases, setKeySets } from "./rotation/checks";
import { provideMachines } from "./static-up/machines";

// A new cluster that uses an existing etcd cluster, which the stack does not manage.
const lab = new Lab("etcd-endpoints");
let provided: (machine: Any) => Promise<Any>;

beforeAll(async () => {
  await lab.begin();
  const etcd = [1, 2, 3].map((n) => lab.another(`etcd-${n}`, 40 + n));
  provided = await provideMachines(lab, []);
  await Promise.all(etcd.map(provided));
  lab.etcdMachines.push(...etcd.map(({ name }) => name));
  const etcdEndpoints = await makeEtcd(lab, etcd, await labEnvironment(lab.stack));
  // Disable backups, because the stack does not manage this etcd cluster.
  lab.configure({ cluster: { etcdEndpoints, backup: undefined, certificates: { mode: "kubeadm" } } });
  await lab.up();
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

test("a rotation replaces all CAs except the CA of the existing etcd", async () => {
  const oldCredentialsWork = await leak(lab, { etcd: false });
  const keys: Any = {};
  for (const [, file, parents, key] of importCommands("etcdEndpoints").matchAll(/^copy (\S+) (\S+)\.(\w+)/gm)) {
    const parent = parents
      .split(".")
      .reduce((tree, name) => Object.assign(tree, { [name]: tree[name] ?? {} })[name], keys);
    parent[key] = await lab.on("cp-1", `cat /etc/kubernetes/pki/${file}`);
  }
  lab.configure(keys);
  for (const keySets of phases) {
    if (keySets.length === 1)
      lab.configure({ authorities: undefined, importedKeys: { etcdClient: keys.importedKeys.etcdClient } });
    setKeySets(lab, keySets);
    await lab.up();
  }
  await oldCredentialsWork(false);
  await lab.make("status");
});
