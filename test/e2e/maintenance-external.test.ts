import { afterAll, beforeAll, expect, test } from "vitest";
import { isHealthy, succeeds } from "../support/cluster/command";
import { Lab } from "../support/cluster/lab";
import { recoversFromExpiry } from "./maintenance/expiry";
import { startedDuring } from "./maintenance/processes";
import { rebootsAllMachines } from "./maintenance/reboot";

// Repairs, reboots and certificates in a cluster that has separate machines for each role.

const lab = new Lab("maintenance-external", "lab-external-etcd");

beforeAll(async () => {
  await lab.begin();
  await lab.up();
});
afterAll(() => lab.end());

test("repair restores an etcd unit, a kubelet configuration and an HAProxy backend", async () => {
  await lab.on("etcd-2", "echo '# edited' >>/etc/systemd/system/etcd.service");
  await lab.on("worker-1", "rm /var/lib/kubelet/config.yaml");
  await lab.on("lb-1", "socat - /run/haproxy/admin.sock <<<'disable server control-planes/cp-2'");
  expect(await startedDuring(lab, () => succeeds(lab, "repair", "--yes"))).toEqual(["etcd-2 etcd", "worker-1 kubelet"]);
  await isHealthy(lab);
});

test("repair --accept keeps an edit", async () => {
  await lab.on("lb-2", "echo '# edited' >>/etc/haproxy/haproxy.cfg");
  await succeeds(lab, "repair", "lb-2", "--accept", "--yes");
  expect(await succeeds(lab, "repair", "--yes")).toBe("No drift was found.\n");
  expect(await lab.on("lb-2", "tail -n 1 /etc/haproxy/haproxy.cfg")).toBe("# edited\n");
});

test("repair --rejoin joins a worker that was reset by hand", async () => {
  await lab.on("worker-1", "kubeadm reset --force", { deadline: 300 });
  await succeeds(lab, "repair", "--rejoin", "worker-1", "--yes");
  await isHealthy(lab);
});

test("certs renew restarts only the controller managers and schedulers", async () => {
  const expected = lab.controlPlanes.flatMap((node) => [`${node} kube-controller`, `${node} kube-scheduler`]);
  expect(await startedDuring(lab, () => succeeds(lab, "certs", "renew"))).toEqual(expected);
});

rebootsAllMachines(lab);
recoversFromExpiry(lab);
