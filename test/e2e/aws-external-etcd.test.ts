import { readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { isHealthy } from "../support/cluster/command";
import { trafficDuring } from "../support/cluster/traffic";
import { output, poll } from "../support/process";
import { AwsLab } from "./aws/aws-lab";

// A smaller form of the example with external etcd, with the user's own additions. It also tests resizes that go wrong.

const lab = new AwsLab("aws-etcd");
const etcd = ["etcd-1", "etcd-2", "etcd-3"];
const key = join(dirname(lab.kubeconfig), "key");
const pool = {
  name: "general",
  count: 2,
  instanceType: "c6i.large",
  rootVolumeSize: 60,
  amiId: "ami-00000000000000020",
};
const resizeEtcd = (type) => lab.configure({ machines: { instanceTypes: { etcd: type } } });
const readTypes = () => lab.instances().then((all) => etcd.map((name) => all[name].instanceType));

beforeAll(async () => {
  await lab.begin();
  await output(["ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", key]);
  lab.configure({
    machines: {
      etcd: etcd.map((name) => ({ name })),
      networkLoadBalancer: { scheme: "internet-facing" },
      workerPools: [pool],
      authorizedKeys: [readFileSync(`${key}.pub`, "utf8")],
      cloudInit: "write_files: [{ path: /etc/own, content: own, permissions: 0640 }]\nruncmd: [touch /etc/ran]\n",
      managedPolicyArns: { worker: ["arn:aws:iam::aws:policy/AmazonEC2ContainerRegistryReadOnly"] },
    },
  });
  await lab.up();
});
afterAll(() => lab.end());

test("the cluster is healthy behind a public load balancer, and the pool has its settings", async () => {
  await isHealthy(lab);
  expect(await lab.on("etcd-1", "findmnt -no SOURCE /var/lib/etcd")).toContain("/dev/loop");
  const expected = { instanceType: "c6i.large", ami: pool.amiId, rootBlockDevice: { volumeSize: 60 } };
  expect(await lab.instances()).toMatchObject({ "general-1": expected, "general-2": expected });
});

test("the user's key logs in through the bastion, and the user's cloud-config has run", async () => {
  const bastion = (await lab.pulumi("stack", "output", "bastion")).stdout.trim();
  const { privateIp } = (await lab.instances())["etcd-1"];
  const ssh = `ssh -F none -i ${key} -o UserKnownHostsFile=${key}.hosts -o StrictHostKeyChecking=accept-new`;
  const login = `${ssh} -o ProxyCommand="${ssh} -W %h:%p ${bastion}" ubuntu@${privateIp} stat -c %a /etc/own /etc/ran`;
  expect(await output(lab.inside("bash", "-c", login))).toBe("640\n644\n");
});

test("a new CPU architecture replaces one worker per update", async () => {
  const workerPools = [{ ...pool, instanceType: "m7g.large", amiId: undefined }];
  const revert = lab.configure({ machines: { workerPools }, cluster: { install: { mode: "preinstalled" } } });
  const { status, output } = await lab.pulumi("preview").finally(revert);
  expect(status, output).toBe(0);
  expect([...new Set(output.match(/(?<=aws:ec2:Instance \S+-aws-)[a-z]+(-\d)?(?= (replace|update))/g))]).toEqual([
    "general-1",
  ]);
  expect(output).toContain("run 'pulumi up' again for: general-2");
});

test("a resize stops no member that etcd needs, and its revert finishes", async () => {
  const boots = await lab.boots(...etcd);
  await lab.on("etcd-3", "systemctl stop etcd");
  const members = etcd.map((name) => ({ name, instanceType: name === "etcd-3" ? undefined : "m6i.xlarge" }));
  const revert = lab.configure({ machines: { etcd: members } });
  expect(await lab.up()).toContain("because etcd-3 must be healthy first: etcd-1, etcd-2");
  expect(await lab.boots(...etcd)).toEqual(boots);
  await lab.on("etcd-3", "systemctl start etcd");
  revert();
  await lab.up();
  await isHealthy(lab);
});

test("a resize that is killed after a drain can be reverted", async () => {
  const traffic = await trafficDuring(lab, async () => {
    resizeEtcd("m6i.xlarge");
    const update = lab.start("up", "--yes", "--skip-preview");
    await poll("the drain of etcd-2", 400, () => expect(update.output).toMatch(/stopping etcd-2/));
    update.crash();
    await update.ended;
    // The provider may already have stopped the instance.
    await lab.ec2("StartInstances", `InstanceId.1=${(await lab.instances())["etcd-2"].id}`);
    expect(await readTypes()).toEqual(["m6i.xlarge", "m6i.large", "m6i.large"]);
    resizeEtcd("m6i.large");
    await lab.up();
  });
  expect(traffic.lost).toEqual([]);
  expect(await readTypes()).toEqual(Array(3).fill("m6i.large"));
  await isHealthy(lab);
});

test("a stopped instance is resized without a drain, and an additional security group takes effect", async () => {
  const instances = await lab.instances();
  await lab.ec2("StopInstances", `InstanceId.1=${instances["etcd-3"].id}`);
  const groups = JSON.parse((await lab.pulumi("stack", "output", "securityGroupIds", "--json")).stdout);
  const members = etcd.map((name) => ({ name, instanceType: name === "etcd-3" ? "m6i.xlarge" : undefined }));
  lab.configure({ machines: { etcd: members, extraSecurityGroupIds: { worker: [groups.etcd] } } });
  expect(await lab.up()).toContain("etcd-3 is down, so it is not drained");
  await lab.on("general-1", `timeout 3 bash -c '</dev/tcp/${instances["etcd-3"].privateIp}/2379'`);
  await isHealthy(lab);
});
