import { afterAll, beforeAll, beforeEach, describe, expect, test } from "vitest";
import { newAuthority } from "../support/authority";
import { type Edit, Library, libraryMachine, withSecrets } from "../support/pulumi/library";
import { YesMachines } from "../support/pulumi/yes-machines";
import { newSshKey } from "../support/ssh-key";

// Tests which edits remove a machine, with the real Pulumi. The machines are test doubles that record which scripts
// they are asked to run.

const machines = new YesMachines();
const key = newSshKey();
const all = {};
let library: Library;

/** Returns the scripts that the test machines were asked to run to remove a node or to start a cluster teardown. */
const removals = () => machines.scripts.filter((script) => /(leave|mark-teardown)\.sh$/.test(script)).sort();
const times = (count: number, script: string) => Array(count).fill(script);
/** A delete command prints this after the machine's name when it skips the removal. */
const skipped = "is still in the configuration";

beforeAll(async () => {
  const names = ["lb-1", "lb-2", "cp-1", "cp-2", "cp-3", "etcd-1", "etcd-2", "etcd-3", "w-1", "w-2", "spare"];
  for (const [i, name] of names.entries()) all[name] = libraryMachine(await machines.start(name, 70 + i), key.private);
});
beforeEach(() => machines.forget());
afterAll(() => machines.stop());

describe("an unprotected cluster with machines of every role", () => {
  const cluster = (each = (machine) => machine, workers = ["w-1", "w-2"]): Edit => {
    const list = (...names: string[]) => names.map((name) => each(all[name]));
    return {
      args: {
        kubernetesVersion: "1.36.3",
        protect: false,
        controlPlanes: list("cp-1", "cp-2", "cp-3"),
        etcdMachines: list("etcd-1", "etcd-2", "etcd-3"),
        loadBalancers: list("lb-1", "lb-2"),
        loadBalancer: { virtualAddress: "10.0.0.200" },
        workerPools: [{ name: "general", machines: list(...workers) }],
      },
    };
  };
  beforeAll(async () => {
    library = await Library.begin();
    await library.up({ ...cluster(), provider: "explicit" });
  });
  afterAll(() => library?.end());

  test("no machine is removed when the provider changes", async () => {
    await library.up(cluster());
    expect(removals()).toEqual([]);
  });

  test.each([
    ["addresses and instance IDs become secrets", () => cluster(withSecrets)],
    ["addresses and instance IDs stop being secrets", () => cluster()],
    ["every command is replaced, as for an incompatible provider", () => cluster(), "--replace=**:Command::**"],
    ["--target-replace selects a worker's leave step", () => cluster(), "--target-replace=**::prod-w-1-leave"],
    ["the component gets a new name and parent", () => ({ ...cluster(), name: "renamed", parent: "site" })],
  ])("no machine is removed when %s", async (_, edit, ...flags) => {
    // The "is still in the configuration" message proves that a delete command ran and skipped the node removal.
    expect(await library.up(edit(), ...flags)).toContain(skipped);
    expect(removals()).toEqual([]);
  });

  test("after a rename with an alias, a worker that is no longer listed is removed", async () => {
    const renamed = { name: "prod", parent: "site" };
    await library.up({ ...cluster(), ...renamed, alias: "renamed" });
    expect(removals()).toEqual([]);
    await library.up({ ...cluster(undefined, ["w-1"]), ...renamed });
    expect(removals()).toEqual(["workers/leave.sh"]);
  });

  test("a replaced machine is removed before its replacement joins, and no other machine is removed", async () => {
    const replaced = (machine) => withSecrets(machine.name === "cp-3" ? { ...all.spare, name: "cp-3" } : machine);
    await library.up({ ...cluster(replaced, ["w-1"]), parent: "site" });
    expect(removals()).toEqual(["control-plane/leave.sh"]);
    expect(machines.scripts.lastIndexOf("control-plane/join.sh")).toBeGreaterThan(
      machines.scripts.indexOf("control-plane/leave.sh"),
    );
  });

  test("every machine is removed by destroy --run-program", async () => {
    await library.destroy("--run-program");
    expect(removals()).toEqual([
      ...times(3, "control-plane/leave.sh"),
      ...times(3, "etcd/leave.sh"),
      ...times(2, "load-balancer/leave.sh"),
      ...times(9, "membership/mark-teardown.sh"),
      "workers/leave.sh",
    ]);
  });
});

describe("a standalone load balancer", () => {
  let caCertificate: string;
  const balancer = (machine = all["lb-1"]): Edit => ({
    type: "LoadBalancers",
    args: { machines: [machine], controlPlanes: [{ name: "cp-1", address: "10.0.0.1" }], caCertificate },
  });
  beforeAll(async () => {
    caCertificate = (await newAuthority()).certificate;
    library = await Library.begin();
  });
  beforeEach(async () => {
    await library.up(balancer());
    machines.forget();
  });
  afterAll(() => library?.end());

  test("keeps running when its machine becomes disposable", async () => {
    expect(await library.up(balancer({ ...all["lb-1"], disposable: true }))).toContain(`lb-1 ${skipped}`);
    expect(removals()).toEqual([]);
  });

  test("keeps running if the temporary folder is cleaned during an update, and the next update resumes", async () => {
    const renamed = { ...balancer(), name: "renamed" };
    await expect(library.up({ ...renamed, cleanTemporary: true })).rejects.toThrow("is lost or unreadable");
    expect(await library.up(renamed)).toContain(`lb-1 ${skipped}`);
    expect(removals()).toEqual([]);
  });

  test("stops when the component is removed from the program", async () => {
    await library.up({});
    expect(removals()).toEqual(["load-balancer/leave.sh"]);
  });

  test("under the Automation API, survives a rename and stops in a later destroy by the same process", async () => {
    const [update, destroy] = (await library.project.run([process.execPath, "inline.js"])).split("= destroy");
    expect(update).toContain(`lb-1 ${skipped}`);
    expect(destroy).not.toContain(skipped);
    expect(removals()).toEqual(["load-balancer/leave.sh"]);
  });
});
