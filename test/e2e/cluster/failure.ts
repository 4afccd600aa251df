import { describe, expect, test } from "vitest";
import type { Lab } from "../../support/cluster/lab";
import { askMeanwhile } from "../../support/cluster/probe";
import { poll } from "../../support/process";
import { states } from "./balancer";
import { isWhole } from "./kubernetes";
import { knowsVoters } from "./members";

/** Tests failover and recovery by killing each of `victims` in turn. */
export function survives(lab: Lab, victims: string[]): void {
  for (const victim of victims) {
    test(`fails over within 5 s when ${victim} is killed, and the node recovers after a restart`, async () => {
      // A slow response counts as a success, because the computer that runs the test may be busy.
      const { gap, failures } = await askMeanwhile(lab, () => lab.kill(victim), { patience: 10_000 });
      expect(gap, failures.join("\n")).toBeLessThan(5);
      await restart(lab, victim);
    });
  }
}

/** Starts a killed control-plane machine, and waits until it is a Ready node, an etcd voter and a backend again. */
export async function restart(lab: Lab, victim: string): Promise<void> {
  const started = Date.now();
  await lab.engine("container", "start", lab.container(victim));
  await poll(`${victim} to recover`, 180, async () => {
    // A Node stays Ready for 40 s after its kubelet stops, so only a renewed lease shows that it is back.
    const { spec } = await lab.get("lease", victim, "-n", "kube-node-lease");
    expect(Date.parse(spec.renewTime)).toBeGreaterThan(started);
    await knowsVoters(lab, lab.members.includes(victim) ? victim : lab.members[0], lab.members);
    expect(await states(lab)).toHaveProperty(victim, 2);
  });
  await lab.kubectl(["wait", "--for=condition=Ready", "--timeout=90s", "nodes", "--all"], { deadline: 100 });
}

/** Tests the replacement of the first control-plane node, on which `kubeadm init` ran. */
export function survivesItsFirst(lab: Lab): void {
  describe("when the first control-plane node is permanently lost and replaced", () => {
    test("the replacement joins the existing cluster", async () => {
      const before = await identity(lab);
      const [gone] = lab.controlPlanes;
      await lab.lose(gone);
      await lab.make("replace", `MACHINE=${gone}`);
      expect(await identity(lab)).toEqual(before);
    });

    isWhole(lab);
  });
}

/** Returns values that identify the cluster. They change only if `kubeadm init` runs again. */
async function identity(lab: Lab): Promise<object> {
  const { metadata } = await lab.get("namespace", "kube-system");
  const { header } = await lab.etcd(lab.members[2], "member", "list");
  const authorities = "cat /etc/kubernetes/pki/{ca.crt,etcd/ca.crt,front-proxy-ca.crt,sa.pub} | sha256sum";
  const digests = await Promise.all(lab.controlPlanes.map((name) => lab.on(name, authorities)));
  return { uid: metadata.uid, etcd: header.cluster_id, authorities: digests };
}
