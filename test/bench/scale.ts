// Counts the failed requests, without retries, while a cluster behind a dedicated load balancer scales 3 → 5 → 3.

import { Lab } from "../support/cluster/lab";
import { trafficDuring } from "../support/cluster/traffic";

const lab = new Lab("bench-scale");

async function main(): Promise<void> {
  await lab.begin();
  await lab.up();
  const three = lab.configured.controlPlanes;
  for (const controlPlanes of [[...three, lab.another("cp-4", 14), lab.another("cp-5", 15)], three]) {
    lab.configure({ machines: { controlPlanes } });
    const { requests, failed, lost } = await trafficDuring(lab, () => lab.up());
    console.log(`to ${controlPlanes.length} nodes: ${failed.length} of ${requests} failed, ${lost.length} writes lost`);
    for (const error of failed) console.log(`  ${error}`);
  }
}

void main().finally(() => lab.end());
