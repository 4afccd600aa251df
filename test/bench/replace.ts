/** Replaces the five nodes of one cluster twice: with one `pulumi up --replace` each, and with `kubeadm-ha replace`. */
import assert from "node:assert/strict";
import { VmLab } from "../e2e/new-image/vm-lab";

const lab = new VmLab("bench-replace");

async function measure(revision: number, replace: () => Promise<unknown>) {
  lab.edit({ revision });
  const start = performance.now();
  await replace();
  const seconds = (performance.now() - start) / 1000;
  assert.equal(await lab.cli("replace"), "No machine to replace.\n");
  return seconds;
}

async function replaceByHand() {
  for (const name of [...lab.controlPlanes, ...lab.workers]) {
    const { status, output } = await lab.pulumi("up", "--yes", "--replace", `**:Command::${name}`);
    assert.equal(status, 0, output);
  }
}

async function main() {
  await lab.begin();
  lab.addWorkers();
  lab.edit();
  await lab.up();
  const hand = await measure(1, replaceByHand);
  console.log(`pulumi up --replace  ${hand.toFixed(0)} s`);
  const ours = await measure(2, () => lab.cli("replace", "--yes"));
  console.log(`kubeadm-ha replace   ${ours.toFixed(0)} s\nratio                ${(ours / hand).toFixed(2)}`);
}

main().finally(() => lab.end());
