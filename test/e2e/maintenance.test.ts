import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { parse } from "yaml";
import { command, downloadBackup, isHealthy, succeeds } from "../support/cluster/command";
import { Lab } from "../support/cluster/lab";
import { textOf } from "../support/docs";
import { poll } from "../support/process";
import { configMap, yaml } from "./addons/manifests";
import { isSettled } from "./interruptions/settled";
import { startedDuring } from "./maintenance/processes";
import { rebootsAllMachines } from "./maintenance/reboot";

// Repairs and reboots of three machines that run the control plane, etcd and the load balancers.

const lab = new Lab("maintenance", "lab-three");
const manifest = "/etc/kubernetes/manifests/kube-apiserver.yaml";

const addon = (value: string) => ({ name: "map", manifest: yaml(configMap("a", value)) });
const applied = async () => (await lab.get("configmap/a")).data.value;
const scratch = mkdtempSync(join(tmpdir(), "maintenance-"));

beforeAll(async () => {
  await lab.begin();
  lab.configure({ cluster: { backup: {}, kubelet: { protectKernelDefaults: true }, addons: [addon("1")] } });
  lab.configure({ cluster: parse(/kubeadm-ha:cluster:\n([^`]*)/.exec(textOf("docs/production.md"))[1]) });
  await lab.up();
});
afterAll(async () => {
  rmSync(scratch, { recursive: true });
  await lab.end();
});

test("status and repair report drift without printing the content of a file", async () => {
  expect(await succeeds(lab, "repair")).toBe("No drift was found.\n");
  await lab.on("cp-1", "systemctl disable --now kubelet; sysctl -w net.ipv4.ip_forward=0");
  await lab.on("cp-2", `sed -i '/^    - kube-apiserver$/a\\    - --vmodule=confidential=1' ${manifest}`);
  await lab.on("cp-3", "sed -i '/server cp-1 /d' /etc/haproxy/haproxy.cfg; systemctl reload haproxy");
  await poll("the edited API server to start", 120, () => lab.on("cp-2", "pgrep -f '^kube-apiserver --vmodule'"));
  for (const name of ["status", "repair"]) {
    const { status, output } = await command(lab, name);
    console.log(output);
    expect(status, output).toBe(1);
    for (const text of ["kubelet", "net.ipv4.ip_forward", manifest, "haproxy.cfg"]) expect(output).toContain(text);
    expect(output).not.toContain("confidential");
  }
});

test("repair restores the drift, restarts only what changed, and keeps the replaced files", async () => {
  const started = await startedDuring(lab, async () => console.log(await succeeds(lab, "repair", "--yes")));
  // A controller manager or scheduler exits if it loses its lease while the local API server restarts.
  expect(started.filter((name) => !/cp-2 kube-(controller|scheduler)/.test(name))).toEqual([
    "cp-1 kubelet",
    "cp-2 kube-apiserver",
  ]);
  expect(await lab.on("cp-2", "pgrep -a kube-apiserver")).not.toContain("confidential");
  expect(await lab.on("cp-2", `cat /var/backups/kubeadm-ha-repair/*${manifest}`)).toContain("confidential");
  await isHealthy(lab);
});

test("a second repair changes nothing", async () => {
  const repair = async () => expect(await succeeds(lab, "repair", "--yes")).toBe("No drift was found.\n");
  expect(await startedDuring(lab, repair)).toEqual([]);
});

test("reboot refuses to break quorum while an etcd manifest is missing, and repair restores the manifest", async () => {
  await lab.on("cp-3", "rm /etc/kubernetes/manifests/etcd.yaml");
  await poll("etcd to stop", 60, () => lab.on("cp-3", "! pgrep -x etcd"));
  await expect(succeeds(lab, "reboot", "cp-1", "--yes")).rejects.toThrow(/quorum without cp-1.*cp-1 was not rebooted/s);
  expect(await succeeds(lab, "reboot", "--cancel")).toContain("Canceled the reboot of: cp-1.");
  await succeeds(lab, "repair", "--yes");
  await isHealthy(lab);
});

test("status, repair and a rollout name a copy of a manifest", async () => {
  const copy = "/etc/kubernetes/manifests/kube-scheduler.yaml.bak";
  await lab.on("cp-1", `cp ${copy.replace(".bak", "")} ${copy}`);
  const undo = lab.configure({ cluster: { scheduler: { extraArgs: { v: "3" } } } });
  const results = [await command(lab, "status"), await command(lab, "repair"), await lab.pulumi("up", "--yes", "-f")];
  for (const { status, output } of results) {
    expect(status, output).not.toBe(0);
    expect(output).toContain(copy);
  }
  undo();
  await lab.on("cp-1", `rm ${copy}`);
  await lab.up();
  await isHealthy(lab);
});

test("a schedule without a next run does not replace the backup timer, and status reports such a timer", async () => {
  const timer = "/etc/systemd/system/kubeadm-ha-backup.timer";
  const undo = lab.configure({ cluster: { backup: { schedule: "*-02-30" } } });
  expect((await lab.pulumi("up", "--yes", "-f")).output).toContain("has no next run");
  expect(await lab.on("cp-1", `cat ${timer}`)).toContain("OnCalendar=00/6:00");
  undo();
  await lab.up();
  const edit = (schedule: string) =>
    lab.on("cp-2", `sed -i 's|^OnCalendar=.*|OnCalendar=${schedule}|' ${timer}; systemctl daemon-reload`);
  for (const schedule of ["0 */6 * * *", "*-02-30"]) {
    await edit(schedule);
    expect((await command(lab, "status")).output, schedule).toContain("kubeadm-ha-backup.timer has no next run");
  }
  await edit("00/6:00");
  await lab.on("cp-2", "systemctl restart kubeadm-ha-backup.timer");
  await isHealthy(lab);
});

test("repair --rerun undoes an edit of an add-on, but applies no other pending change", async () => {
  await lab.kubectl(["delete", "configmap/a"]);
  expect((await command(lab, "repair", "--rerun", "addons")).status).toBe(1);
  const undo = lab.configure({ cluster: { scheduler: { extraArgs: { v: "3" } } } });
  await expect(succeeds(lab, "repair", "--rerun", "addons", "--yes")).rejects.toThrow("shows other changes");
  undo();
  await lab.up();
  expect(await applied()).toBe("1");
  await lab.kubectl(["delete", "configmap/a"]);
  await succeeds(lab, "repair", "--rerun", "addons", "--yes");
  expect(await applied()).toBe("1");
});

test("restore applies an add-on again that has changed since the backup", async () => {
  const archive = join(scratch, "backup.tar.gz");
  await downloadBackup(lab, await succeeds(lab, "backup"), archive);
  lab.configure({ cluster: { addons: [addon("2")] } });
  await lab.up();
  expect(await succeeds(lab, "restore", archive, "--yes")).toContain("a different version of map\n");
  expect(await applied()).toBe("2");
  await lab.up("--expect-no-changes");
  await isHealthy(lab);
});

rebootsAllMachines(lab);

test("a node that was reset by hand joins again only if it is named", async () => {
  await expect(succeeds(lab, "repair", "--rejoin", "cp-1", "--yes")).rejects.toThrow("not a node that was reset");
  await lab.on("cp-1", "kubeadm reset --force", { deadline: 300 });
  await expect(succeeds(lab, "repair", "--yes")).rejects.toThrow("kubeadm-ha repair --rejoin cp-1");
  await succeeds(lab, "repair", "--rejoin", "cp-1", "--yes");
  await isSettled(lab);
  await isHealthy(lab);
});

test("every node has the kernel settings for protectKernelDefaults, and serves LoadBalancer Services", async () => {
  for (const { metadata } of (await lab.get("nodes")).items) {
    expect(await lab.on(metadata.name, "cat /etc/sysctl.d/90-kubeadm-ha.conf")).toContain("kernel.panic = 10\n");
    expect(metadata.labels).not.toHaveProperty(["node.kubernetes.io/exclude-from-external-load-balancers"]);
  }
});

test("the documented settings expose the control plane's metrics to other machines", async () => {
  const { address } = lab.configured.controlPlanes[1];
  await lab.kubectl([
    "create",
    "clusterrolebinding",
    "metrics",
    "--clusterrole=system:monitoring",
    "--serviceaccount=default:default",
  ]);
  const token = await lab.kubectl(["create", "token", "default"]);
  const metrics = (url: string) =>
    lab.on("cp-1", `curl -fsSk -H @- ${url}/metrics`, { input: `Authorization: Bearer ${token}` });
  expect(await metrics(`http://${address}:2381`)).toContain("etcd_server_has_leader 1");
  for (const port of [10257, 10259])
    expect(await metrics(`https://${address}:${port}`)).toContain("leader_election_master_status");
});
