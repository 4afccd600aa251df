import { describe, expect, onTestFinished, test } from "vitest";
import { defaults, describeLog, type Result, type Settings, Site } from "../support/cloud/site";
import { newSshKey } from "../support/ssh-key";

// VMs with a user's cloud-config, with the real Pulumi on the fake cloud, where a first boot with "exit 42" fails.

const [broken, working] = ["runcmd: [exit 42]", "runcmd: [exit 0]"];

async function open(change: Partial<Settings>): Promise<Site> {
  const settings = { ...defaults, pools: { general: { "w-1": 21 } }, ...change };
  const site = await Site.open({ settings, vms: [], bastion: { key: newSshKey() } });
  onTestFinished(() => site.end());
  return site;
}

function succeeded(result: Result): string {
  expect(result.status, result.output).toBe(0);
  return describeLog(result);
}

describe.each([
  ["VirtualMachines", false],
  ["AwsMachines", true],
])("%s", (_, aws) => {
  test("'replace' repairs a failed first boot, in a new cluster and on a new worker", async () => {
    const site = await open({ aws, cloudInit: broken });
    expect((await site.up()).output).toMatch(/cloud-init on cp-\d failed/);
    site.edit({ cloudInit: working });
    succeeded(await site.cli("replace", "cp-1", "cp-2", "cp-3", "w-1", "--yes"));
    expect([...site.cloud.members].sort()).toEqual(["cp-1", "cp-2", "cp-3", "w-1"]);

    site.edit({ cloudInit: broken, pools: { general: { "w-1": 21, "w-2": 22 } } });
    expect((await site.up()).output).toContain("cloud-init on w-2 failed");
    site.edit({ cloudInit: working });
    const replaced = await site.cli("replace", "w-2", "--yes");
    expect(replaced.output).toMatch(/^\[1\/1\] w-2: replacing \(\d+m\d\ds elapsed\)$/m);
    expect(replaced.output).not.toContain("--show-sames");
    expect(succeeded(replaced)).toMatch(/^(w-2 (create|delete), ){2}w-2 join|w-2 join, w-2 delete$/);
    succeeded(await site.pulumi("preview", "--expect-no-changes", "--diff"));
  });
});

test("a VM whose cloud-config release 0.5 has rewritten is not reported, but a later edit is", async () => {
  const site = await open({ cloudInit: working });
  succeeded(await site.up());
  const state = await site.export();
  for (const { outputs } of state.deployment.resources.filter(({ urn }) => urn.endsWith("-inputs-record"))) {
    const { hasRawCloudInit, ...record } = JSON.parse(outputs.record.plaintext);
    outputs.record.plaintext = JSON.stringify({ ...record, inputs: { ...record.inputs, userData: "of release 0.5" } });
  }
  await site.import(state);
  for (const _ of ["first update", "second update"]) {
    const result = await site.up("--expect-no-changes");
    expect(succeeded(result)).toBe("");
    expect(result.output).not.toMatch(/do not get|kubeadm-ha replace/);
  }
  site.edit({ cloudInit: "packages: [jq]" });
  expect((await site.up()).output).toContain("existing VMs do not get the changed inputs userData");
});
