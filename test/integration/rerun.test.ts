import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { readRevisions } from "../../cli/lib/stack/applied";
import { requireCluster } from "../../cli/lib/stack/stack";
import { recoverRevision } from "../../cli/lib/stack/unrecorded-revision";
import { StackState } from "../../cli/lib/stack-state";
import { newAuthority } from "../support/authority";
import { Library, libraryMachine } from "../support/pulumi/library";
import { YesMachines } from "../support/pulumi/yes-machines";
import { newSshKey } from "../support/ssh-key";

const script = (name: string) => `control-plane/kubeadm-certificates/${name}.sh`;

test("an update that resumes a failed --rerun join replaces the expired join credentials", async () => {
  const machines = new YesMachines();
  const library = await Library.begin();
  const { project } = library;
  onTestFinished(() => {
    library.end();
    machines.stop();
  });
  machines.outputs[script("make-ca")] = (await newAuthority()).certificate;
  const key = newSshKey().private;
  const start = async (name: string, number: number) => libraryMachine(await machines.start(name, number), key);
  const args = {
    kubernetesVersion: "1.37.2",
    controlPlaneEndpoint: "api.invalid:6443",
    controlPlanes: await Promise.all([1, 2, 3].map((i) => start(`cp-${i}`, 240 + i))),
    workerPools: [{ name: "general", machines: [await start("worker-1", 244)] }],
    install: { mode: "packages" },
    certificates: { mode: "kubeadm" },
  };
  await library.up({ args });

  machines.failing = "workers/join.sh";
  const rerun = [process.execPath, "dist/cli/main.js", "repair", "--rerun=join", "worker-1", "--yes"];
  await expect(project.run(rerun)).rejects.toThrow("run 'pulumi up' to resume it");

  machines.failing = undefined;
  machines.forget();
  const program = readFileSync(join(project.directory, "program.js"), "utf8");
  project.write("program.js", `const { now } = Date;\nDate.now = () => now() + 3 * 3_600_000;\n${program}`);
  await library.up({ args });
  const expected = [script("upload"), "workers/join.sh", script("revoke")];
  expect(machines.scripts.filter((name) => expected.includes(name))).toEqual(expected);

  project.write("program.js", program);
  await library.preview({ args }, "--expect-no-changes");

  // The recorded revisions are those of the input that the steps have received.
  const state = new StackState(JSON.parse(await project.does("stack", "export", "--show-secrets")));
  const cluster = requireCluster(state);
  const recorded = readRevisions(state, cluster);
  expect(Object.keys(recorded)).toEqual(["cp-1", "cp-2", "cp-3", "worker-1"]);
  for (const [name, revision] of Object.entries(recorded)) {
    const step = state.resources.find((each) => each.name === `prod-rollout-${name}`);
    expect(revision).toEqual(recoverRevision(step.inputs.stdin));
  }

  // The records that decide about these credentials must survive a destroy that `protect` blocks.
  const listRecords = async () =>
    (await project.does("stack", "export")).match(/(?<="urn": ".*::)[\w-]+-record(?=")/g).sort();
  const records = await listRecords();
  expect(records).toEqual(expect.arrayContaining(["prod-sharing-finished-record", "prod-rollout-revisions-record"]));
  await library.destroy("--exclude-protected");
  expect(await listRecords()).toEqual(records);
});
