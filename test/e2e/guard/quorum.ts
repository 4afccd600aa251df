import { expect, onTestFinished, test } from "vitest";
import type { Any, Lab } from "../../support/cluster/lab";
import { poll, type Running } from "../../support/process";
import { oneBackEndIsDown } from "../cluster/balancer";
import { hasVoters } from "../cluster/members";
import { diskFull } from "../interruptions/faults";
import { type Belongings, isSettled } from "../interruptions/settled";

const pki = "/etc/kubernetes/pki/etcd";
const etcdctl = `etcdctl --endpoints=https://127.0.0.1:2379 --cacert=${pki}/ca.crt --cert=${pki}/healthcheck-client.crt --key=${pki}/healthcheck-client.key`;

/** Tests a node removal while another etcd member is unhealthy, and while a user holds the etcd lock. */
export function guardsQuorum(lab: Lab, belongings: Belongings): void {
  const all = lab.controlPlanes;

  /**
   * Replaces a machine while etcd is unhealthy. Waits until the output of `pulumi up` matches `why`, then calls
   * `repair`. The update must then succeed.
   */
  async function replaced(machine: string, why: RegExp, repair: (up: Running) => Promise<unknown>): Promise<void> {
    const up = lab.start("up", "--yes", "--skip-preview", "--replace", await lab.urn(`machines-${machine}`));
    onTestFinished(() => up.crash());
    try {
      await poll("the quorum check to report the unhealthy member", 240, () => {
        expect(up.over, up.output).toBe(false);
        expect(up.output, up.output).toMatch(why);
      });
      // An API server fails all requests while its etcd member has no leader. Wait until the load balancer stops using
      // that API server.
      await poll("the load balancer to mark one API server as down", 20, () => oneBackEndIsDown(lab));
      await lab.kubectl(["create", "configmap", `written-before-${machine}-left`]);
      const { members } = await lab.etcd(machine, "member", "list");
      expect(members.map(({ name }: Any) => name).sort()).toEqual(all);
    } catch (error) {
      // Repair the cluster for the next test. Ignore failed assertions in `repair`, which would hide the first error.
      await repair(up).catch(() => {});
      throw error;
    }
    await repair(up);
    const { status, output } = await up.ended;
    expect(status, output).toBe(0);
    await isSettled(lab);
    await belongings.areThere(lab);
  }

  test("blocks a removal while the other two members cannot reach each other, and refuses a second up", async () => {
    await lead(lab, "cp-3");
    const { address } = lab.configured.controlPlanes[1];
    const rules = (verb: string) =>
      `for way in "INPUT -s" "OUTPUT -d"; do iptables -w -${verb} $way ${address} -p tcp -m multiport --ports 2379,2380 -j DROP; done`;
    await lab.on("cp-1", rules("I"));
    await replaced("cp-3", /1 of the 2 remaining voting members are healthy.*cp-[12] does not respond/, async () => {
      const second = await lab.pulumi("up", "--yes", "--skip-preview");
      await lab.on("cp-1", rules("D"));
      expect(second.status).not.toBe(0);
      expect(second.output).toMatch(/currently locked by 1 lock/);
    });
  });

  test("blocks a removal while a member's disk is full, and then while a user holds the etcd lock", async () => {
    // Pause etcd before `diskFull` copies its data directory. Otherwise etcd would lose the writes that it acknowledges
    // after the copy, and this test is not about data loss.
    await lab.on("cp-1", "pkill -STOP -x etcd");
    const repair = await diskFull("/var/lib/etcd").strike(lab, "cp-1", undefined as never);
    await lab.on("cp-1", "pkill -KILL -x etcd");
    await replaced("cp-2", /cp-1 does not respond/, async (up) => {
      const lockHolder = lab.on("cp-3", `${etcdctl} lock kubeadm-ha/etcd sleep 600`, { deadline: 900 }).catch(() => {});
      await poll("the user to hold the lock", 60, () => lab.on("cp-3", "pgrep -fx 'sleep 600'"));
      await repair();
      // Restart the kubelet, because its backoff for restarting etcd may have grown to five minutes.
      await lab.on("cp-1", "pkill -KILL -x etcd || true; systemctl restart kubelet");
      try {
        await poll("the removal to wait for the etcd lock", 240, () => {
          expect(up.over, up.output).toBe(false);
          expect(up.output, up.output).toContain("still waiting for another machine to release the etcd lock");
        });
        await hasVoters(lab, all);
      } finally {
        await lab.on("cp-3", "pkill -x sleep");
        await lockHolder;
      }
    });
  });
}

/** Makes a member the etcd leader. This uses the shell, because member IDs are too large for JavaScript numbers. */
async function lead(lab: Lab, name: string): Promise<void> {
  const id = `$(${etcdctl} member list | sed -n 's/, started, ${name}, .*//p')`;
  for (const each of lab.controlPlanes) await lab.on(each, `${etcdctl} move-leader ${id} 2>/dev/null || true`);
  const leads = `test "$(sed -n 's/^"Leader" : //p' <<<"$s")" = "$(sed -n 's/^"MemberID" : //p' <<<"$s")"`;
  await lab.on(name, `s=$(${etcdctl} endpoint status --write-out=fields); ${leads}`);
}
