import { expect, onTestFinished, test } from "vitest";
import type { Any, Lab } from "../../support/cluster/lab";
import { poll, type Running } from "../../support/process";
import { oneBackEndIsDown } from "../cluster/balancer";
import { hasVoters } from "../cluster/members";
import { diskFull } from "../interruptions/faults";
import { type Belongings, isSettled } from "../interruptions/settled";

const pki = "/etc/kubernetes/pki/etcd";
const etcdctl = `etcdctl --endpoints=https://127.0.0.1:2379 --cacert=${pki}/ca.crt --cert=${pki}/healthcheck-client.crt --key=${pki}/healthcheck-client.key`;

/** Members that cannot be counted on while one is to go, and others who want to change them. */
export function guardsQuorum(lab: Lab, belongings: Belongings): void {
  const all = lab.controlPlanes;

  /** Has a machine replaced, and something set right once the guard has said why it waits; then the run goes on. */
  async function replaced(machine: string, why: RegExp, cure: (up: Running) => Promise<unknown>): Promise<void> {
    const up = lab.start("up", "--yes", "--skip-preview", "--replace", await lab.urn(`machines-${machine}`));
    onTestFinished(() => up.crash());
    try {
      await poll("the guard to say what it counted", 240, () => {
        expect(up.over, up.output).toBe(false);
        expect(up.output, up.output).toMatch(why);
      });
      // That of a member which reaches no leader: a request that is under way there meanwhile ends.
      await poll("one API server to be taken out", 20, () => oneBackEndIsDown(lab));
      await lab.kubectl(["create", "configmap", `written-before-${machine}-left`]);
      const { members } = await lab.etcd(machine, "member", "list");
      expect(members.map(({ name }: Any) => name).sort()).toEqual(all);
    } catch (error) {
      // For the next test's sake; what a cure expects of a run that went wrong would hide why it did.
      await cure(up).catch(() => {});
      throw error;
    }
    await cure(up);
    const { status, output } = await up.ended;
    expect(status, output).toBe(0);
    await isSettled(lab);
    await belongings.areThere(lab);
  }

  test("two that do not reach each other are no quorum, though both answer by way of the third; a second up is refused meanwhile", async () => {
    await lead(lab, "cp-3");
    const { address } = lab.configured.controlPlanes[1];
    const rules = (verb: string) =>
      `for way in "INPUT -s" "OUTPUT -d"; do iptables -w -${verb} $way ${address} -p tcp -m multiport --ports 2379,2380 -j DROP; done`;
    await lab.on("cp-1", rules("I"));
    await replaced("cp-3", /without it 2 voters, 1 of them healthy.*cp-[12] does not answer/, async () => {
      const second = await lab.pulumi("up", "--yes", "--skip-preview");
      await lab.on("cp-1", rules("D"));
      expect(second.status).not.toBe(0);
      expect(second.output).toMatch(/currently locked by 1 lock/);
    });
  });

  test("one whose disk is full does not count, and is named; nor does anybody leave while a person has etcd's lock", async () => {
    // What it acknowledged after the copy was made it would have forgotten, which is another fault.
    await lab.on("cp-1", "pkill -STOP -x etcd");
    const cure = await diskFull("/var/lib/etcd").strike(lab, "cp-1", undefined as never);
    await lab.on("cp-1", "pkill -KILL -x etcd");
    await replaced("cp-2", /cp-1 does not answer/, async (up) => {
      const person = lab.on("cp-3", `${etcdctl} lock kubeadm-ha/etcd sleep 600`, { deadline: 900 }).catch(() => {});
      await poll("the person to have the lock", 60, () => lab.on("cp-3", "pgrep -fx 'sleep 600'"));
      await cure();
      // The kubelet would wait for up to five minutes by now before it starts etcd again.
      await lab.on("cp-1", "pkill -KILL -x etcd || true; systemctl restart kubelet");
      try {
        await poll("the leave to wait for its turn", 240, () => {
          expect(up.over, up.output).toBe(false);
          expect(up.output, up.output).toContain("still waiting for another machine's turn to be over");
        });
        await hasVoters(lab, all);
      } finally {
        await lab.on("cp-3", "pkill -x sleep");
        await person;
      }
    });
  });
}

/** Has a member lead; the numbers of members are too long for JavaScript. */
async function lead(lab: Lab, name: string): Promise<void> {
  const id = `$(${etcdctl} member list | sed -n 's/, started, ${name}, .*//p')`;
  for (const each of lab.controlPlanes) await lab.on(each, `${etcdctl} move-leader ${id} 2>/dev/null || true`);
  const leads = `test "$(sed -n 's/^"Leader" : //p' <<<"$s")" = "$(sed -n 's/^"MemberID" : //p' <<<"$s")"`;
  await lab.on(name, `s=$(${etcdctl} endpoint status --write-out=fields); ${leads}`);
}
