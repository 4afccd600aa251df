import { appendFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, beforeEach, expect, test } from "vitest";
import { poll } from "../support/process";
import { type Edit, Library, libraryMachine } from "../support/pulumi/library";
import { YesMachines } from "../support/pulumi/yes-machines";
import { newSshKey } from "../support/ssh-key";

// Tests when the real Pulumi uploads the script archive, and how large the state is. The tests share one stack.

const [machines, lateMachines] = [new YesMachines(), new YesMachines()];
const key = newSshKey().private;
const all = [];
let library: Library;

function cluster(workers: number): Edit {
  const args = {
    kubernetesVersion: "1.37.2",
    protect: false,
    controlPlaneEndpoint: "api.invalid:6443",
    controlPlanes: all.slice(0, 3),
    workerPools: [{ name: "general", machines: all.slice(3, 3 + workers) }],
    install: { mode: "packages" },
  };
  return { args };
}

/** In KiB. Omits the stack traces that Pulumi stores, whose size depends on its version and on the project's path. */
async function measureState(): Promise<number> {
  const state = JSON.parse(await library.project.does("stack", "export"));
  return JSON.stringify(state, (key, value) => (key === "stackTrace" ? undefined : value)).length / 1024;
}

beforeAll(async () => {
  for (const [i, name] of ["cp-1", "cp-2", "cp-3", "w-1"].entries())
    all.push(libraryMachine(await machines.start(name, 230 + i), key));
  all.push(libraryMachine(await lateMachines.start("w-2", 234), key));
  library = await Library.begin();
});
beforeEach(() => machines.forget());
afterAll(() => {
  library?.end();
  machines.stop();
  lateMachines.stop();
});

test("the first update uploads the archive once to each machine, and the state stays under 1 MiB", async () => {
  await library.preview(cluster(1));
  expect(machines.logins.size).toBe(0);
  await library.up(cluster(1));
  expect(machines.uploads.sort()).toEqual(["cp-1", "cp-2", "cp-3", "w-1"]);
  expect(await measureState()).toBeLessThan(1024);
});

test("an update connects only to the machines on which a step runs", async () => {
  await library.up(cluster(1), "--replace=**::prod-w-1-prepare");
  expect(machines.uploads).toEqual(["w-1"]);
});

test("a failed upload to a new worker is reported, and repeated while its step waits", async () => {
  const before = await measureState();
  lateMachines.failing = "remote/store-archive.sh";
  lateMachines.onStep = async () => {
    lateMachines.failing = lateMachines.onStep = undefined;
    lateMachines.forget();
    await poll("a new upload", 60, () => expect(lateMachines.uploads).toEqual(["w-2"]));
  };
  expect(await library.up(cluster(2))).toContain("w-2 has no script archive yet");
  expect(lateMachines.uploads).toEqual(["w-2"]);
  expect((await measureState()) - before).toBeLessThan(76);
});

test("a new version uploads its archive for the delete commands, and passes over an unreachable worker", async () => {
  lateMachines.stop();
  appendFileSync(join(library.project.directory, "dist/components/workers/leave.sh"), ": a new version\n");
  expect(await library.up(cluster(2))).toMatch(
    /w-2 has no script archive yet: .*host \[address\] .*Connection refused/,
  );
  expect(machines.uploads.sort()).toEqual(["cp-1", "cp-2", "cp-3", "w-1"]);
  expect(machines.scripts).toEqual([]);
});

test("a step that reruns after that update uses the archive of the new version", async () => {
  await library.up(cluster(2), "--replace=**::prod-w-1-prepare");
  const { resources } = JSON.parse(await library.project.does("stack", "export", "--show-secrets")).deployment;
  const [rerun, unchanged] = ["prepare", "stage"].map((step) => {
    const { stdin } = resources.find(({ urn }) => urn.endsWith(`::prod-w-1-${step}`)).inputs;
    return /archive=(\w{64})/.exec(stdin.plaintext)[1];
  });
  expect(rerun).not.toBe(unchanged);
});

test("a refresh and a destroy need neither the program nor its hooks", async () => {
  library.project.write("program.js", "throw new Error('the program must not run');");
  await library.project.does("refresh", "--yes", "--skip-preview");
  await library.destroy();
  expect(machines.scripts.filter((script) => script.endsWith("leave.sh"))).toHaveLength(4);
});
