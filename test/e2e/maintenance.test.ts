import { afterAll, beforeAll, expect, test } from "vitest";
import { command, isHealthy, succeeds } from "../support/cluster/command";
import { Lab } from "../support/cluster/lab";
import { poll } from "../support/process";
import { isSettled } from "./interruptions/settled";
import { startedDuring } from "./maintenance/processes";
import { rebootsAllMachines } from "./maintenance/reboot";

// Repairs and reboots of three machines that run the control plane, etcd and the load balancers.

const lab = new Lab("maintenance", "lab-three");
const manifest = "/etc/kubernetes/manifests/kube-apiserver.yaml";

beforeAll(async () => {
  await lab.begin();
  await lab.up();
});
afterAll(() => lab.end());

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

rebootsAllMachines(lab);

test("a node that was reset by hand joins again only if it is named", async () => {
  await expect(succeeds(lab, "repair", "--rejoin", "cp-1", "--yes")).rejects.toThrow("not a node that was reset");
  await lab.on("cp-1", "kubeadm reset --force", { deadline: 300 });
  await expect(succeeds(lab, "repair", "--yes")).rejects.toThrow("kubeadm-ha repair --rejoin cp-1");
  await succeeds(lab, "repair", "--rejoin", "cp-1", "--yes");
  await isSettled(lab);
  await isHealthy(lab);
});
