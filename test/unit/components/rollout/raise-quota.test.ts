import { expect, test } from "vitest";
import { runningMachine, runOn, state } from "../../../support/shell/running-node";

const unit = "/etc/systemd/system/etcd.service";

function raise(args: string, { alarms = "alarm:NOSPACE", down = "" } = {}) {
  const machine = runningMachine("etcd");
  machine.note("alarms", alarms);
  machine.note("down", down);
  const { status, stderr } = runOn(machine, `rollout/raise-quota.sh cp-1 ${args}`);
  return { machine, status, stderr, actions: machine.read("calls").match(/stop etcd|alarm disarm| lock /g) ?? [] };
}

test("a full external member restarts with the quota, which a rollback would keep", () => {
  const { machine, ...result } = raise("2000");
  expect(result).toMatchObject({ status: 0, actions: ["stop etcd"] });
  for (const folder of ["", `${state}/backup${machine.root}`])
    expect(machine.read(`root${folder}${unit}`)).toContain("  --name=cp-1 \\\n  --quota-backend-bytes=2000 \\\n");
});

test.each([
  ["fails if a running member does not return its alarms, so that the next update tries again", 0, 1],
  ["leaves a stopped member to the rollout, which may repair it", 7, 0],
])("%s", (_, curlStatus, status) => {
  const machine = runningMachine("etcd", { etcdctl: "exit 1", curl: `exit ${curlStatus}` });
  expect(runOn(machine, "rollout/raise-quota.sh cp-1 2000").status).toBe(status);
  expect(machine.read("calls")).not.toContain("stop etcd");
});

test.each([
  ["the last member clears the alarm", "2000 last", {}, 0, ["stop etcd", "alarm disarm"]],
  ["a CORRUPT alarm is never cleared", "2000 last", { alarms: "NOSPACE CORRUPT" }, 1, ["stop etcd"]],
  ["nothing happens if etcd is not full", "2000 last", { alarms: "" }, 0, []],
  ["a quota that would be full again at once is refused", "1050", {}, 1, []],
  ["a member that etcd needs for quorum keeps running", "2000", { down: "2" }, 1, []],
])("%s", (_, args, cluster, status, actions) => {
  expect(raise(args, cluster)).toMatchObject({ status, actions });
});
