import { appendFileSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { Library } from "../support/pulumi/library";
import { YesMachines } from "../support/pulumi/yes-machines";

// VirtualMachines with the real Pulumi engine and fake machines. Each test continues from the state of the last one.

const names = ["cp-1", "cp-2", "cp-3", "w-1", "w-2"];
const servers = new YesMachines();
let library: Library;
let machines = [];
let failing = "";

const path = (file: string) => join(library.project.directory, file);
const cli = (...args: string[]) => library.project.run([process.execPath, "dist/cli/main.js", ...args]);
const plan = () => cli("plan", "--stack", "test");

/** Returns the operations on VMs, and the steps around them, since the last call. */
function takeLog() {
  const lines = readFileSync(path("log"), "utf8").split("\n").slice(0, -1);
  writeFileSync(path("log"), "");
  return lines;
}

beforeAll(async () => {
  library = await Library.begin("vms/fake.js");
  machines = await Promise.all(names.map((name, i) => servers.start(name, 11 + i)));
  servers.readHostKeys = (name) => ["host", "final"].map((key) => readFileSync(path(`vms-${name}-${key}-key`), "utf8"));
  servers.onStep = ({ machine, script }) => {
    const step = /(host-key|reboot|leave|join)\.sh/.exec(script)?.[1];
    if (`${machine} ${step}` === failing) throw new Error("injected");
    if (step) appendFileSync(path("log"), `${machine} ${step}\n`);
  };
});
afterAll(() => {
  servers.stop();
  library?.end();
});

test("a VM gets its final host key before it joins", async () => {
  expect(await library.up({ machines })).not.toContain("instanceId");
  expect(takeLog().filter((line) => line.startsWith("w-1"))).toEqual([
    "w-1 create a 1",
    "w-1 host-key",
    "w-1 host-key",
    "w-1 join",
  ]);
});

test.each([
  ["changed", "b"],
  ["deleted", ""],
])("a %s input replaces no VM, even without a preview", async (_, image) => {
  const printed = await library.up({ machines, image }, "--expect-no-changes");
  expect(printed).toMatch(/existing VMs do not get the changed inputs .*triggers.*; change revision/);
  expect(takeLog()).toEqual([]);
});

test("a preview refuses to replace two control-plane nodes", async () => {
  const flags = ["cp-1", "cp-2"].flatMap((name) => ["--replace", `**:Command::${name}`]);
  await expect(library.preview({ machines }, ...flags)).rejects.toThrow("keeps 1 of the 3 current control-plane nodes");
});

test("a preview names the machine whose VM is replaced", async () => {
  const printed = await library.preview({ machines }, "--replace", "**:Command::w-2");
  expect([...new Set(printed.match(/\S+ will be .*/g))]).toEqual([
    "w-2 will be drained and deleted, because a new machine replaces it",
  ]);
});

test("a new revision is planned in order, and an update alone replaces nothing", async () => {
  const printed = await library.up({ machines, image: "b", revision: "b" });
  expect(printed).toContain(`run 'kubeadm-ha replace': ${names.join(", ")}`);
  expect(takeLog()).toEqual([]);
  expect(await plan()).toContain("| 3 | `cp-3` | 3 → 2 → 3 | 2 | 1 → 0 → 1 |\n| 4 | `w-1`, `w-2` | 3 | 2 | 1 |");
});

test("a VM with its predecessor's ID and address counts as new, and a revert selects only that VM", async () => {
  await library.up({ machines, image: "b", revision: "b" }, "--replace", "**:Command::cp-2");
  expect(takeLog().map((line) => line.replace("cp-2 ", ""))).toEqual([
    "leave",
    "delete a 1",
    "create b 1",
    "host-key",
    "host-key",
    "join",
  ]);
  library.write({ machines });
  expect(await cli("replace")).toBe("1. cp-2\nAdd --yes to replace the machines in this order.\n");
});

test("VMs restart one at a time, a failed drain stops no VM, and the revert starts with the unfinished VM", async () => {
  library.write({ machines, size: "2" });
  expect(await plan()).toMatch(/drain, stop and start \| `cp-1`, `cp-2`, `cp-3`, `w-1`, `w-2` \|/);
  failing = "cp-2 reboot";
  await expect(library.up({ machines, size: "2" })).rejects.toThrow("injected");
  expect(takeLog()).toEqual(["cp-1 reboot", "cp-1 update a 2", "cp-1 reboot"]);
  failing = "";
  await library.up({ machines });
  expect(takeLog()).toEqual(["cp-2 reboot", "cp-1 reboot", "cp-1 update a 1", "cp-1 reboot"]);
  await library.preview({ machines }, "--expect-no-changes");
});

/** Reports a local volume and a replica of one StatefulSet on each worker. */
function reportStorage() {
  const lines = ["w-1", "w-2"].flatMap((name, i) => {
    const term = { matchExpressions: [{ key: "host", operator: "In", values: [name] }] };
    return [
      ["node", name, JSON.stringify({ host: name }), "", "", ""],
      [
        "volume",
        `disk-${i}`,
        JSON.stringify({ namespace: "shop", name: `db-${i}` }),
        JSON.stringify({ nodeSelectorTerms: [term] }),
      ],
      ["pod", "shop", `db-${i}`, name],
    ];
  });
  servers.outputs["membership/storage.sh"] = lines.map((fields) => `${fields.join("\t")}\n`).join("");
}

test("replace refuses to destroy a local volume, also if it cannot check the volumes", async () => {
  reportStorage();
  expect(await cli("replace", "cp-2", "w-1")).toMatch(
    /^These volumes .*\n {2}w-1: disk-0 \(claim shop\/db-0\)\nThat needs/,
  );
  await expect(cli("replace", "w-1", "--yes")).rejects.toThrow(/w-1: disk-0.*--delete-volumes/s);
  servers.failing = "membership/storage.sh";
  await expect(cli("replace", "w-1", "--yes")).rejects.toThrow(/unknown, because no control-plane node/);
  servers.failing = undefined;
  expect(takeLog()).toEqual([]);
});

test("only the preview of a removal or a replacement queries the volumes, and it warns of them", async () => {
  servers.forget();
  await library.preview({ machines, size: "2" });
  expect(servers.scripts).not.toContain("membership/storage.sh");
  expect(await library.preview({ machines }, "--replace", "**:Command::w-1")).toMatch(/w-1 is replaced.*shop\/db-0/);
  expect(await library.preview({ machines: machines.slice(0, 4) })).toMatch(/w-2 is removed.*shop\/db-1/);
});

test("a removed worker leaves before its VM is deleted", async () => {
  await library.up({ machines: machines.slice(0, 4) });
  expect(takeLog()).toEqual(["w-2 leave", "w-2 delete a 1"]);
});
