import { createHash } from "node:crypto";
import { describe, expect, test } from "vitest";
import { type Around, Leaver, memberLine, members } from "../../../support/shell/leaver";
import { ca } from "../../../support/shell/left";

const script = "etcd/leave.sh";
const own = `${createHash("sha256").update(ca).digest("hex")}  -\n`;
const others = "[https://10.0.0.11:2379,https://10.0.0.13:2379]";

/** Creates a fake machine that runs an external etcd member. It is named cp-2, as in the control-plane tests. */
function member(around: Around = {}, owner = own) {
  const leaver = new Leaver({ ...around, programs: { curl: "exit 7", ...around.programs } });
  const { machine } = leaver;
  machine.note("manifests", "\n");
  const data = `${machine.root}/var/lib/etcd`;
  if (owner) machine.write("/var/lib/kubeadm-ha/etcd", `${owner}${data}\n`);
  machine.write("/etc/kubernetes/pki/etcd/ca.crt", ca);
  machine.write("/var/lib/etcd/member/wal/0.wal", "data\n");
  machine.input("members", "cp-2 10.0.0.12\n");
  machine.input("data-dir", `${data}\n`);
  return leaver;
}
const leave = (leaver: Leaver, { mode = "keep", deadline = 30 } = {}) => leaver.run(script, ["cp-2", mode], deadline);
const calls = (leaver: Leaver) => leaver.machine.read("calls").split("\n");
const stopEtcd = "systemctl disable --quiet --now etcd";

describe("the removal of an external etcd member", () => {
  test("moves leadership, removes the member through the other members under the lock, and stops etcd", () => {
    const leaver = member({ leader: "b2" });
    const { status, stderr, events } = leave(leaver);
    expect({ status, events }, stderr).toEqual({
      status: 0,
      events: [
        "leader is a1 [https://10.0.0.12:2379]",
        `lock is held ${others}`,
        `removed b2 ${others}`,
        "lock is free",
      ],
    });
    expect(calls(leaver)).toContain(stopEtcd);
    expect(leaver.machine.below("/var/lib/etcd")).toContain("member/wal/0.wal");
  });

  test("finds a member that never started by its address", () => {
    const unstarted = { id: "b2", host: "10.0.0.12", learner: true };
    expect(leave(member({ members: [members[0], unstarted, members[2]] })).events).toContain(`removed b2 ${others}`);
  });

  test("resets a machine that Pulumi does not delete", () => {
    const leaver = member();
    const { status, stderr } = leave(leaver, { mode: "reset" });
    expect(status, stderr).toBe(0);
    expect(stderr).toMatch(/cp-2 has left etcd\n(.*\n)*.* was reset .*\n$/);
    expect(leaver.machine.below("/var/lib/etcd")).toEqual([]);
    expect(leaver.machine.below("/etc/kubernetes")).toEqual([]);
  });

  test("keeps the member running if etcd would lose quorum, and does not take the lock that joins need", () => {
    const leaver = member({ dead: ["10.0.0.13"] });
    const { status, stderr, events } = leave(leaver, { mode: "reset", deadline: 3 });
    expect({ status, events }).toEqual({ status: 1, events: [] });
    expect(stderr).toMatch(/1 of the 2 .*healthy.*needs 2, learners: 0 \(cp-1 is healthy, cp-3 does not respond\)/);
    expect(leaver.machine.below("/var/lib/etcd")).toContain("member/wal/0.wal");
    expect(calls(leaver)).not.toContain(stopEtcd);
  });

  test("leaves the removal to the remaining machines, with a note, if etcd has stopped and no peer responds", () => {
    const programs = { etcdctl: "exit 1", curl: "exit 7", systemctl: "[ $1 != show ] || echo inactive" };
    const leaver = member({ programs });
    const { status, stderr, events } = leave(leaver);
    expect({ status, events }).toEqual({ status: 0, events: [] });
    expect(stderr).toMatch(/^note: etcd on cp-2 has stopped.*none .*peers responds/m);
    expect(calls(leaver)).toContain(stopEtcd);
  });

  test.each([
    ["its peer port", `echo '[${members.map(({ host }) => `{"peerURLs":["https://${host}:2380"]}`)}]'; exit`],
    ["its initial cluster setting", "exit 28"],
  ])("finds the other members through %s if the member is a learner or hangs", (_, curl) => {
    const etcdctl = "case $* in --endpoints=https://127.0.0.1:2379*) exit 1 ;; esac";
    const leaver = member({ programs: { etcdctl, curl } });
    const initial = members.map(({ name, host }) => `${name}=https://${host}:2380`).join(",");
    leaver.machine.write("/var/lib/kubeadm-ha/etcd-initial.env", `ETCD_INITIAL_CLUSTER=${initial}\n`);
    const { status, stderr, events } = leave(leaver);
    expect(status, stderr).toBe(0);
    expect(events).toContain(`removed b2 ${others}`);
  });

  test("fails and keeps the data if the member hangs and no other member responds", () => {
    const leaver = member({ programs: { etcdctl: "exit 1", curl: "exit 28" } });
    expect(leave(leaver, { mode: "reset", deadline: 2 })).toMatchObject({ status: 1, events: [] });
    expect(leaver.machine.below("/var/lib/etcd")).toContain("member/wal/0.wal");
  });

  test("fails and keeps the data if etcd has no quorum, because it may be the last copy", () => {
    const leaver = member({ programs: { etcdctl: 'case $* in *" member list "*) exit 1 ;; esac' } });
    const { status, stderr, events } = leave(leaver, { mode: "reset", deadline: 2 });
    expect({ status, events }).toEqual({ status: 1, events: [] });
    expect(stderr).toMatch(/error: waited .*etcd quorum.*remove cp-2/);
    expect(leaver.machine.below("/var/lib/etcd")).toContain("member/wal/0.wal");
    expect(calls(leaver)).not.toContain(stopEtcd);
  });

  test("leaves the machine unchanged if its member now has a different name", () => {
    const leaver = member();
    leaver.machine.write("/etc/systemd/system/etcd.service", "ExecStart=etcd \\\n  --name=cp-9 \\\n");
    const before = leaver.machine.files();
    const { status, stderr, events } = leave(leaver, { mode: "reset" });
    expect({ status, events }, stderr).toEqual({ status: 0, events: [] });
    expect(stderr).toMatch(/member cp-9\b.*unchanged\n$/);
    expect(leaver.machine.files()).toEqual(before);
  });

  test("changes nothing in etcd if the other members no longer list the member", () => {
    const { status, events } = leave(member({ members: [members[0], members[2]] }));
    expect({ status, events }).toEqual({ status: 0, events: [] });
  });

  test("resets the machine without querying etcd during a teardown", () => {
    const leaver = member();
    leaver.machine.write("/var/lib/kubeadm-ha/dissolving", `${Math.floor(Date.now() / 1000)}\n`);
    const { status, events } = leave(leaver, { mode: "reset" });
    expect({ status, events }).toEqual({ status: 0, events: [] });
    expect(calls(leaver).filter((line) => line.startsWith("etcdctl"))).toEqual([]);
    expect(leaver.machine.below("/var/lib/etcd")).toEqual([]);
  });

  test.each([`lock is held ${others}`, `removed b2 ${others}`])("resumes after a crash at '%s'", (crash) => {
    const leaver = member({ crash });
    expect(leave(leaver).events).toContain("crashed");
    const { status, stderr } = leave(leaver);
    expect(status, stderr).toBe(0);
    expect(leaver.machine.read("members")).toBe([members[0], members[2]].map(memberLine).join(""));
    expect(leaver.machine.read("holder")).toBe("");
  });
});

test.each([
  ["belongs to a different cluster", "another\n"],
  ["kubeadm-ha did not create", ""],
])("the removal does not change an etcd that %s", (_, owner) => {
  const leaver = member({}, owner);
  leaver.machine.remove("/etc/kubernetes");
  const before = leaver.machine.files();
  const { status, stderr, events } = leave(leaver, { mode: "reset" });
  expect({ status, events }, stderr).toEqual({ status: 0, events: [] });
  expect(leaver.machine.files()).toEqual(before);
  expect(calls(leaver).filter((line) => /systemctl (stop|disable)|etcdctl/.test(line))).toEqual([]);
});
