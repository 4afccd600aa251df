import { afterEach, expect, test, vi } from "vitest";
import { withLastErrors } from "../../../../../cli/lib/health/last-errors";
import { findRemovedMarks } from "../../../../../cli/lib/health/node-drift";
import { report } from "../../../../../cli/lib/health/report";
import { systemPodNotes } from "../../../../../cli/lib/health/system-pods";
import * as ssh from "../../../../../cli/lib/ssh/ssh";
import { plain, screen } from "../../../../../cli/status/screen";
import { found, listed, whole } from "../../../../support/healthy-cluster";
import { Sandbox } from "../../../../support/shell/sandbox";

afterEach(() => vi.restoreAllMocks());

/** Returns the text of `status` if every service has this log. */
async function explain(change, log) {
  const sandbox = new Sandbox({ journalctl: "cat $there/log", systemctl: "exit 1" });
  sandbox.write("log", log);
  vi.spyOn(ssh, "onMachine").mockImplementation(async (_, { text, args }) =>
    sandbox.run(["-s", ...args], { input: text.replaceAll("/etc/", `${sandbox.there}/`), timeout: 20_000 }),
  );
  const logins = listed.map(({ name }) => ({ name, ssh: {} }));
  return screen(await withLastErrors(report(found(change).facts), logins), plain);
}

test("a healthy cluster needs no second login", async () => {
  await explain(() => {}, "");
  expect(ssh.onMachine).not.toHaveBeenCalled();
});

test.each([
  ["kubelet", (machine) => Object.assign(machine.units[1], { active: "activating" })],
  ["kube-scheduler", (machine) => Object.assign(machine.loops, { "kube-scheduler": 0 })],
  ["kube-apiserver", (machine) => Object.assign(machine.apiServer, { status: 0 })],
])("a failing %s is shown with its last error", async (name, fail) =>
  expect(await explain(({ machines }) => fail(machines["cp-2"]), "error: bad flag\nexiting\n")).toContain(
    `on cp-2, ${name} logged: error: bad flag\n`,
  ),
);

test("etcd's panic after a snapshot is found above its stack trace", async () => {
  const trace = "go.uber.org/zap.(*SugaredLogger).Panicf(...)\n\truntime/panic.go:3 +0x1\n".repeat(20);
  const log = `panic: tocommit(30) is out of range [lastIndex(9)]\n\ngoroutine 1 [running]:\n${trace}`;
  expect(await explain(({ machines }) => delete machines["cp-2"].etcd, log)).toMatch(/snapshot.*--rejoin cp-2/s);
});

test("a changed hostname explains a Node that is not Ready", () => {
  const { findings } = found(({ api, machines }) => {
    api.nodes[0].ready = false;
    machines["cp-1"].hostname = "cp-1.novalocal";
  });
  expect(findings[0]).toContain("cp-1: the hostname has changed to cp-1.novalocal");
});

test("removed labels and taints are drift, except for a startup taint", () => {
  const lacks = findRemovedMarks("cp-1|a=:NoSchedule,b=1:NoExecute,x/agent-not-ready=:NoExecute|zone,rack\n")({
    metadata: { name: "cp-1", labels: { zone: "a" } },
    spec: { taints: [{ key: "b", value: "1", effect: "NoExecute" }] },
  });
  expect(found(({ api }) => Object.assign(api.nodes[0], { lacks, controlPlane: false })).findings).toEqual([
    "cp-1: the Node lacks the label node-role.kubernetes.io/control-plane, the label rack, the taint a:NoSchedule",
  ]);
});

test("a CoreDNS pod that is not ready is named only on a Ready node", async () => {
  const { nodes } = whole().api;
  nodes[2].ready = false;
  const items = ["True", "False", "False"].map((status, i) => ({
    metadata: {},
    spec: { nodeName: nodes[i].name },
    status: { conditions: [{ type: "Ready", status }] },
  }));
  expect(await systemPodNotes(async () => [{ items }], { nodes, dnsIsIncomplete: true })).toMatchObject([
    { on: "cp-2" },
  ]);
});
