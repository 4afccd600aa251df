import { createHash } from "node:crypto";
import { afterAll, beforeAll, expect, test } from "vitest";
import { type Edit, Library, libraryMachine } from "../support/pulumi/library";
import { YesMachines } from "../support/pulumi/yes-machines";
import { newSshKey } from "../support/ssh-key";

// Tests edits of `security.encryption.keys` with the real Pulumi. The machines are test doubles, so every refusal comes
// from the Pulumi program. Each test continues with the state of the previous test.

const machines = new YesMachines();
const controlPlanes = [];
let library: Library;
let firstKey: string;

const cluster = (keys: string[], imported?: string): Edit => ({
  args: {
    kubernetesVersion: "1.36.3",
    controlPlanes,
    controlPlaneEndpoint: "10.0.0.9:6443",
    kubeconfigEndpoint: `${controlPlanes[0].address}:${controlPlanes[0].ssh.port}`,
    security: { encryption: { keys } },
    importedKeys: imported && { encryption: [{ name: "key-1", secret: imported }] },
  },
});

/** The generated keys in the Pulumi state, by name. */
async function storedKeys(): Promise<Record<string, string>> {
  const { resources } = JSON.parse(await library.project.does("stack", "export", "--show-secrets")).deployment;
  const keys = resources.filter(({ urn }) => urn.includes("::prod-pki-encryption-"));
  const bytes = ({ plaintext }) => createHash("sha256").update(JSON.parse(plaintext)).digest("base64");
  return Object.fromEntries(
    keys.map(({ urn, outputs }) => [urn.split("-encryption-")[1], bytes(outputs.privateKeyPem)]),
  );
}

async function failsAt(script: string, keys: string[]) {
  machines.failing = script;
  await expect(library.up(cluster(keys))).rejects.toThrow(script);
  machines.failing = undefined;
}

/** Asserts that an update without a preview fails, runs no script, and changes no key. */
async function refused(edit: Edit, message: RegExp, ...flags: string[]) {
  const before = await storedKeys();
  machines.forget();
  await expect(library.up(edit, ...flags)).rejects.toThrow(message);
  expect(machines.scripts).toEqual([]);
  expect(await storedKeys()).toEqual(before);
}

beforeAll(async () => {
  const key = newSshKey();
  for (const i of [1, 2, 3]) controlPlanes.push(libraryMachine(await machines.start(`cp-${i}`, 230 + i), key.private));
  library = await Library.begin();
  await library.up(cluster(["key-1"]));
  firstKey = (await storedKeys())["key-1"];
});
afterAll(() => {
  library?.end();
  machines.stop();
});

test("a new key that no API server has loaded can be removed at once", async () => {
  await failsAt("rollout/read-new-key.sh", ["key-2", "key-1"]);
  await library.up(cluster(["key-1"]));
  expect(await storedKeys()).toEqual({ "key-1": firstKey });
});

test("an interrupted rotation cannot be reverted in one update", async () => {
  await failsAt("rollout/control-plane.sh", ["key-2", "key-1"]);
  const message = /security\.encryption\.keys: .*"key-2".*\[key-1, key-2\]/;
  await refused(cluster(["key-1"]), message, "--continue-on-error");
  await refused(cluster(["key-1"]), message, "--exclude=**::prod-rollout-*");
});

test("a rotation that is repeated and reverted re-encrypts the Secrets again", async () => {
  await library.up(cluster(["key-1", "key-2"]));
  await library.up(cluster(["key-2", "key-1"]), "--target=**::prod-rollout-*", "--target=**::prod-pki-encryption*");
  await refused(cluster(["key-1"]), /"key-2".*\[key-1, key-2\]/);
  await failsAt("rollout/rewrite-secrets.sh", ["key-1", "key-2"]);
  await expect(library.preview(cluster(["key-1"]))).rejects.toThrow(/"key-2".*\[key-1, key-2\]/);
});

test("a retired name needs the same key", async () => {
  await library.up(cluster(["key-2", "key-1"]));
  await library.up(cluster(["key-2"]));
  await refused(cluster(["key-2", "key-1"]), /"key-1".*importedKeys/);
  const other = cluster(["key-2", "key-1"], Buffer.alloc(32).toString("base64"));
  await expect(library.preview(other)).rejects.toThrow(/"key-1".*different/);
  await library.up(cluster(["key-2", "key-1"], firstKey));
  await library.preview(cluster(["key-2", "key-1"], firstKey), "--expect-no-changes");
});
