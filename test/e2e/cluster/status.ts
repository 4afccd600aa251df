import { expect, test } from "vitest";
import type { Report } from "../../../cli/status/report";
import { command } from "../../support/cluster/command";
import type { Lab } from "../../support/cluster/lab";
import { poll } from "../../support/process";

/** What `kubeadm-ha status` says of the stack, and how it ended. */
export async function statusOf(lab: Lab): Promise<{ status: number | null; report: Report; seconds: number }> {
  const begun = Date.now();
  const { status, stdout, output } = await command(lab, "status", "--output", "json");
  const seconds = (Date.now() - begun) / 1000;
  if (!stdout.startsWith("{")) throw new Error(`no report; it printed:\n${output}`);
  return { status, report: JSON.parse(stdout), seconds };
}

/** What was found, each in a line. */
export const findingsOf = ({ findings }: Report) => findings.map(({ on, found }) => `${on}: ${found}`);

/** What a look at the cluster tells, from whole to what no `up` can see; it leaves it as it was. */
export function tellsStatus(lab: Lab): void {
  test("make status says that it is whole", async () => {
    await poll("it to be whole", 60, async () => expect(await lab.make("status")).toContain(`${lab.stack} is whole`));
    const { status, report } = await statusOf(lab);
    expect({ status, findings: findingsOf(report) }).toEqual({ status: 0, findings: [] });
    expect(report.endpoint.ready).toBe(true);
    expect(lab.controlPlanes).toContain(report.endpoint.answered);
    expect(Object.keys(report.leaders).sort()).toEqual(["controller-manager", "scheduler"]);
    expect(report.etcd).toMatchObject({ voters: 3, healthy: 3, quorum: 2, mayFail: 1, unlisted: [], learners: [] });
    expect(report.machines.map(({ name }) => name).sort()).toEqual([...lab.machines].sort());
  });

  test("it says the same by a kubeconfig alone, as far as that sees", async () => {
    const { status, stdout } = await command(lab, "status", "--kubeconfig", lab.kubeconfig);
    expect(status, stdout).toBe(0);
    expect(stdout).toContain("nothing to do");
  });

  test("it says what no up can see: a member and a Node of no list, and services that are stopped or disabled", async () => {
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
      // JSON.parse has rounded it.
      expect(Number(id)).toBe(member.ID);
      expect(findingsOf(report)).toEqual([
        expect.stringMatching(/^etcd: the member \w+ \(https:.*:2380\) is in no list$/),
        expect.stringMatching(/^etcd: \w+ has no vote yet$/),
        `${second}: kubeadm-ha-approve is stopped`,
        `${third}: kubelet is disabled: it would not start with the machine`,
        "guest: its Node is in no list",
      ]);
    } finally {
      const found = (await statusOf(lab)).report.etcd?.unlisted ?? [];
      for (const { id } of found) await lab.etcd(first, "member", "remove", id);
      await lab.kubectl(["delete", "node", "guest"]);
      await lab.on(second, "systemctl start kubeadm-ha-approve");
      await lab.on(third, "systemctl enable kubelet");
    }
  });

  test("a machine that is frozen is named, and keeps nobody waiting", async () => {
    const victim = lab.controlPlanes[1];
    // A machine that is busy cannot be frozen at once.
    await poll(`${victim} to be frozen`, 30, () => lab.engine("container", "pause", lab.container(victim)));
    try {
      const { status, report, seconds } = await statusOf(lab);
      expect(status).toBe(1);
      expect(findingsOf(report)).toContainEqual(expect.stringMatching(`^${victim}: it does not answer: `));
      expect(report.etcd).toMatchObject({ healthy: 2, mayFail: 0 });
      expect(seconds).toBeLessThan(20);
    } finally {
      await lab.engine("container", "unpause", lab.container(victim));
    }
    await poll("it to be whole", 90, async () => expect(findingsOf((await statusOf(lab)).report)).toEqual([]));
  });
}

/** A Node that nobody's kubelet has registered, and that no pod can be on. */
const guest = {
  apiVersion: "v1",
  kind: "Node",
  metadata: { name: "guest" },
  spec: { unschedulable: true, taints: [{ key: "guest", effect: "NoExecute" }] },
};
