import { afterAll, beforeAll, expect, test } from "vitest";
import { isHealthy, succeeds } from "../support/cluster/command";
import { AwsLab, quickShutdown } from "./aws/aws-lab";
import { hasVoters } from "./cluster/members";
import { deployWorkload } from "./new-image/workload";

// A new image on the emulated AWS. All of its AMIs boot the same container image.

const lab = new AwsLab("aws-image");
const [debian12, debian13] = ["ami-00000000000000040", "ami-00000000000000030"];

beforeAll(async () => {
  await lab.begin();
  lab.configure({ cluster: quickShutdown, machines: { image: "debian-12" } });
  await lab.up();
  await deployWorkload(lab);
});
afterAll(() => lab.end());

test("a pinned AMI selects only the machines that have a different AMI", async () => {
  const [pool] = lab.configured.workerPools;
  const revert = lab.configure({ machines: { amiId: debian12, workerPools: [{ ...pool, amiId: debian13 }] } });
  expect(await succeeds(lab, "replace").finally(revert)).toMatch(/^1\. general-1\n2\. general-2\n\D/m);
});

test("one edit replaces every machine other than the bastion", async () => {
  lab.configure({ machines: { image: "debian-13" } });
  await succeeds(lab, "replace", "--yes");
  const instances = await lab.instances();
  expect(instances.bastion.ami).toBe(debian12);
  for (const name of lab.machines) {
    expect(instances[name].ami).toBe(debian13);
    expect((await lab.get("node", name)).spec.providerID).toContain(instances[name].id);
    expect(await lab.on(name, "ssh-keyscan 127.0.0.1")).not.toContain("ecdsa");
  }
  expect((await lab.ec2("DescribeInstances")).match(/>running</g)).toHaveLength(6);
  await hasVoters(lab, lab.controlPlanes);
  await isHealthy(lab);
  await lab.expectEmptyPreview();
}, 2_400_000);
