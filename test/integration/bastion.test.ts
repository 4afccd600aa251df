import { afterAll, beforeAll, beforeEach, expect, test } from "vitest";
import { type Edit, Library, libraryMachine } from "../support/pulumi/library";
import { YesMachines } from "../support/pulumi/yes-machines";
import { newSshKey } from "../support/ssh-key";
import { Sshd } from "../support/sshd";

// Tests removals behind a bastion, with the real Pulumi and ssh. The tests edit one stack, in order. cp-1 to cp-3 need no
// bastion, so that the removal is the only step that can fail.

const machines = new YesMachines();
const mortal = new YesMachines();
const key = newSshKey();
const all = {};
let bastion: Sshd;
let library: Library;

const three = ["cp-1", "cp-2", "cp-3"];
const five = [...three, "cp-4", "cp-5"];
const removals = () => machines.scripts.filter((script) => script.endsWith("leave.sh"));

function cluster(workers: string[], { controlPlanes = five, ...more } = {}): Edit {
  const args = {
    kubernetesVersion: "1.36.3",
    protect: false,
    controlPlaneEndpoint: "10.0.0.200:6443",
    controlPlanes: controlPlanes.map((name) => all[name]),
    workerPools: [{ name: "general", machines: workers.map((name) => all[name]) }],
  };
  return { args: { ...args, ...more } };
}

async function refusal(edit: Edit, ...flags: string[]): Promise<string> {
  library.write(edit);
  const { status, output } = await library.project.pulumi("up", "--yes", "--skip-preview", ...flags);
  expect(status, output).not.toBe(0);
  expect(removals()).toEqual([]);
  return output;
}

beforeAll(async () => {
  bastion = await Sshd.start();
  const proxy = { ...bastion.login, privateKey: { secret: bastion.privateKey } };
  for (const [i, name] of [...five, "w-1", "w-2", "dead"].entries()) {
    all[name] = libraryMachine(await (name === "dead" ? mortal : machines).start(name, 70 + i), key.private);
    if (!three.includes(name)) all[name].ssh.proxy = proxy;
  }
  all["w-1"].instanceId = { created: "instance" };
  machines.outputs["membership/read-allowlist.sh"] = `${three.join("\n")}\n`;
  library = await Library.begin();
  await library.up(cluster(["w-1", "w-2", "dead"]));
});
beforeEach(() => {
  machines.forget();
  bastion.refuses = true;
});
afterAll(async () => {
  library?.end();
  machines.stop();
  mortal.stop();
  await bastion?.stop();
});

test("an unreachable machine is removed only when its bastion works", async () => {
  mortal.stop();
  expect(await refusal(cluster(["w-1", "w-2"]))).toContain("cannot tell whether dead is lost");
  bastion.refuses = false;
  expect(await library.up(cluster(["w-1", "w-2"]))).toContain("could not clean up dead");
});

test("an instance is replaced only after its removal has passed the bastion", async () => {
  const instance = async () =>
    JSON.parse(await library.project.does("stack", "export")).deployment.resources.find(({ urn }) =>
      urn.endsWith("::instance"),
    );
  const [edit, flag, before] = [cluster(["w-1", "w-2"]), "--replace=**::instance", await instance()];
  expect(await refusal(edit, flag)).toContain("cannot tell whether w-1 is lost");
  expect(await instance()).toEqual(before);
  bastion.refuses = false;
  await library.up(edit, flag);
  expect(removals()).toEqual(["workers/leave.sh"]);
});

test("giveUp for the bastion lets an update remove its control-plane nodes and workers", async () => {
  const without = (address: string) => cluster(["w-1"], { controlPlanes: three, giveUp: [`bastion ${address}`] });
  expect(await refusal(without("127.0.0.2"))).toContain("cannot tell whether cp-4 is lost");
  expect(machines.scripts).not.toContain("membership/reconcile.sh");
  const output = await library.up(without(bastion.login.host));
  expect(output).toContain("could not clean up w-2");
  expect(output).toContain("without a drain or a quorum check");
});

test.each([["destroy"], ["destroy --run-program", "--run-program"]])(
  "%s finishes without the bastion",
  async (_, ...flags) => {
    bastion.refuses = false;
    await library.up(cluster(["w-1"], { controlPlanes: three }));
    bastion.refuses = true;
    expect(await library.destroy(...flags)).toContain("could not clean up w-1");
  },
);
