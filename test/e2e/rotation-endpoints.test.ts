import { afterAll, beforeAll, test } from "vitest";
import { type Any, Lab } from "../support/cluster/lab";
import { createOnExistingEtcd } from "./etcd-endpoints/create";
import { importCommands, leak, phases, setKeySets } from "./rotation/checks";

// Follows docs/certificates.md in a cluster that uses `etcdEndpoints`.
const lab = new Lab("rotation-endpoints");

beforeAll(async () => {
  await createOnExistingEtcd(lab);
});
afterAll(() => lab.end());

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
