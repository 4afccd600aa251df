import { expect, test } from "vitest";
import type { Any, Lab } from "../../support/cluster/lab";
import { poll } from "../../support/process";
import { hasVoters } from "../cluster/members";
import { holders } from "./balancers";
import { identity } from "./etcd";

/**
 * Tests the replacement of permanently lost machines. Afterwards, one load balancer is named lb-3, so
 * `lab.loadBalancers` is out of date.
 */
export function replacesMachines(lab: Lab): void {
  const [, gone] = lab.etcdMachines;
  const [worker] = lab.workers;

  test("replaces an etcd member and a worker in place, and the active load balancer under a new name", async () => {
    const before = await identity(lab);
    const [active] = await holders(lab);
    const lost = [gone, worker, active];
    await Promise.all(lost.map((name) => lab.lose(name)));
    const begun = Date.now();
    const loadBalancers = lab.configured.loadBalancers.filter(({ name }: Any) => name !== active);
    const others = loadBalancers.map(({ name }: Any) => name);
    lab.configure({ machines: { loadBalancers: [...loadBalancers, lab.another("lb-3", 7)] } });
    const replace = await Promise.all([gone, worker].map((name) => lab.urn(`machines-${name}`)));
    const output = await lab.up(...replace.flatMap((urn) => ["--replace", urn]));
    // The unreachable load balancer does not block the update.
    expect(output).toContain(`could not clean up ${active} `);

    const after = await identity(lab);
    expect({ ...after, members: undefined }).toEqual({ ...before, members: undefined });
    expect(after.members[gone], "the replacement has a new member ID").not.toBe(before.members[gone]);
    await hasVoters(lab, lab.etcdMachines);
    // The worker's Node object is reused, so only a renewed lease shows that the new kubelet is running.
    const { metadata, status } = await lab.get("node", worker);
    expect(metadata.labels).toHaveProperty(["kubeadm-ha/pool"]);
    expect(status.conditions.find(({ type }: Any) => type === "Ready").status).toBe("True");
    expect(await lab.on(worker, "systemctl is-active kubelet")).toBe("active\n");
    expect(Date.parse((await lab.get("lease", worker, "-n", "kube-node-lease")).spec.renewTime)).toBeGreaterThan(begun);
    await poll("only the surviving load balancer to hold the virtual IP", 20, async () =>
      expect(await holders(lab, [...others, "lb-3"])).toEqual(others),
    );
    expect(await lab.request("/readyz", 5_000)).toBe(200);
    await lab.up("--expect-no-changes");
  });
}
