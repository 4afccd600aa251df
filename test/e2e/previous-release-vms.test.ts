import { rmSync } from "node:fs";
import { afterAll, beforeAll, expect, test } from "vitest";
import { type Bundle, bundleWithOldTags } from "../support/cluster/old-bundle";
import { poll } from "../support/process";
import { hasVoters } from "./cluster/members";
import { VmLab } from "./new-image/vm-lab";
import {
  deployDeniedPods,
  expectImagesOf,
  expectNoRestartDuring,
  expectPolicyIgnored,
  listContainers,
} from "./previous-release/checks";
import { buildRelease, previous } from "./previous-release/releases";

// Three control-plane nodes, a load balancer and a worker from VirtualMachines. The previous release creates them, and
// replaces each of them once.

const lab = new VmLab("previous-vms");
let bundle: Bundle | undefined;

const isHealthy = () => poll("a healthy status", 180, () => lab.cli("status"));

/** A restart or a replacement changes the result. */
const listVms = () =>
  lab.engine(
    "container",
    "inspect",
    "--format={{.Id}} {{.State.StartedAt}}",
    ...lab.machines.map((name) => lab.container(name)),
  );

async function pulumi(...args: string[]): Promise<string> {
  const { status, output } = await lab.pulumi(...args);
  expect(status, output).toBe(0);
  return output;
}

beforeAll(async () => {
  const checkout = await buildRelease(previous);
  await lab.begin();
  bundle = await bundleWithOldTags(lab.facts, [previous.etcd, previous.flannel]);
  lab.configure({ cluster: { networkPolicy: undefined, install: bundle.install } });
  lab.addWorkers();
  lab.removeWorker("general-2");
  lab.edit({ checkout });
  await lab.up();

  lab.edit({ system: "debian-13", revision: 1 });
  await lab.cli("replace", "--yes");
  await lab.cli("replace", "lb-1", "--yes");
  expect(await lab.readSystems()).toEqual([13, 13, 13, 13, 13]);
  await deployDeniedPods(lab);
  await isHealthy();
  await expectImagesOf(lab, previous);
}, 2_400_000);
afterAll(() => lab.end().finally(() => bundle && rmSync(bundle.path, { recursive: true })));

test("the update restarts no VM, process or pod, and no request fails twice in a row", async () => {
  const [vms, containers] = [await listVms(), await listContainers(lab)];
  lab.edit({ checkout: "." });
  await expectNoRestartDuring(lab, () => pulumi("up", "--yes"));
  await isHealthy();
  await hasVoters(lab, lab.controlPlanes);
  expect(await listVms()).toBe(vms);
  expect(await listContainers(lab)).toEqual(containers);
  await expectImagesOf(lab, previous);
});

test("the next preview is empty, and no VM is due for replacement", async () => {
  expect(await pulumi("preview", "--expect-no-changes", "--diff")).not.toMatch(/kubeadm-ha replace/);
  expect(await lab.cli("replace")).toBe("No machine to replace.\n");
});

test("a NetworkPolicy from before the update still has no effect", () => expectPolicyIgnored(lab));
