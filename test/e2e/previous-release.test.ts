import { afterAll, beforeAll, expect, test } from "vitest";
import {
  deployDeniedPods,
  expectImagesOf,
  expectNoRestartDuring,
  expectPolicyIgnored,
  listContainers,
} from "./previous-release/checks";
import { previous } from "./previous-release/releases";
import { cli, StaticCluster } from "./previous-release/static-cluster";

// Follows docs/releases.md from the previous release, on three machines with a virtual IP.

const site = new StaticCluster("previous-release");
const { lab } = site;

beforeAll(async () => {
  await site.createWith(previous);
  await deployDeniedPods(lab);
  await site.saveBackup("old.tar.gz");
  const recipients = (await site.own.run("age-keygen -o ~/backup.key")).match(/age1\w+/g);
  site.own.edit(({ cluster }) => Object.assign(cluster, { backup: { ...cluster.backup, recipients } }));
  await site.own.run("pulumi up");
  await lab.kubectl(["create", "secret", "generic", "late", "--from-literal=word=second"]);
  await site.saveBackup("old.tar.gz.age");
  await expectImagesOf(lab, previous);
});
afterAll(() => site.end());

test("the update restarts nothing, no request fails twice in a row, and the next preview is empty", async () => {
  await site.install("HEAD");
  const containers = await listContainers(lab);
  await expectNoRestartDuring(lab, () => site.own.run("pulumi up"));
  await site.isSettled();
  expect(await listContainers(lab)).toEqual(containers);
  await expectImagesOf(lab, previous);
});

test("a NetworkPolicy from before the update still has no effect, and status notes that", async () => {
  await expectPolicyIgnored(lab);
  const { notes } = JSON.parse((await site.own.try(`${cli} status --output json`)).stdout);
  expect(notes).toContainEqual(expect.objectContaining({ kind: "policy-not-enforced" }));
});

test("the previous release's backup restores", () => site.expectRestore("old.tar.gz"));

test("the previous release's encrypted backup restores", async () => {
  expect(await lab.kubectl(["get", "secret", "late", "--ignore-not-found"])).toBe("");
  await site.own.run(`${cli} restore ~/old.tar.gz.age --backup-key ~/backup.key --yes`);
  expect((await lab.get("secret", "late")).data).toEqual({ word: btoa("second") });
  await site.isSettled();
});

test("the restores have changed no image, and activated no policy", async () => {
  await expectImagesOf(lab, previous);
  await expectPolicyIgnored(lab);
});
