import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { isHealthy } from "../support/cluster/command";
import { trafficDuring } from "../support/cluster/traffic";
import { pause, run } from "../support/process";
import { AwsLab, quickShutdown } from "./aws/aws-lab";
import { hasVoters } from "./cluster/members";
import { deployWorkload } from "./new-image/workload";

// The stacked AWS example on the emulated AWS, from creation to destroy.

const lab = new AwsLab("aws");
const replaceFirst = ["--replace", `**:Instance::${lab.stack}-aws-cp-1`];
let created: string;

beforeAll(async () => {
  await lab.begin();
  lab.configure({ cluster: quickShutdown });
  created = await lab.make("up");
  lab.trust((await lab.pulumi("stack", "output", "kubeconfig", "--show-secrets")).stdout);
});
afterAll(() => lab.end());

describe("after creation", () => {
  test("five nodes are Ready behind the load balancer's DNS name", async () => {
    expect(created).toMatch(/^API endpoint: \S+\.elb\.amazonaws\.com:6443$/m);
    expect(created.match(/^\S+ +Ready /gm)).toHaveLength(5);
    await isHealthy(lab);
  });

  test("a pod runs, and the API server reaches its kubelet", async () => {
    await deployWorkload(lab);
    expect(await lab.kubectl(["exec", "deployment/web", "--", "sh", "-c", "echo works"])).toBe("works\n");
  });

  test("etcd is on its volume, and the state shows no key", async () => {
    expect(await lab.on("cp-1", "findmnt -no SOURCE /var/lib/etcd")).toMatch(/^\/dev\/loop\d+\[\/i-/);
    expect((await lab.pulumi("stack", "export")).stdout).not.toContain("PRIVATE KEY");
  });

  test("the security groups drop what no rule allows, and nothing has a route out of the lab", async () => {
    const { privateIp } = (await lab.instances())["cp-1"];
    const connect = (port) => `timeout 3 bash -c '</dev/tcp/${privateIp}/${port}' && echo open || echo $?`;
    expect(await lab.on("cp-2", connect(2379))).toBe("open\n");
    expect(await lab.on("general-1", connect(2379))).toBe("124\n");
    expect((await run(lab.inside("bash", "-c", connect(22)))).stdout).toBe("124\n");
    expect(await run(lab.inside("ip", "route", "show", "default"))).toMatchObject({ status: 0, stdout: "" });
  });
});

/** Asserts that `cause` restarts these machines as m6i.xlarge, one at a time, and that no client notices. */
async function expectRestarts(machines: string[], cause: () => Promise<unknown>) {
  const unavailable = new Set<string>();
  const readyPods = new Set<number>();
  let over = false;
  const observe = async () => {
    for (; !over; await pause(4000)) {
      unavailable.add(`${await lab.unavailable()}`);
      readyPods.add((await lab.get("deployment/web")).status.readyReplicas ?? 0);
    }
  };
  const update = () =>
    cause().finally(() => {
      over = true;
    });
  const traffic = await trafficDuring(lab, () => Promise.all([update(), observe()]), { again: true });
  expect(traffic).toMatchObject({ lost: [], failed: [] });
  expect([...unavailable]).toEqual(["", ...machines]);
  expect(readyPods).not.toContain(0);
  expect((await lab.ec2("DescribeInstances")).match(/>m6i\.xlarge</g)).toHaveLength(5);
  expect(await lab.unavailable()).toEqual([]);
  await lab.expectEmptyPreview();
}

test("one update resizes all instances, one at a time", async () => {
  const boots = await lab.boots(...lab.machines, "bastion");
  lab.configure({
    machines: { instanceTypes: { controlPlane: "m6i.xlarge", worker: "m6i.xlarge", bastion: "t3.small" } },
  });
  expect(await lab.make("preview")).toMatch(
    /The API stays up.*Change the instance type|Change the instance type.*The API stays up/s,
  );
  await expectRestarts(lab.machines, () => lab.up());
  expect((await lab.boots(...lab.machines, "bastion")).filter((each) => boots.includes(each))).toEqual([]);
});

test("'up --refresh' reverts a resize in the console, one instance at a time", async () => {
  const changed = ["cp-2", "cp-3", "general-1"];
  const instances = await lab.instances();
  // Unlike EC2, the emulator changes the type of a running instance.
  for (const name of changed)
    await lab.ec2("ModifyInstanceAttribute", `InstanceId=${instances[name].id}`, "InstanceType.Value=m6i.2xlarge");
  const boots = await lab.boots("cp-1", "general-2");
  await expectRestarts(changed, () => lab.up("--refresh"));
  expect(await lab.boots("cp-1", "general-2")).toEqual(boots);
});

test("a replacement is refused while the bastion is blocked", async () => {
  const boots = await lab.boots("cp-1");
  const revert = lab.configure({ machines: { bastion: { allowedCidrs: ["203.0.113.99/32"] } } });
  try {
    await lab.up();
    expect(await lab.refusedUp(...replaceFirst)).toMatch(/error: .*bastion/);
  } finally {
    revert();
  }
  expect(await lab.boots("cp-1")).toEqual(boots);
  await hasVoters(lab, lab.controlPlanes);
});

test("an instance is replaced", async () => {
  const before = (await lab.instances())["cp-1"].id;
  const traffic = await trafficDuring(lab, () => lab.up(...replaceFirst), { again: true });
  expect(traffic).toMatchObject({ lost: [], failed: [] });
  const { id } = (await lab.instances())["cp-1"];
  expect(id).not.toBe(before);
  expect((await lab.get("node", "cp-1")).spec.providerID).toBe(`aws:///eu-central-1a/${id}`);
  expect(await lab.on("cp-1", "ls /var/lib/kubeadm-ha/etcd-volume")).toContain(before);
  await hasVoters(lab, lab.controlPlanes);
  await isHealthy(lab);
});

test("destroy leaves no instance and no volume", async () => {
  await lab.saveLogs();
  const { status, output } = await lab.pulumi("destroy", "--yes", "--skip-preview");
  expect(status, output).toBe(0);
  expect(await lab.remains()).toEqual([]);
  expect(await lab.ec2("DescribeVolumes")).not.toContain("vol-");
});
