// Applies the remedies of docs/vms.md, and requires a healthy cluster and an empty preview.

import { isServing, isVoter, sizeOf, sizes } from "../../support/cloud/cloud";
import type { World } from "./world";

const isBad = (size: unknown) => Object.values(sizes).includes(`${size}`);

export async function recover(world: World): Promise<void> {
  const { site } = world;
  world.fault = undefined;
  // Revert a size that does not work, and a provider that would replace the VMs.
  const { size, workerSize } = site.settings;
  site.edit({
    site: world.history[0].site,
    ...(isBad(size) && { size: "m6i.large" }),
    ...(isBad(workerSize) && { workerSize: "m6i.large" }),
  });
  world.history.push(site.settings);
  // Start the VMs that were left stopped, unless they already have a successor.
  for (const vm of site.cloud.vms) vm.isRunning ||= site.cloud.find(vm.name) === vm && sizeOf(vm) !== sizes.unbootable;
  // Each update may postpone restarts until a machine has joined.
  for (let attempt = 1; ; attempt++) {
    const { status, output } = await world.run(() => site.up("--refresh"));
    if (status === 0 && !output.includes("run 'pulumi up' again")) break;
    if (attempt === 4) throw new Error(`four updates did not repair the cluster:\n${output}`);
  }
  const preview = await site.pulumi("preview", "--expect-no-changes", "--diff");
  if (preview.status !== 0) throw new Error(`the preview is not empty:\n${preview.output}`);
  const { control, pools } = site.settings;
  const expected = [control, ...Object.values(pools)]
    .flatMap(Object.keys)
    .map((name) => `${name} ${isVoter(name) ? site.settings.size : site.settings.workerSize} serves`);
  const found = site.cloud.vms.map((vm) => `${vm.name} ${sizeOf(vm)} ${isServing(vm) ? "serves" : "is down"}`);
  if (`${found.sort()}` !== `${expected.sort()}`) throw new Error(`expected ${expected}, but found ${found}`);
}
