import { afterAll, beforeAll, expect, test } from "vitest";
import { expectReasonOnce } from "../support/pulumi/diagnostics";
import { type Edit, Library, libraryMachine } from "../support/pulumi/library";
import { YesMachines } from "../support/pulumi/yes-machines";
import { newSshKey } from "../support/ssh-key";

// Tests how the real Pulumi shows a refusal. Each case throws its error in a different way.

const machines = new YesMachines();
const all = [];
let library: Library;

const cluster = (changes: object = {}): Edit => ({
  args: {
    kubernetesVersion: "1.35.5",
    controlPlanes: all.slice(1, 4),
    loadBalancers: [all[0]],
    kubeconfigEndpoint: `${all[0].address}:${all[0].ssh.port}`,
    ...changes,
  },
});

beforeAll(async () => {
  const key = newSshKey();
  for (let i = 0; i < 6; i++) all.push(libraryMachine(await machines.start(`m-${i}`, 180 + i), key.private));
  library = await Library.begin();
  await library.up(cluster());
});
afterAll(() => {
  library?.end();
  machines.stop();
});

const problems = 'KubeadmCluster "prod" has 1 problem';
const withoutHostKey = (machine) => ({ ...machine, ssh: { ...machine.ssh, hostKey: { secret: "" } } });

const cases: Record<string, [changes: () => object, beginning: string]> = {
  "an invalid argument": [() => ({ podCidr: "nonsense" }), problems],
  "a new endpoint": [() => ({ loadBalancers: [all[4]] }), problems],
  "a skipped minor version": [() => ({ kubernetesVersion: "1.37.2" }), problems],
  "an invalid secret option": [
    () => ({ apiServer: { extraArgs: { "authorization-mode": { secret: "x" } } } }),
    problems,
  ],
  "an invalid secret manifest": [
    () => ({ addons: [{ name: "broken", manifest: { secret: "nonsense" } }] }),
    "the manifest of the add-on broken",
  ],
  "an invalid secret CA": [
    () => ({ authorities: { cluster: { certificate: { secret: "x" }, privateKey: { secret: "y" } } } }),
    "invalid custom CA",
  ],
  "empty host keys of several machines": [
    () => ({ workerPools: [{ name: "general", machines: all.slice(4).map(withoutHostKey) }] }),
    "a machine has no hostKey",
  ],
};

test.each(Object.entries(cases))(
  "a preview starts with the reason, and shows it once: %s",
  async (_, [changes, text]) => {
    library.write(cluster(changes()));
    expectReasonOnce(await library.project.pulumi("preview"), text);
  },
);

test("an update without a preview starts with the reason, and shows it once", async () => {
  library.write(cluster({ controlPlanes: all.slice(3) }));
  expectReasonOnce(await library.project.pulumi("up", "--yes", "--skip-preview"), problems);
});

test("an update with a plan is refused before any connection", async () => {
  await library.preview(cluster({ workerPools: [{ name: "general", machines: [all[4]] }] }), "--save-plan=plan.json");
  machines.forget();
  const ended = await library.project.pulumi("up", "--yes", "--skip-preview", "--plan=plan.json");
  expectReasonOnce(ended, "update plans are not supported");
  expect(machines.logins.size).toBe(0);
});
