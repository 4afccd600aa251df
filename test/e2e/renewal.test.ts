import { afterAll, beforeAll, expect, test } from "vitest";
import { command, isHealthy, succeeds } from "../support/cluster/command";
import { Lab } from "../support/cluster/lab";
import { trafficDuring } from "../support/cluster/traffic";
import { poll } from "../support/process";
import { certificatesOf, recoversFromExpiry } from "./maintenance/expiry";
import { startedDuring } from "./maintenance/processes";

const lab = new Lab("renewal", "lab-kubeadm-certs");
const onAll = (script: string) => Promise.all(lab.controlPlanes.map((node) => lab.on(node, script)));
const metrics = () => lab.on("cp-1", "cat /var/lib/kubeadm-ha/metrics/kubeadm-ha-certificates.prom");
const digest = () => lab.on("cp-1", "cat /etc/kubernetes/{*.conf,pki/*.*,pki/etcd/*} | sha256sum");
const setValidity = (period: string) => `sed -i 's/^VALIDITY=.*/VALIDITY=${period}/' /etc/kubeadm-ha/renewal`;

/** The second renewal restores the normal lifetime, so that no third renewal follows. */
function awaitTwoRenewals(node: string): Promise<string> {
  const renewals = (count: number) =>
    `grep -m${count} 'renewed the certificates' <(journalctl -f -n all -u kubeadm-ha-renew 2>&1); kill $! || true`;
  return lab.on(node, `${renewals(1)}; ${setValidity("8760h")}; ${renewals(2)}`, { deadline: 420 });
}

beforeAll(async () => {
  await lab.begin();
  await lab.up();
});
afterAll(() => lab.end());

test("the timer does not renew new certificates, and publishes their expiry times", async () => {
  const before = await digest();
  await onAll("systemctl is-active kubeadm-ha-renew.timer; systemctl start kubeadm-ha-renew");
  expect(await digest()).toBe(before);
  const published = await metrics();
  const listed = (await certificatesOf(lab)).filter(({ machine }) => machine === "cp-1");
  expect(listed.length).toBeGreaterThan(12);
  for (const { file, expires } of listed)
    expect(published).toContain(`{file="${file}"} ${Date.parse(expires) / 1000}\n`);
});

test("a renewal that fails halfway is rolled back, and appears in status and in the metrics", async () => {
  const key = "/etc/kubernetes/pki/front-proxy-ca.key";
  const before = await digest();
  await lab.on("cp-1", `cp -p ${key} /root/key; echo damaged >${key}`);
  await expect(succeeds(lab, "certs", "renew")).rejects.toThrow("the previous certificates were restored");
  await lab.on("cp-1", `cp -p /root/key ${key}`);
  expect(await digest()).toBe(before);
  expect(await metrics()).toContain("kubeadm_ha_certificate_renewal_failed 1\n");
  expect((await command(lab, "status")).output).toContain("the last certificate renewal failed");
});

test("the timer renews five-minute certificates twice, and no request fails", async () => {
  await onAll(setValidity("5m"));
  await succeeds(lab, "certs", "renew");
  const first = (await certificatesOf(lab)).filter(({ renewedBy }) => renewedBy === "timer");
  const expiry = Math.max(...first.map(({ expires }) => Date.parse(expires)));
  await onAll(`sed -i 's/^OnUnitInactiveSec=.*/OnUnitInactiveSec=20s\\nAccuracySec=1s/' /etc/systemd/system/kubeadm-ha-renew.timer
    systemctl daemon-reload; systemctl restart kubeadm-ha-renew.timer`);
  const started = await startedDuring(lab, async () => {
    const { failed, lost, requests } = await trafficDuring(lab, async () => {
      await Promise.all(lab.controlPlanes.map(awaitTwoRenewals));
      // A component that did not reload its certificate fails only after that certificate has expired.
      await poll("the first certificates to expire", 300, async () =>
        expect(Date.now()).toBeGreaterThan(expiry + 10_000),
      );
    });
    console.log(`${requests} requests`);
    expect({ failed, lost }).toEqual({ failed: [], lost: [] });
    await isHealthy(lab);
  });
  expect(started).toEqual(lab.controlPlanes.flatMap((node) => [`${node} kube-controller`, `${node} kube-scheduler`]));
  expect(await metrics()).toContain("kubeadm_ha_certificate_renewal_failed 0\n");
});

recoversFromExpiry(lab);
