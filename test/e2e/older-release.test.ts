import { afterAll, beforeAll, expect, test } from "vitest";
import { expectImagesOf, expectNoRestartDuring } from "./previous-release/checks";
import { older } from "./previous-release/releases";
import { StaticCluster } from "./previous-release/static-cluster";

// Follows docs/releases.md and skips releases, on three machines with a dedicated load balancer.

const site = new StaticCluster("older-release");
const { lab } = site;

beforeAll(async () => {
  await site.createWith(older, { dedicated: true });
  await site.saveBackup("old.tar.gz");
});
afterAll(() => site.end());

test("the update restarts nothing, and no request fails twice in a row", async () => {
  await site.install("HEAD");
  await expectNoRestartDuring(lab, () => site.own.run("pulumi up"));
  await site.isSettled();
  await expectImagesOf(lab, older);
});

test("the older release's backup restores", () => site.expectRestore("old.tar.gz"));

test("this version destroys the cluster, and creates a new cluster on the same machines", async () => {
  await site.own.run("pulumi destroy; pulumi up");
  await site.trust(site.own);
  expect((await lab.get("secrets")).items).toEqual([]);
  await site.isSettled();
});
