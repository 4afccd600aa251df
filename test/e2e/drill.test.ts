import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { faults } from "../../cli/drill/faults";
import type { DrillReport } from "../../cli/drill/report";
import { Lab } from "../support/cluster/lab";
import { root } from "../support/place";
import { type Ended, poll, run } from "../support/process";
import { hasVoters } from "./cluster/members";

const lab = new Lab("drill");

/** Runs the kubeadm-ha CLI on this stack. */
function command(...args: string[]): Promise<Ended> {
  return run([join(root, "lab/kubeadm-ha"), ...args], { deadline: 1400, env: { ...process.env, STACK: lab.stack } });
}

/**
 * Moves etcd's data to a tmpfs, to simulate a dedicated disk. The lab's machines otherwise share one disk. The API
 * server is stopped together with etcd. If it kept running without etcd, the restarted kubelet would wait a minute for
 * it before starting any pod.
 */
async function mountDisk(machine: string): Promise<void> {
  await lab.on(
    machine,
    `systemctl stop kubelet
    while pkill -x 'etcd|kube-apiserver'; do sleep 0.1; done
    mkdir /mnt/etcd && mount -t tmpfs -o size=1500m,mode=700 tmpfs /mnt/etcd
    cp -a /var/lib/etcd/. /mnt/etcd && mount --bind /mnt/etcd /var/lib/etcd && umount /mnt/etcd && rmdir /mnt/etcd
    systemctl start kubelet`,
  );
  await poll(`etcd on ${machine} to run from its new disk`, 90, () => hasVoters(lab, lab.controlPlanes));
}

describe("kubeadm-ha drill", () => {
  beforeAll(async () => {
    await lab.begin();
    const { controlPlanes, loadBalancers } = lab.configured;
    // Replace the single load balancer with two. Its address becomes their virtual IP.
    const virtualAddress = loadBalancers[0].address;
    const pair = [lab.another("lb-1", 8), lab.another("lb-2", 9)];
    const workerPools = [{ name: "general", machines: [lab.another("worker-1", 31)] }];
    lab.configure({
      machines: { controlPlanes, loadBalancers: pair, workerPools },
      cluster: { loadBalancer: { virtualAddress } },
    });
    await lab.up();
    for (const machine of lab.controlPlanes) await mountDisk(machine);
    await poll("the cluster to be healthy again", 90, async () => {
      const { status, output } = await command("status");
      expect(status, output).toBe(0);
    });
  });
  afterAll(() => lab.end());

  test("refuses to run without --break-this-cluster", async () => {
    const { status, output } = await command("drill");
    expect({ status, output }).toEqual({ status: 2, output: expect.stringContaining("--break-this-cluster") });
  });

  test("after each fault, clients resume, pods have DNS, no write is lost, and the cluster recovers", async () => {
    const published = process.env.KUBEADM_HA_PUBLISH ? ["--picture", join(root, "docs/pictures/drill.svg")] : [];
    const { stdout, output } = await command("drill", "--break-this-cluster", "--output", "json", ...published);
    console.log(stdout);
    const report: DrillReport = JSON.parse(stdout || "{}");
    expect(
      report.faults?.map(({ name }) => name),
      output,
    ).toEqual(faults.map(({ name }) => name));
    for (const { name, reads, writes, lost, findings, leftOut, pod, holders } of report.faults) {
      // colocated-drill.test.ts covers this fault, which needs load balancers on the control-plane nodes.
      if (name === "address-leader") continue;
      expect({ leftOut, lost, findings }, name).toEqual({ leftOut: undefined, lost: 0, findings: undefined });
      // The outage limits built into `kubeadm-ha drill` assume dedicated machines. This test allows 5 s instead.
      expect(Math.max(reads?.gap ?? 99, writes?.gap ?? 99), name).toBeLessThan(name === "partition" ? 8 : 5);
      expect(pod?.dns.seconds, name).toBeLessThanOrEqual(3);
      if (name === "partition") expect(holders).toHaveLength(1);
    }
  });
});
