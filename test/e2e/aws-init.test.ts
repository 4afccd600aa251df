import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { stringify } from "yaml";
import { labInstall, labOptions } from "../../lab/machines/facts";
import { textOf } from "../support/docs";
import { labEnvironment, root } from "../support/place";
import { poll } from "../support/process";
import { AwsLab } from "./aws/aws-lab";
import { Project } from "./recovery/site";

// Follows "Create a cluster" in docs/aws.md, from an empty folder outside the clone. A --settings file adds the lab's
// bundle, and the options that containers need.

const lab = new AwsLab("aws-init");
const [init, install, ...rest] = textOf("docs/aws.md")
  .split(/^ *```.*\n/m)[1]
  .trim()
  .split(/\n */);
let project: Project;

/** Runs a line in the emulated network, which has no route to a package registry. */
const inAws = (line: string) => project.run(`${lab.inside("bash", "-ec").join(" ")} '${line}'`);

beforeAll(async () => {
  await lab.begin();
  // This starts the emulator. The lab's own stack stays empty.
  expect((await lab.pulumi("refresh", "--yes")).status).toBe(0);
  const { PULUMI_STACK, KUBEADM_HA_LAB, KUBEADM_HA_PULUMI, ...env } = await labEnvironment(lab.stack);
  project = new Project({
    ...env,
    ...{ npm_config_audit: "false", npm_config_ignore_scripts: "true" },
    PULUMI_SKIP_CONFIRMATIONS: "true",
  });
});
afterAll(() => lab.end());

test("init writes a project for the addresses that the user enters", async () => {
  const settings = join(project.backend, "settings.yaml");
  writeFileSync(settings, stringify({ install: labInstall(lab.facts), ...labOptions(lab.facts) }));
  const command = init.replace("kubeadm-ha", join(root, "dist/cli/main.js"));
  await project.run(`echo 203.0.113.10 | ${command} --settings ${settings} --backup-key backup.key`);
  await project.run(install);
});

test("the remaining commands give five Ready nodes and a kubectl that needs no tunnel", async () => {
  const printed = await inAws(`PATH=$PWD/node_modules/.bin:$PATH; ${rest.join("; ")}`);
  expect(printed.match(/^\S+ +Ready /gm)).toHaveLength(5);
  expect(printed).not.toContain("kubeconfig does not work");
  expect(await project.run("grep server: kubeconfig.yaml")).toMatch(/elb\.amazonaws\.com:6443/);
  await poll("a healthy status", 180, () => inAws("node_modules/.bin/kubeadm-ha status"));
  await inAws("pulumi preview --expect-no-changes");
});

test("the backups are encrypted, and their list and the drift are available as JSON", async () => {
  const json = async (args: string) => JSON.parse(await inAws(`node_modules/.bin/kubeadm-ha ${args} --json`));
  const { backups, unreachable } = await json("backup list");
  expect(unreachable).toEqual([]);
  expect(backups.map(({ machine }) => machine).sort()).toEqual(["cp-1", "cp-2", "cp-3"]);
  const restore = `PATH+=:${lab.facts.bundle.path}/bin node_modules/.bin/kubeadm-ha restore ${backups[0].name}`;
  expect(await inAws(`${restore} --backup-key backup.key`)).toContain("the backup is intact");
  expect(await json("repair")).toEqual({ drift: [], skipped: [], withoutBaseline: [] });
});

test("a preview names each instance that a new type stops", async () => {
  const instanceTypes = { worker: "m6i.xlarge", bastion: "t3.small" };
  const revert = project.edit(({ machines }) => Object.assign(machines, { instanceTypes }));
  const printed = await inAws("pulumi preview").finally(revert);
  expect([...new Set(printed.match(/\S+ will be [^,]*(, stopped and started)?/g))].sort()).toEqual([
    "bastion will be stopped",
    "general-1 will be drained, stopped and started",
    "general-2 will be drained, stopped and started",
  ]);
});

test("no other address reaches the API", async () => {
  project.edit(({ machines }) => Object.assign(machines, { apiCidrs: ["203.0.113.99/32"] }));
  await inAws("pulumi up --skip-preview");
  const kubectl = "kubectl --kubeconfig kubeconfig.yaml --request-timeout=5s get --raw /readyz";
  expect(await inAws(`${kubectl} || echo failed`)).toMatch(/failed\n$/);
});
