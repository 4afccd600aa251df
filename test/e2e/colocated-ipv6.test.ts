import { mkdtempSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { command, isHealthy } from "../support/cluster/command";
import { Lab } from "../support/cluster/lab";
import { poll } from "../support/process";
import { holderOf, spreadsRequests, virtualIp } from "./colocated/virtual-ip";

// Load balancers on the control-plane nodes of an IPv6 cluster with an external etcd and a worker.

const lab = new Lab("colocated-ipv6", "lab-ipv6");

beforeAll(async () => {
  await lab.begin();
  const etcd = [1, 2, 3].map((i) => ({ name: `etcd-${i}`, address: virtualIp(lab).replace(/10$/, `2${i}`) }));
  lab.configure({ machines: { loadBalancers: [], etcd } });
  await lab.up();
});
afterAll(() => lab.end());

spreadsRequests(lab);

test("restores a backup while the load balancers keep running", async () => {
  await lab.kubectl(["create", "configmap", "saved"]);
  const save = "systemctl start kubeadm-ha-backup && sed -n 's/^file=//p' /var/lib/kubeadm-ha/last-backup";
  const file = join(mkdtempSync(join(tmpdir(), "backup-")), "backup.tar.gz");
  await lab.engine("cp", `${lab.container("etcd-1")}:${(await lab.on("etcd-1", save)).trim()}`, file);
  await lab.kubectl(["delete", "configmap", "saved"]);
  const { status, output } = await command(lab, "restore", file, "--yes");
  expect(status, output).toBe(0);
  expect((await lab.get("configmap", "saved")).metadata.name).toBe("saved");
  await isHealthy(lab);
});

test("the API is reachable again after the holder dies", async () => {
  await lab.kill(await holderOf(lab));
  await poll("the API to respond", 30, async () => expect(await lab.request("/api/v1/nodes", 2_000)).toBe(200));
});
