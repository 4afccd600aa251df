import { expect, test } from "vitest";
import type { Report } from "../../../cli/lib/health/report";
import { command } from "../../support/cluster/command";
import type { Lab } from "../../support/cluster/lab";
import { poll } from "../../support/process";

/** Runs `kubeadm-ha status` on the stack, and returns the exit status, the JSON report and the duration. */
export async function statusOf(lab: Lab): Promise<{ status: number | null; report: Report; seconds: number }> {
  const begun = Date.now();
  const { status, stdout, output } = await command(lab, "status", "--output", "json");
  const seconds = (Date.now() - begun) / 1000;
  if (!stdout.startsWith("{")) throw new Error(`kubeadm-ha status printed no JSON report; output:\n${output}`);
  return { status, report: JSON.parse(stdout), seconds };
}

/** Formats each problem in a `kubeadm-ha status` report as one line. */
export const findingsOf = ({ findings }: Report) => findings.map(({ on, found }) => `${on}: ${found}`);

/** Tests `kubeadm-ha status` on a healthy cluster and with faults. Each test repairs the faults that it causes. */
export function tellsStatus(lab: Lab): void {
  test("make status and the JSON report show a healthy cluster", async () => {
    await poll("the cluster to be healthy", 60, async () =>
      expect(await lab.make("status")).toContain(`${lab.stack} is healthy`),
    );
    const { status, report } = await statusOf(lab);
    expect({ status, findings: findingsOf(report) }).toEqual({ status: 0, findings: [] });
    expect(report.endpoint.ready).toBe(true);
    expect(lab.controlPlanes).toContain(report.endpoint.answered);
    expect(Object.keys(report.leaders).sort()).toEqual(["controller-manager", "scheduler"]);
    expect(report.etcd).toMatchObject({ voters: 3, healthy: 3, quorum: 2, mayFail: 1, unlisted: [], learners: [] });
    expect(report.machines.map(({ name }) => name).sort()).toEqual([...lab.machines].sort());
  });

  test("reports a healthy cluster when it has only a kubeconfig", async () => {
    const { status, stdout } = await command(lab, "status", "--kubeconfig", lab.kubeconfig);
    expect(status, stdout).toBe(0);
    expect(stdout).toMatch(/^\S+ is healthy\b/m);
  });

  test("reports drift: an unlisted etcd member and Node, a stopped service and a disabled service", async () => {
    const [first, second, third] = lab.controlPlanes;
    const address = lab.another("guest", 99).address;
    const { member } = await lab.etcd(
      first,
      "member",
      "add",
      "guest",
      "--learner",
      `--peer-urls=https://${address}:2380`,
    );
    await lab.kubectl(["create", "-f", "-"], { input: JSON.stringify(guest) });
    await lab.on(second, "systemctl stop kubeadm-ha-approve");
    await lab.on(third, "systemctl disable kubelet");
    try {
      const { status, report } = await statusOf(lab);
      expect(status).toBe(1);
      const id = BigInt(report.etcd?.unlisted[0]?.id ? `0x${report.etcd.unlisted[0].id}` : 0);
      // Compare as numbers, because JSON.parse has rounded the 64-bit member.ID.
      expect(Number(id)).toBe(member.ID);
      expect(report.findings).toMatchObject([
        { on: "etcd", kind: "etcd-member-unlisted", found: expect.stringContaining(`https://${address}:2380`) },
        { on: "etcd", kind: "etcd-learner" },
        { on: second, kind: "helper-service-down", found: expect.stringContaining("kubeadm-ha-approve is stopped") },
        { on: third, kind: "service-disabled", found: expect.stringContaining("kubelet") },
        { on: "guest", kind: "node-unlisted" },
      ]);
    } finally {
      const found = (await statusOf(lab)).report.etcd?.unlisted ?? [];
      for (const { id } of found) await lab.etcd(first, "member", "remove", id);
      await lab.kubectl(["delete", "node", "guest"]);
      await lab.on(second, "systemctl start kubeadm-ha-approve");
      await lab.on(third, "systemctl enable kubelet");
    }
  });

  test("reports a frozen machine as down within 20 s", async () => {
    const victim = lab.controlPlanes[1];
    // Retry, because pausing a busy container can fail.
    await poll(`${victim} to be frozen`, 30, () => lab.engine("container", "pause", lab.container(victim)));
    try {
      const { status, report, seconds } = await statusOf(lab);
      expect(status).toBe(1);
      expect(report.findings).toContainEqual(expect.objectContaining({ on: victim, kind: "machine-down" }));
      expect(report.etcd).toMatchObject({ healthy: 2, mayFail: 0 });
      expect(seconds).toBeLessThan(20);
    } finally {
      await lab.engine("container", "unpause", lab.container(victim));
    }
    await poll("the cluster to recover", 90, async () => expect(findingsOf((await statusOf(lab)).report)).toEqual([]));
  });
}

/** A Node without a kubelet. It is cordoned and tainted to keep pods off it. */
const guest = {
  apiVersion: "v1",
  kind: "Node",
  metadata: { name: "guest" },
  spec: { unschedulable: true, taints: [{ key: "guest", effect: "NoExecute" }] },
};
