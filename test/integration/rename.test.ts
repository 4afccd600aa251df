import { afterAll, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { expectReasonOnce } from "../support/pulumi/diagnostics";
import { type Edit, Library, libraryMachine } from "../support/pulumi/library";
import type { Plan } from "../support/pulumi/plan";
import { YesMachines } from "../support/pulumi/yes-machines";
import { FrozenStack, releases } from "../support/releases/releases";
import { newSshKey } from "../support/ssh-key";

// Renames stacks with the real Pulumi. The machines are test doubles that report success for every command.

async function open(version: string): Promise<FrozenStack> {
  const stack = await FrozenStack.open(version, "stack");
  onTestFinished(() => stack.end());
  return stack;
}

/** The planned changes, without the stack's name. */
function changes({ steps }: Plan): string[] {
  return steps
    .filter(({ op }) => op !== "same")
    .map(({ op, urn }) => `${op} ${urn.split("::").slice(2).join("::")}`)
    .sort();
}

const urnsIn = (state: string): string[] => JSON.parse(state).deployment.resources.map(({ urn }) => urn);
const fix = "pulumi config set --path cluster.name test";
const renamed = "the stack appears to have been renamed";

describe("the stack program", () => {
  test.each([releases[0], releases.at(-1)])(
    "refuses a renamed stack of release %s, and plans as before with cluster.name",
    async (version) => {
      const stack = await open(version);
      const before = changes(await stack.preview());
      await stack.rename("production");
      await expect(stack.preview()).rejects.toThrow(fix);
      stack.config.cluster.name = "test";
      expect(changes(await stack.preview())).toEqual(before);
    },
  );

  test("refuses every change of an unprotected cluster's name, and changes no machine and no state", async () => {
    const stack = await open("0.4");
    const [{ address, port }] = stack.fixture.machines;
    Object.assign(stack.config.cluster, { protect: false, kubeconfigEndpoint: `${address}:${port}` });
    await stack.up();
    const expectRefusal = async (reason: string): Promise<void> => {
      stack.machines.forget();
      const before = urnsIn(await stack.pulumi("stack", "export"));
      await expect(stack.up()).rejects.toThrow(new RegExp(`error: ${reason}.*to do: .*${fix}`, "s"));
      expect(stack.machines.logins.size).toBe(0);
      expect(urnsIn(await stack.pulumi("stack", "export"))).toEqual(before);
    };

    stack.config.cluster.name = "other";
    await expectRefusal("cluster.name cannot be changed");
    stack.config.cluster.name = undefined;
    await stack.rename("production");
    await expectRefusal("the stack was renamed");
    stack.config.cluster.name = "test";
    await stack.pulumi("preview", "--expect-no-changes");
    await stack.up();
    expect(stack.machines.scripts).toEqual([]);
    stack.config.cluster.name = "production";
    await expectRefusal("cluster.name cannot be changed");
  });
});

describe("a program that names its components after the stack", () => {
  const machines = new YesMachines();
  const all = [];
  let library: Library;

  /** A cluster, an etcd and a PKI, whose names contain `word`. */
  const program = (word: string): Edit => ({
    name: word,
    args: {
      kubernetesVersion: "1.36.3",
      controlPlanes: all.slice(0, 3),
      controlPlaneEndpoint: "10.0.0.9:6443",
      kubeconfigEndpoint: `${all[0].address}:${all[0].ssh.port}`,
      protect: false,
    },
    others: [
      { type: "ExternalEtcd", name: `${word}-store`, args: { machines: all.slice(3), protect: false } },
      { type: "Pki", name: `keys-${word}`, args: { endpoint: "10.0.0.1:6443", protect: false } },
    ],
  });

  beforeAll(async () => {
    const key = newSshKey();
    for (let i = 1; i <= 6; i++) all.push(libraryMachine(await machines.start(`m-${i}`, 170 + i), key.private));
    library = await Library.begin();
    await library.up(program("<stack>"));
    await library.project.does("stack", "rename", "production");
    machines.forget();
  });
  afterAll(() => {
    library?.end();
    machines.stop();
  });

  test("is refused once, and changes no machine and no state", async () => {
    const before = urnsIn(await library.project.does("stack", "export"));
    library.write(program("<stack>"));
    expectReasonOnce(await library.project.pulumi("up", "--yes", "--skip-preview"), renamed);
    expect(machines.logins.size).toBe(0);
    expect(urnsIn(await library.project.does("stack", "export"))).toEqual(before);
  });

  test.each(["KubeadmCluster", "ExternalEtcd", "Pki"])("is refused if only its %s has the new name", async (type) => {
    const [old, changed] = [program("test"), program("<stack>")];
    const others = old.others.map((each, i) => (each.type === type ? changed.others[i] : each));
    const edit = { ...(type === "KubeadmCluster" ? changed : old), others };
    await expect(library.preview(edit)).rejects.toThrow('write "test" instead');
  });

  test("has no changes with the old names", async () => {
    await library.preview(program("test"), "--expect-no-changes");
  });

  test("may rename its cluster with an alias", async () => {
    await library.preview({ ...program("test"), name: "<stack>", alias: "test" });
  });

  test("may add a component that is named after the stack", async () => {
    const old = program("test");
    const added = { type: "Pki", name: "keys-<stack>", args: { endpoint: "10.0.0.2:6443" } };
    await library.preview({ ...old, others: [added, ...old.others] });
  });
});

test("AwsMachines that is named after the stack is refused before it needs the AWS provider", async () => {
  const library = await Library.begin();
  onTestFinished(() => library.end());
  await library.up({});
  const state = JSON.parse(await library.project.does("stack", "export"));
  const { resources } = state.deployment;
  const type = "kubeadm-ha:index:AwsMachines";
  resources.push({ urn: `urn:pulumi:test::library::${type}::test-aws`, type, custom: false, parent: resources[0].urn });
  library.project.write("state.json", JSON.stringify(state));
  await library.project.does("stack", "import", "--file=state.json");
  await library.project.does("stack", "rename", "production");

  const args = {
    cluster: "production",
    zones: ["eu-central-1a", "eu-central-1b", "eu-central-1c"],
    controlPlanes: [{ name: "cp-1" }, { name: "cp-2" }, { name: "cp-3" }],
    networkLoadBalancer: {},
    bastion: { allowedCidrs: ["203.0.113.0/24"] },
  };
  // Any use of the provider then adds a different error, and cannot reach AWS.
  await library.project.does("config", "set", "--path", "pulumi:disable-default-providers[0]", "aws");
  library.write({ type: "AwsMachines", name: "<stack>-aws", args });
  expectReasonOnce(await library.project.pulumi("up", "--yes", "--skip-preview"), renamed);
  expect(urnsIn(await library.project.does("stack", "export")).join()).not.toContain("production-aws");
});
