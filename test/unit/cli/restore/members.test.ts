import { isDeepStrictEqual } from "node:util";
import { describe, expect, test, vi } from "vitest";
import * as prompt from "../../../../cli/lib/prompt";
import { manifests, RestorableCluster, unit } from "../../../support/shell/restorable-cluster";

const filesOf = ({ machines }: RestorableCluster) => Object.values(machines).map((machine) => machine.files());

test.each([
  ["cp-2", `${manifests}/etcd.yaml`],
  ["cp-3", `${manifests}/kube-apiserver.yaml`],
  ["etcd-2", unit],
])("a restore is refused before any change if %s lacks %s", async (name, file) => {
  const cluster = new RestorableCluster({ external: file === unit });
  cluster.machines[name].remove(file);
  cluster.giveUp = [`${name} ${name}.example`];
  const before = filesOf(cluster);
  for (const flags of [[], ["--yes"]]) {
    const { status, output } = await cluster.restore(cluster.backup(), ...flags);
    expect(status, output).toBe(2);
    expect(output).toMatch(new RegExp(`${name}: .* lacks \\S*${file}\n.*\n.*move each file back`));
    expect(output.includes("then run 'pkill -KILL -x kube-apiserver'"), output).toBe(file.endsWith("/etcd.yaml"));
  }
  expect(filesOf(cluster)).toEqual(before);
});

test("the error names the node's own copy of a missing manifest", async () => {
  const cluster = new RestorableCluster();
  const machine = cluster.machines["cp-2"];
  const file = `${machine.root}${manifests}/etcd.yaml`;
  machine.write(`/var/lib/kubeadm-ha/baseline/static_pods${file}`, machine.read(`root${manifests}/etcd.yaml`));
  machine.remove(`${manifests}/etcd.yaml`);
  const { output } = await cluster.restore(cluster.backup());
  expect(output).toContain(`run 'cp ${machine.root}/var/lib/kubeadm-ha/baseline/static_pods${file} ${file}'`);
});

test("a restore is refused if a manifest defines no member", async () => {
  const cluster = new RestorableCluster();
  cluster.machines["cp-2"].write(`${manifests}/etcd.yaml`, "");
  const { status, output } = await cluster.restore(cluster.backup());
  expect(status, output).toBe(2);
  expect(output).toContain("no etcd member on cp-2");
});

test.each([
  ["cp-1", "kube-apiserver"],
  ["cp-2", "etcd"],
])("--survivor cp-1 is refused if %s lacks the manifest of %s", async (name, pod) => {
  const cluster = new RestorableCluster();
  cluster.machines[name].remove(`${manifests}/${pod}.yaml`);
  cluster.unreachable = ["cp-3"];
  const { status, output } = await cluster.restore("--survivor", "cp-1");
  expect(status, output).toBe(2);
  expect(output).toMatch(new RegExp(`${name}: .* lacks \\S*/${pod}.yaml`));
});

test.each([
  ["passes", 'etcd-health {"health":"true"}', "etcd still has quorum (healthy members: cp-2)"],
  ["times out", "", "etcd still has a leader according to cp-2"],
  ["fails", 'etcd-health {"health":"false","reason":"RANGE ERROR"}', "etcd still has a leader according to cp-2"],
])("--survivor is refused if another member has a leader and its health check %s", async (_, health, error) => {
  const cluster = new RestorableCluster();
  cluster.facts["cp-2"] = `etcd-status {"header":{},"leader":"3"}\n${health}\nend\n`;
  cluster.unreachable = ["cp-3"];
  const before = filesOf(cluster);
  const { status, output } = await cluster.restore("--survivor", "cp-1");
  expect(status, output).toBe(2);
  expect(output).toContain(error);
  expect(filesOf(cluster)).toEqual(before);
});

test.each([
  ["lists three members", 'etcd-members {"members":[{"ID":"1"},{"ID":"2"},{"ID":"3"}]}'],
  ["is too slow to list the members", ""],
])("--survivor is refused if SSH reaches only the survivor, which has a leader and %s", async (_, members) => {
  const cluster = new RestorableCluster();
  cluster.facts["cp-1"] = `etcd-status {"header":{},"leader":"3"}\n${members}\nend\n`;
  cluster.unreachable = ["cp-2", "cp-3"];
  const before = filesOf(cluster);
  const { status, output } = await cluster.restore("--survivor", "cp-1");
  expect(status, output).toBe(2);
  expect(output).toContain("etcd still has a leader according to cp-1");
  expect(filesOf(cluster)).toEqual(before);
});

test.each([
  ["resumes on", "cp-1", "is now the only etcd member"],
  ["is refused beside", "cp-2", "etcd still has quorum (healthy members: cp-1)"],
])("--survivor %s a member that is already the only one", async (_, name, message) => {
  const cluster = new RestorableCluster();
  cluster.facts["cp-1"] = `etcd-status {"header":{},"leader":"1"}
etcd-members {"members":[{"ID":"1"}]}
etcd-health {"health":"true"}
end
`;
  cluster.unreachable = ["cp-3"];
  expect((await cluster.restore("--survivor", name)).output).toContain(message);
});

test("--survivor recovers if another member runs without a leader", async () => {
  const cluster = new RestorableCluster();
  cluster.facts["cp-2"] = 'etcd-status {"header":{}}\netcd-health {"health":"false"}\nend\n';
  cluster.unreachable = ["cp-3"];
  const { status, output } = await cluster.restore("--survivor", "cp-1");
  expect(status, output).toBe(0);
  expect(output).toContain("is now the only etcd member");
});

describe("--survivor without --yes", () => {
  async function recover(terminal: boolean, answer: boolean, ...flags: string[]) {
    const cluster = new RestorableCluster();
    cluster.setData("cp-2", 620, "newer", "alone");
    cluster.unreachable = ["cp-3"];
    vi.spyOn(prompt, "isTerminal").mockReturnValue(terminal);
    const confirm = vi.spyOn(prompt, "confirm");
    let questions = 0;
    confirm.mockImplementation(async () => ++questions > 0 && answer);
    const before = filesOf(cluster);
    const result = await cluster.restore("--survivor", "cp-1", ...flags);
    return { ...result, questions, isChanged: !isDeepStrictEqual(filesOf(cluster), before) };
  }

  test("shows the revisions, and changes nothing if the user declines", async () => {
    const { output, ...result } = await recover(true, false);
    expect(result, output).toEqual({ status: 2, questions: 1, isChanged: false });
    expect(output).toMatch(/cp-1 +500\ncp-2 +620\ncp-3 +unreachable\nwarning: cp-1 has older data than cp-2/);
  });

  test.each([
    ["the user agrees", true, [], 1],
    ["there is no terminal", false, [], 0],
    ["--yes is added", true, ["--yes"], 0],
  ])("recovers if %s", async (_, terminal, flags, questions) => {
    const { output, ...result } = await recover(terminal, questions > 0, ...flags);
    expect(result, output).toMatchObject({ status: 0, questions });
    expect(output).toContain("is now the only etcd member");
  });
});

test("--undo is refused if a stopped manifest was moved away", { timeout: 180_000 }, async () => {
  const cluster = new RestorableCluster();
  cluster.interruptAt = "start-etcd";
  await cluster.restore(cluster.backup(), "--yes");
  cluster.interruptAt = undefined;
  cluster.machines["cp-2"].remove("/var/lib/kubeadm-ha/stopped/etcd.yaml");
  const { status, output } = await cluster.restore("--undo");
  expect(status, output).toBe(2);
  expect(cluster.words()).toEqual(["backup", "backup", "backup"]);
});

test("a restore omits a lost machine only if giveUp has its name and address", { timeout: 180_000 }, async () => {
  const cluster = new RestorableCluster();
  for (const name of ["cp-1", "cp-2"]) cluster.setData(name, "damaged", "damaged", "crashes");
  cluster.unreachable = ["cp-3"];
  cluster.giveUp = ["cp-3 earlier.example"];
  const refused = await cluster.restore(cluster.backup(), "--yes");
  expect(refused.status, refused.output).toBe(2);
  expect(refused.output).toContain('giveUp: ["cp-3 cp-3.example"]');

  cluster.giveUp = ["cp-2 cp-2.example", "cp-3 cp-3.example"];
  const { status, output } = await cluster.restore(cluster.backup(), "--yes");
  expect(status, output).toBe(0);
  expect(cluster.words()).toEqual(["backup", "backup", "current"]);
  expect(cluster.machines["cp-1"].read("calls")).toContain("--initial-cluster cp-1=https://cp-1,cp-2=https://cp-2 ");
  expect(output).toMatch(/note: the current data on cp-1 is unreadable: .*invalid database/);
  expect(output).not.toContain("to undo the restore");
  expect(output).toContain("replace cp-3");
});

test("giveUp also covers a replacement machine that could not join", async () => {
  const cluster = new RestorableCluster();
  for (const folder of ["/etc/kubernetes", "/var/lib/etcd"]) cluster.machines["cp-3"].remove(folder);
  expect((await cluster.restore(cluster.backup())).output).toContain("cp-3: the machine has not joined");
  cluster.giveUp = ["cp-3 cp-3.example"];
  const { status, output } = await cluster.restore(cluster.backup());
  expect(status, output).toBe(0);
});
