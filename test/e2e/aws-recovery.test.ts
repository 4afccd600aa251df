import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { downloadBackup, isHealthy, succeeds } from "../support/cluster/command";
import { labEnvironment, root } from "../support/place";
import { output, poll } from "../support/process";
import { AwsLab, quickShutdown } from "./aws/aws-lab";
import { hasVoters } from "./cluster/members";

// Follows the recovery procedures of docs/aws.md and docs/recovery.md.

const lab = new AwsLab("aws-loss");
const rebuilt = new AwsLab("aws-rebuilt");
const [key, backup] = ["backup.key", "backup.tar.gz.age"].map((name) => join(dirname(lab.kubeconfig), name));
const withWorker = (zone) => [{ name: "general", machines: [{ name: "general-1", zone }] }];

/** Runs `pulumi up` with its preview, as the manual does. */
const update = (...args) => lab.up("--skip-preview=false", ...args);

async function restore(target) {
  await succeeds(target, "restore", backup, "--backup-key", key, "--yes");
  await isHealthy(target, 300);
  expect((await target.get("secret", "data")).data).toEqual({ a: btoa("kept") });
}

beforeAll(async () => {
  await lab.begin();
  lab.configure({ cluster: quickShutdown });
  process.env.PATH += `:${lab.facts.bundle.path}/bin`;
  await output(["age-keygen", "-o", key]);
  const recipient = (await output(["age-keygen", "-y", key])).trim();
  // The region of the example has no fourth zone.
  lab.configure({
    "aws:region": "us-east-1",
    machines: { zones: ["us-east-1a", "us-east-1b", "us-east-1c"], workerPools: withWorker(undefined) },
    cluster: { backup: { recipients: [recipient] } },
  });
  await lab.up();
  await lab.kubectl(["create", "secret", "generic", "data", "--from-literal=a=kept"]);
  await downloadBackup(lab, await succeeds(lab, "backup"), backup);
});
afterAll(() => lab.end().finally(() => rebuilt.end()));

test("the cluster survives the loss of the bastion's zone, and moves to a fourth zone", async () => {
  await lab.kill("cp-1", "general-1", "bastion");
  await poll("a write to succeed", 60, () => lab.kubectl(["--request-timeout=5s", "label", "secret/data", "a=b"]));
  lab.configure({ machines: { bastion: { ...lab.configured.bastion, zone: "us-east-1b" } } });
  await update();
  const zone = "us-east-1d";
  const controlPlanes = [{ name: "cp-1", zone }, { name: "cp-2" }, { name: "cp-3" }];
  lab.configure({ machines: { zones: [...lab.configured.zones, zone], controlPlanes, workerPools: withWorker(zone) } });
  await update();
  await hasVoters(lab, lab.controlPlanes);
  expect((await lab.get("nodes", `--selector=topology.kubernetes.io/zone=${zone}`)).items).toHaveLength(2);
  await isHealthy(lab);
});

test("the stack recovers from the loss of all machines", async () => {
  const ids = Object.values(await lab.instances()).map(({ id }, i) => `InstanceId.${i + 1}=${id}`);
  await lab.ec2("TerminateInstances", ...ids);
  lab.configure({ cluster: { generation: "2" } });
  await update("--refresh");
  await restore(lab);
});

test("init --backup rebuilds the cluster without the stack", async () => {
  await lab.down();
  await rebuilt.begin();
  const file = join(root, `stacks/Pulumi.${rebuilt.stack}.yaml`);
  rmSync(file);
  const init = ["node", "dist/cli/main.js", "init", "--backup", backup, "--backup-key", key, "--stack", rebuilt.stack];
  await output(init, { cwd: root, env: await labEnvironment(rebuilt.stack), deadline: 180 });
  writeFileSync(file, readFileSync(file, "utf8").replace(/^ +(?=aws:region)/m, "$&lab:aws: {}\n$&"));
  await rebuilt.up();
  await restore(rebuilt);
});
