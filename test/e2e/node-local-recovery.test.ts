import { afterAll, beforeAll, expect, test } from "vitest";
import { readServers } from "./node-local/proxies";
import { Site } from "./recovery/site";

// Follows "From a backup" of docs/recovery.md for a cluster with node-local proxies, whose old machines still run.

const site = new Site("node-local-recovery");
const { lab } = site;
let creation: number;

beforeAll(async () => {
  await site.begin(["cp-1", "cp-2", "cp-3", "new-1", "new-2", "new-3"]);
  await site.create({ "cp-1": 11, "cp-2": 12, "cp-3": 13 });
  const project = site.project();
  creation = await site.createCluster(project, "", {});
  await project.run("kubeadm-ha backup");
});
afterAll(() => site.end());

test("a cluster that is restored onto new machines never connects to the old machines", async () => {
  const old = [...lab.controlPlanes];
  const machines = await site.create({ "new-1": 21, "new-2": 22, "new-3": 23 });
  const rule = `ip saddr { ${machines.map(({ address }) => address)} } counter`;
  for (const node of old)
    await lab.on(node, `nft 'table ip seen { chain in { type filter hook input priority 0; ${rule}; }; }'`);
  await site.rebuild(creation);
  for (const { name } of machines) {
    await lab.on(name, "systemctl start kubeadm-ha-fence");
    expect(await readServers(lab, name)).toEqual(machines.map(({ name, address }) => `${name} ${address}`));
  }
  for (const node of old) expect(await lab.on(node, "nft list table ip seen")).toContain("counter packets 0 ");
});
