import { afterAll, beforeAll, beforeEach, describe, expect, onTestFinished, test } from "vitest";
import { requireCluster } from "../../cli/lib/stack/stack";
import { StackState } from "../../cli/lib/stack-state";
import { sizeOf, sizes } from "../support/cloud/cloud";
import { describeLog, type Result, type Saved, Site } from "../support/cloud/site";
import { UNKNOWN } from "../support/pulumi/provider";
import { readFixture } from "../support/releases/releases";

// Changes to running VMs, with the real Pulumi on the fake cloud. Each test starts from the same new cluster.

const controlPlanes = ["cp-1", "cp-2", "cp-3"];
const workers = ["w-1", "w-2", "x-1"];
const larger = "m6i.xlarge";
const restarts = (...names: string[]) =>
  names.flatMap((name) => ["drain", "stop", "start", "resume"].map((action) => `${name} ${action}`)).join(", ");
const replacement = (name: string) => `${name} leave, ${name} delete, ${name} create, ${name} join`;

function succeeded(result: Result): string {
  expect(result.status, result.output).toBe(0);
  return describeLog(result);
}

function refused(result: Result, message: RegExp): string {
  expect(result.status, result.output).not.toBe(0);
  expect(result.output).toMatch(message);
  return describeLog(result);
}

function useSite(aws: boolean): () => Site {
  let site: Site;
  let saved: Saved;
  beforeAll(async () => {
    site = await Site.create({ aws });
    saved = await site.save();
  });
  beforeEach(() => site.restore(saved));
  afterAll(() => site?.end());
  return () => site;
}

const expectSettled = async (site: Site) => succeeded(await site.pulumi("preview", "--expect-no-changes", "--diff"));

describe.each([
  ["VirtualMachines", false],
  ["AwsMachines", true],
])("%s", (_, aws) => {
  const getSite = useSite(aws);

  test("one edit restarts one VM at a time, by role", async () => {
    const site = getSite();
    site.edit({ size: larger, workerSize: larger, order: ["general", "other", "control"] });
    expect(succeeded(await site.up())).toBe(restarts(...controlPlanes, ...workers));
    await expectSettled(site);
  });

  test("'up --refresh' reverts a resize in the console with a rollout", async () => {
    const site = getSite();
    for (const name of controlPlanes) site.cloud.resize(name, larger);
    expect(succeeded(await site.up("--refresh"))).toBe(restarts(...controlPlanes));
    await expectSettled(site);
  });

  test("after a refresh, the plan shows that rollout", async () => {
    const site = getSite();
    for (const name of controlPlanes) site.cloud.resize(name, larger);
    succeeded(await site.pulumi("refresh", "--yes", "--skip-preview"));
    const { stdout } = await site.cli("plan");
    expect(stdout).toMatch(/drain, stop and start \| `cp-1`, `cp-2`, `cp-3` \|/);
    expect(stdout).not.toContain("Clients are not affected");
    expect(succeeded(await site.up("--parallel=1"))).toBe(restarts(...controlPlanes));
  });

  test("a harmless change needs no drain, and other drift is named and left alone", async () => {
    const site = getSite();
    const [key, value] = aws ? ["sourceDestCheck", false] : ["disk", 80];
    site.cloud.edit("cp-1", { [key]: value });
    site.edit({ label: "b" });
    const result = await site.up("--refresh");
    expect(succeeded(result).split(", ").sort()).toEqual(
      [...controlPlanes, ...workers].map((name) => `${name} change`),
    );
    expect(result.output).toContain(`changed outside Pulumi, and are left as they are: cp-1 (${key})`);
    expect(site.cloud.find("cp-1").properties[key]).toBe(value);
  });

  test("with --continue-on-error, no VM stops after a failed one, and the next update resumes", async () => {
    const site = getSite();
    site.edit({ size: larger, workerSize: larger });
    site.cloud.onAction = ({ name, action }) => expect(`${name} ${action}`).not.toBe("cp-2 start");
    const failed = await site.up("--continue-on-error");
    site.cloud.onAction = undefined;
    expect(refused(failed, /cp-2 start/)).toBe(`${restarts("cp-1")}, cp-2 drain, cp-2 stop, cp-2 start`);
    expect(succeeded(await site.up())).toBe(restarts("cp-2", "cp-3", ...workers));
  });

  test("a VM that does not boot with its new size is reverted without a drain", async () => {
    const site = getSite();
    site.edit({ size: sizes.unbootable });
    expect(refused(await site.up(), /cp-1-ready/)).toBe("cp-1 drain, cp-1 stop, cp-1 start");
    site.edit({ size: "m6i.large" });
    expect(succeeded(await site.up())).toBe("cp-1 stop, cp-1 start, cp-1 resume");
    await expectSettled(site);
  });

  test("the successor of a VM that its resize has broken joins before the next VM stops", async () => {
    const site = getSite();
    site.edit({ size: sizes.unhealthy });
    refused(await site.up(), /cp-1 is not healthy/);
    site.edit({ size: larger });
    const replaced = await site.up(...site.replacing("cp-1"));
    expect(succeeded(replaced)).toBe(replacement("cp-1"));
    expect(replaced.output).toContain("because cp-1 must join first: cp-2, cp-3; run 'pulumi up' again");
    expect(succeeded(await site.up())).toBe(restarts("cp-2", "cp-3"));
    expect(controlPlanes.map((name) => sizeOf(site.cloud.find(name)))).toEqual([larger, larger, larger]);
  });

  test("an update replaces only one running worker, but any number of lost workers", async () => {
    const site = getSite();
    const flags = site.replacing("w-1", "w-2");
    refused(await site.pulumi("preview", ...flags), /running VM of w-2 before w-1 can join; .* 1 running worker/);
    for (const name of ["w-1", "w-2"]) site.cloud.edit(name, {}, false);
    expect(succeeded(await site.up(...flags)).match(/ join/g)).toHaveLength(2);
  });

  test("the cluster's maxUnavailable allows more replacements", async () => {
    const site = getSite();
    site.edit({ maxUnavailable: 2 });
    succeeded(await site.pulumi("preview", ...site.replacing("w-2", "x-1")));
    refused(await site.pulumi("preview", ...site.replacing(...workers)), /VM of x-1 .* 2 running workers/);
  });

  test("--target stops no VM whose health check it would skip", async () => {
    const site = getSite();
    site.edit({ size: larger });
    const result = await site.up("--target", site.replacing("cp-1")[1]);
    expect(succeeded(result)).toBe("");
    expect(result.output).toContain("as it does with --target: cp-1");
  });

  test("every VM depends on its records", async () => {
    const { resources } = (await getSite().export()).deployment;
    const keys = resources.filter(({ urn }) => urn.endsWith("-host-key"));
    const used = new Set(keys.flatMap(({ dependencies }) => dependencies));
    const records = resources.filter(({ urn }) => /Machines\$.*-record$/.test(urn));
    expect(records.length).toBeGreaterThan(6);
    expect(records.map(({ urn }) => urn).filter((urn) => !used.has(urn))).toEqual([]);
  });

  test("without a preview, the second control-plane node is not deleted", async () => {
    const site = getSite();
    const result = await site.up(...site.replacing("cp-1", "cp-2"));
    expect(refused(result, /running VM of cp-2 before cp-1/)).toBe("cp-1 leave, cp-1 delete, cp-1 create");
    expect(succeeded(await site.up())).toBe("cp-1 join");
  });

  test("after the loss of all VMs, a new generation and a refresh create a new cluster", async () => {
    const site = getSite();
    for (const vm of site.cloud.vms) site.cloud.delete(vm, true);
    site.edit({ generation: "2" });
    expect(succeeded(await site.pulumi("up", "--yes", "--refresh")).match(/ join/g)).toHaveLength(6);
  });
});

describe("VirtualMachines", () => {
  const getSite = useSite(false);

  test("a blocked destroy deletes no record", async () => {
    const site = getSite();
    const listRecords = async () =>
      (await site.export()).deployment.resources.flatMap(({ urn }) => /::.*-record$/.exec(urn) ?? []);
    const before = await listRecords();
    succeeded(await site.pulumi("destroy", "--yes", "--skip-preview", "--exclude-protected"));
    expect(await listRecords()).toEqual(before);
    site.edit({ size: larger });
    expect(succeeded(await site.up())).toBe(restarts(...controlPlanes));
  });

  // Pulumi 3.200 crashes in this destroy, because the failed update has left resources that it was replacing.
  test.skipIf(process.env.KUBEADM_HA_LAB_PULUMI)(
    "a VM that has not joined yet can still join after a blocked destroy",
    async () => {
      const site = getSite();
      site.edit({ control: { "cp-2": 12, "cp-3": 13, "cp-4": 14 } });
      site.cloud.edit("cp-3", {}, false);
      expect(refused(await site.up("--continue-on-error"), /prod-cp-3-/)).toBe("cp-4 create");
      succeeded(await site.pulumi("destroy", "--yes", "--skip-preview", "--exclude-protected"));
      site.cloud.edit("cp-3", {}, true);
      expect(succeeded(await site.up())).toBe("cp-4 join, cp-1 leave, cp-1 delete");
    },
  );

  test("a failed update with --continue-on-error keeps the list of machines and the records", async () => {
    const site = getSite();
    site.cloud.delete(site.cloud.find("x-1"), true);
    site.edit({ size: sizes.unbootable });
    refused(await site.up("--refresh"), /cp-1-ready/);
    expect(refused(await site.up("--continue-on-error"), /cp-1-ready/)).toBe("x-1 create");
    const state = new StackState(await site.export());
    expect(requireCluster(state).machines).toHaveLength(6);
    expect(JSON.stringify(state.listComponents("StateRecord"))).not.toContain(UNKNOWN);
    site.edit({ size: "m6i.large" });
    expect(succeeded(await site.up())).toBe("cp-1 stop, cp-1 start, cp-1 resume, x-1 join");
  });

  test("with --continue-on-error, no machine is removed if its successor fails to join", async () => {
    const site = getSite();
    site.edit({ pools: { ...site.settings.pools, general: { "w-2": 22, "w-3": 23 } } });
    site.cloud.onAction = ({ action }) => expect(action).not.toBe("join");
    const failed = await site.up("--continue-on-error");
    site.cloud.onAction = undefined;
    expect(refused(failed, /prod-w-3-join/)).toBe("w-3 create, w-3 join");
    expect(succeeded(await site.up())).toBe("w-3 join, w-1 leave, w-1 delete");
  });

  test("components that depend on each other restart in the order of their creation", async () => {
    const site = getSite();
    site.edit({ size: larger, workerSize: larger, order: ["other", "control", "general"], chained: true });
    expect(succeeded(await site.up())).toBe(restarts("x-1", ...controlPlanes, "w-1", "w-2"));
  });

  test("a new VM that has never booted gets its corrected size without a drain", async () => {
    const site = getSite();
    const { pools } = site.settings;
    site.edit({ workerSize: sizes.unbootable, pools: { ...pools, general: { ...pools.general, "w-3": 23 } } });
    refused(await site.up(), /w-3-install-key/);
    site.edit({ workerSize: "m6i.large" });
    expect(succeeded(await site.up()).match(/w-3 \w+/g)).toEqual(["w-3 stop", "w-3 start", "w-3 resume", "w-3 join"]);
  });

  test("a setting that the program never had is not reverted", async () => {
    const site = getSite();
    site.cloud.edit("w-1", { backups: true });
    expect(refused(await site.up("--refresh"), /would change backups, which neither updateOn/)).toBe("");
  });

  test.each([
    [
      "shifted addresses",
      { control: { "cp-2": 11, "cp-3": 12, "cp-4": 13 } },
      /"cp-4" .* 10.0.0.13 of the existing VM cp-3/,
    ],
    ["a different pool's address", { pools: { general: { "w-1": 21, "w-2": 22, "w-3": 31 } } }, /existing VM x-1/],
    ["a new address", { control: { "cp-1": 11, "cp-2": 12, "cp-3": 14 } }, /its VM keeps the old address/],
    ["a renamed resource", { suffix: "-new" }, /the resource of w-1 has a new name/],
  ])("%s is refused before any VM is created", async (_, change, message) => {
    const site = getSite();
    site.edit(change);
    expect(refused(await site.up(), message)).toBe("");
  });

  test("a new provider replaces one worker at most, and 'replace' none", async () => {
    const site = getSite();
    site.edit({ site: "b" });
    expect(refused(await site.cli("replace", "--yes"), /running VM of w-2/)).toBe("");
    site.edit({ maxUnavailable: 3 });
    expect(refused(await site.cli("replace", "--yes"), /would destroy the running VMs of w-1, w-2, x-1/)).toBe("");
    site.edit({ maxUnavailable: 1 });
    expect(refused(await site.up(), /running VM of w-2/)).toBe("w-1 leave, w-1 delete, w-1 create");
  });

  test.each([
    ["an image", { revision: "b" }],
    ["a provider", { site: "b" }],
  ])("%s that is deleted before its replacement takes no VM with it", async (_, change) => {
    const site = getSite();
    site.edit({ ...change, deletesFirst: true });
    expect(refused(await site.up(), /Pulumi would delete .* and all other VMs/)).toBe("");
    site.edit({ revision: "a", site: "a", deletesFirst: undefined });
    expect(succeeded(await site.up())).not.toMatch(/leave|delete/);
  });
});

describe("a stack of an earlier release", () => {
  async function open(version: string, name: string, edit = (_deployment) => {}): Promise<Site> {
    const saved = readFixture<Saved>(version, name);
    edit(saved.state.deployment);
    const site = await Site.open(saved, `releases/${version}/cloud.js`);
    onTestFinished(() => site.end());
    return site;
  }

  const dropRecords = (deployment) => {
    deployment.resources = deployment.resources.filter(({ urn }) => !/AwsMachines\$.*-record$/.test(urn));
  };

  test.each([
    ["0.5", "with VirtualMachines", "vms"],
    ["0.5", "with AwsMachines", "aws"],
    ["0.5", "that a blocked destroy has damaged", "vms-after-destroy"],
    ["0.5", "on AWS that has lost its records", "aws", dropRecords],
    ["0.6", "with VirtualMachines", "vms"],
    ["0.6", "with AwsMachines", "aws"],
    ["0.6", "after a blocked destroy", "vms-after-destroy"],
  ])("%s %s is updated without a restart", async (version, _, name, edit) => {
    const site = await open(version, name, edit);
    expect(succeeded(await site.pulumi("up", "--yes"))).toBe("");
    await expectSettled(site);
    expect((await site.cli("replace")).stdout).toBe("No machine to replace.\n");
    expect((await site.pulumi("stack", "export")).stdout).not.toContain("PRIVATE KEY");
  });

  test("0.5 without its records still drains its VMs, and finds those with an old image", async () => {
    const site = await open("0.5", "vms-after-destroy");
    site.edit({ workerSize: larger, revision: "b" });
    expect(succeeded(await site.up())).toBe(restarts(...workers));
    expect((await site.cli("replace")).stdout).toMatch(/^1\. cp-1\n.*\n6\. x-1\n/s);
  });
});
