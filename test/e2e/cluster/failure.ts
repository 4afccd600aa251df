import { describe, expect, test } from "vitest";
import type { Lab } from "../../support/cluster/lab";
import { askMeanwhile } from "../../support/cluster/probe";
import { poll } from "../../support/process";
import { states } from "./balancer";
import { isWhole } from "./kubernetes";
import { knowsVoters } from "./members";

/** What becomes of the cluster when a machine fails, each of VICTIMS in turn. */
export function survives(lab: Lab, victims: string[]): void {
  for (const victim of victims) {
    test(`${victim} is killed: clients go on within 5 s; started again, it is whole by itself`, async () => {
      // An answer that is slow is one: the machine of the test may be busy.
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
  await poll(`${victim} to be back`, 180, async () => {
    // A Node stays Ready for 40 s after its kubelet stops, so only a renewed lease shows that it is back.
    const { spec } = await lab.get("lease", victim, "-n", "kube-node-lease");
    expect(Date.parse(spec.renewTime)).toBeGreaterThan(started);
    await knowsVoters(lab, lab.members.includes(victim) ? victim : lab.members[0], lab.members);
    expect(await states(lab)).toHaveProperty(victim, 2);
  });
  await lab.kubectl(["wait", "--for=condition=Ready", "--timeout=90s", "nodes", "--all"], { deadline: 100 });
}

/** What becomes of it when the first control plane, where it began, is lost. */
export function survivesItsFirst(lab: Lab): void {
  describe("when the first control plane is lost with its disks and replaced", () => {
    test("it joins the cluster that is there", async () => {
      const before = await identity(lab);
      const [gone] = lab.controlPlanes;
      await lab.lose(gone);
      await lab.make("replace", `MACHINE=${gone}`);
      expect(await identity(lab)).toEqual(before);
    });

    isWhole(lab);
  });
}

/** What only another `kubeadm init` would change. */
async function identity(lab: Lab): Promise<object> {
  const { metadata } = await lab.get("namespace", "kube-system");
  const { header } = await lab.etcd(lab.members[2], "member", "list");
  const authorities = "cat /etc/kubernetes/pki/{ca.crt,etcd/ca.crt,front-proxy-ca.crt,sa.pub} | sha256sum";
  const digests = await Promise.all(lab.controlPlanes.map((name) => lab.on(name, authorities)));
  return { uid: metadata.uid, etcd: header.cluster_id, authorities: digests };
}
