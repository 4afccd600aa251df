import { afterAll, beforeAll, expect, test } from "vitest";
import { readPreview } from "../../cli/lib/preview/preview";
import { buildPlan } from "../../cli/plan/build-plan";
import { Plans } from "../support/pulumi/plans";
import { YesMachines } from "../support/pulumi/yes-machines";
import { newSshKey } from "../support/ssh-key";

// Tests the order of the phases with the real Pulumi and with protected CAs. The machines are test doubles.

const machines = new YesMachines();
const key = newSshKey();
let listed: object;
let plans: Plans;
let firstKeys: string[];

const config = (keySets?: string[], more = {}) => ({
  machines: listed,
  cluster: { kubernetesVersion: "1.36.3", certificates: { keySets }, ...more },
  sshPrivateKey: key.private,
});

async function failsAt(script: string, keySets: string[]) {
  machines.forget();
  machines.failing = script;
  await expect(plans.up(config(keySets))).rejects.toThrow(script);
  machines.failing = undefined;
}

async function planFor(keySets: string[]) {
  const [{ events, unknown, lost }] = buildPlan(readPreview(await plans.preview(config(keySets)))).clusters;
  expect(unknown).toEqual([]);
  return { actions: events.map(({ action }) => action), lost };
}

/** The public keys of all key pairs in the state that have a certificate or sign tokens. */
async function publicKeys(): Promise<string[]> {
  const { resources } = JSON.parse(await plans.state()).deployment;
  return resources
    .filter(({ urn }) => /:(Pki|EtcdCertificates)\$tls:index\/privateKey:/.test(urn))
    .map(({ outputs }) => outputs.publicKeyPem);
}

const surviving = async (keys: string[]) => (await publicKeys()).filter((each) => keys.includes(each));

beforeAll(async () => {
  const [balancer, ...others] = await Promise.all(
    ["lb-1", "cp-1", "cp-2", "cp-3", "etcd-1", "etcd-2", "etcd-3"].map((name, i) => machines.start(name, 90 + i)),
  );
  listed = { source: "static", controlPlanes: others.slice(0, 3), etcd: others.slice(3), loadBalancers: [balancer] };
  plans = await Plans.begin();
});
afterAll(() => {
  plans?.end();
  machines.stop();
});

test("a cluster starts with one key set, and has no rotation resources", async () => {
  await expect(plans.of(config(["initial", "next"]))).rejects.toThrow("first run 'pulumi up' with [initial]");
  await plans.up(config());
  expect(await plans.state()).not.toContain("KeyRotation");
  firstKeys = await publicKeys();
  // One key set, the administrator, two etcd clients, and two keys for each etcd member.
  expect(firstKeys).toHaveLength(4 + 1 + 2 + 6);
});

test("the preview refuses a skipped phase and an upgrade, and the plan names the phase", async () => {
  machines.forget();
  await expect(plans.of(config(["next", "initial"]))).rejects.toThrow(
    /cluster\.certificates\.keySets: .*skips a phase/,
  );
  await expect(plans.of(config(["initial", "next"], { kubernetesVersion: "1.37.2" }))).rejects.toThrow(
    "with an upgrade",
  );
  expect((await planFor(["initial", "next"])).actions.join(" ")).toMatch(
    /^rotation-trust .*rollout .*rotate-kubelets .*publish-cas/,
  );
  expect(machines.logins.size).toBe(0);
});

test("a first phase that fails its check can be reverted, and changes nothing", async () => {
  await failsAt("rotation/check.sh", ["initial", "next"]);
  machines.forget();
  await plans.up(config());
  expect(machines.scripts).toEqual([]);
  await plans.up(config(), "--expect-no-changes");
});

test("an unfinished phase blocks the next one, and removing the setting reverts it", async () => {
  await failsAt("rollout/credentials.sh", ["initial", "next"]);
  await expect(plans.of(config(["next", "initial"]))).rejects.toThrow("has not reached every machine");
  machines.forget();
  await plans.up(config());
  expect(machines.scripts.filter((script) => script === "rollout/control-plane.sh")).toHaveLength(3);
  expect(await plans.state()).not.toContain("set_next");
});

test("a failed check changes nothing", async () => {
  await plans.up(config(["initial", "next"]));
  await failsAt("rotation/check.sh", ["next", "initial"]);
  await plans.up(config(["initial", "next"]));
  expect(machines.scripts).toEqual(["rotation/check.sh"]);
});

test("phase 1 keeps every key, and an unfinished phase 2 can be reverted", async () => {
  expect(await surviving(firstKeys)).toHaveLength(firstKeys.length);
  await failsAt("rollout/control-plane.sh", ["next", "initial"]);
  await plans.up(config(["initial", "next"]));
  expect(await publicKeys()).toHaveLength(firstKeys.length + 4);
});

test("the last phase deletes the old keys, and the cluster cannot return to them", async () => {
  const inPhase1 = await publicKeys();
  await plans.up(config(["next", "initial"]));
  const inPhase2 = await publicKeys();
  expect((await planFor(["next"])).lost).toHaveLength(4);
  await plans.up(config(["next"]));
  expect(await plans.state()).not.toContain("test-pki-ca-key");
  expect(await surviving(firstKeys)).toEqual([]);
  expect(await surviving(inPhase1)).toHaveLength(4);
  expect(await surviving(inPhase2)).toHaveLength(firstKeys.length);
  await expect(plans.of(config())).rejects.toThrow("cannot return");
});

test("afterwards, an upgrade and a new generation repeat no phase and replace no key", async () => {
  for (const change of [{ kubernetesVersion: "1.37.2" }, { generation: "2" }])
    expect(await plans.of(config(["next"], change))).not.toMatch(/^(create|replace) .*(-rotation-|-pki-)/m);
});
