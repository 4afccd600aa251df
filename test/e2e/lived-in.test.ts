import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { command, downloadBackup, isHealthy, succeeds } from "../support/cluster/command";
import { Lab } from "../support/cluster/lab";
import { damaged, fill, secretBytes } from "../support/cluster/secrets";
import { root } from "../support/place";
import { hasVoters } from "./cluster/members";

// Operations on a cluster with a full etcd and with broken objects that belong to its users.

const lab = new Lab("lived-in", "lab-three");
const folder = mkdtempSync(join(tmpdir(), "kubeadm-ha-lived-in-"));
const archive = join(folder, "backup.tar.gz");
const mib = 2 ** 20;
let count = 0;

async function backupKeys(): Promise<string> {
  const about = await lab.on("cp-1", 'tar -xzOf "$(sed -n s/^file=//p /var/lib/kubeadm-ha/last-backup)" ./about');
  return /^encryptionKeys=(.*)/m.exec(about)[1];
}

/** Starts a pod that has no controller, has emptyDir data, and is protected by the budget `precious`. */
async function startPrecious(node: string): Promise<void> {
  const overrides = JSON.stringify({ spec: { nodeName: node, volumes: [{ name: "data", emptyDir: {} }] } });
  const flags = ["--image=registry.k8s.io/pause:3.10.2", "--labels=app=precious", `--overrides=${overrides}`];
  await lab.kubectl(["run", `on-${node}`, ...flags]);
  await lab.kubectl(["wait", "--for=condition=Ready", "--timeout=120s", `pod/on-${node}`], { deadline: 130 });
}

beforeAll(async () => {
  await lab.begin();
  lab.configure({
    machines: { workerPools: [{ name: "general", machines: [lab.another("worker-1", 31)] }] },
    cluster: { etcd: { quotaBackendBytes: 240 * mib } },
  });
  await lab.up();
  await lab.kubectl(["apply", "-f", join(root, "test/e2e/lived-in/broken.yaml")]);
  await lab.kubectl(["delete", "namespace", "stuck", "--wait=false"]);
});
afterAll(async () => {
  rmSync(folder, { recursive: true, force: true });
  await lab.end();
});

test("status notes the webhook and the APIService, and calls the cluster healthy", async () => {
  await isHealthy(lab);
  expect(await succeeds(lab, "status")).toMatch(/webhook policy.example.com is down.*APIService v1beta1.metrics/s);
});

test("the dry run of reboot names what each drain would delete or wait for, and evicts nothing", async () => {
  await Promise.all(["cp-1", "worker-1"].map(startPrecious));
  await succeeds(lab, "reboot");
  await lab.kubectl(["create", "poddisruptionbudget", "precious", "--selector=app=precious", "--min-available=2"]);
  const printed = await succeeds(lab, "reboot");
  await lab.kubectl(["delete", "poddisruptionbudget", "precious"]);
  for (const node of ["cp-1", "worker-1"])
    for (const words of [
      "no controller: default/on-*\n",
      "data of: default/on-*\n",
      "default/on-*: The disruption budget precious",
    ])
      expect(printed).toContain(words.replace("*", node));
});

test("a larger quota recovers an etcd that is full of live data", async () => {
  count = await fill(lab, 0, 4_000);
  expect(count * secretBytes).toBeGreaterThan(200 * mib);
  await expect(lab.kubectl(["create", "configmap", "refused"])).rejects.toThrow("space exceeded");
  lab.configure({ cluster: { etcd: { quotaBackendBytes: 2_048 * mib } } });
  await lab.up();
  await lab.kubectl(["create", "configmap", "accepted"]);
  await isHealthy(lab);
});

test("backup works while a worker is unreachable, and records the encryption key", async () => {
  // The container keeps running, because the lab's `up` would start a stopped machine.
  await lab.on("worker-1", "ip link set eth0 down; systemctl stop kubelet");
  await downloadBackup(lab, await succeeds(lab, "backup"), archive);
  expect(await backupKeys()).toBe("key-1");
});

test("replaces a dead control-plane node, and warns that the webhook prevents the network check", async () => {
  await lab.lose("cp-3");
  const printed = await lab.up("--replace", await lab.urn("machines-cp-3"));
  expect(printed).toMatch(/warning: .*not verified.*policy.example.com/);
  await hasVoters(lab, lab.controlPlanes);
});

test("restore brings back a deleted Secret", async () => {
  await lab.kubectl(["delete", "secret", "release-7"]);
  await succeeds(lab, "restore", archive, "--yes");
  expect(await damaged(lab, count)).toEqual([]);
});

test("a key rotation re-encrypts every Secret", async () => {
  lab.configure({ cluster: { security: { encryption: { keys: ["key-2", "key-1"] } } } });
  await lab.up();
  await lab.on("cp-1", "systemctl start kubeadm-ha-backup", { deadline: 600 });
  expect(await backupKeys()).toBe("key-2");
});

test("certs renew skips only the unreachable worker", async () => {
  const { output } = await command(lab, "certs", "renew");
  expect(output).toContain("skipping worker-1");
  for (const node of lab.controlPlanes) expect(output).toContain(`renewed the certificates on ${node}`);
});

test("reboot names the pod that it deletes, and every Secret is intact afterwards", async () => {
  expect(await succeeds(lab, "reboot", "--role", "control-plane", "--yes")).toContain("no controller: default/on-cp-1");
  expect(await damaged(lab, count)).toEqual([]);
  await lab.on("worker-1", `ip link set eth0 up; ip route replace default via ${lab.gateway}; systemctl start kubelet`);
  await isHealthy(lab);
});
