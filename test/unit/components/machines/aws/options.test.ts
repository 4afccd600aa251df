import * as pulumi from "@pulumi/pulumi";
import { describe, expect, test } from "vitest";
import { AwsMachines } from "../../../../../components/machines/aws/aws";
import { AwsNat, AwsScheme } from "../../../../../components/machines/aws/network-options";
import { AwsImage, type AwsMachinesArgs } from "../../../../../components/machines/aws/options";
import { hostKey } from "../../../../support/fixtures";
import { type Entry, recordAws } from "../../../../support/pulumi/aws";
import { talk } from "../../../../support/pulumi/aws-traffic";

const zones = ["eu-central-1a", "eu-central-1b", "eu-central-1c"];
const named = (...names: string[]) => names.map((name) => ({ name }));
const bastion = { allowedCidrs: ["203.0.113.0/24"] };

/** Creates AwsMachines with three control-plane nodes and `args`. Returns the component and its resources. */
async function create(args: Partial<AwsMachinesArgs>) {
  let component: AwsMachines | undefined;
  const all = await recordAws(
    () => {
      component = new AwsMachines("aws", {
        cluster: "prod",
        zones,
        controlPlanes: named("cp-1", "cp-2", "cp-3"),
        ...args,
      });
    },
    {},
    "prod",
  );
  const of = (type: string): Entry[] => all.filter((entry) => entry.type.endsWith(`:${type}`));
  return { of, all, component: component ?? expect.fail("AwsMachines was not created") };
}

const names = (entries: Entry[]) => entries.map(({ name }) => name.replace(/^aws-/, ""));

const resolved = <T>(output: pulumi.Input<T>) => new Promise((resolve) => pulumi.output(output).apply(resolve));

test("creates no network resources in an existing VPC, and disables public addresses", async () => {
  const privateSubnets = Object.fromEntries(zones.map((zone, i) => [zone, `subnet-0123456789abcde0${i}`]));
  const network = { vpcId: "vpc-0123456789abcdef0", cidr: "172.31.0.0/16", privateSubnets };
  const { of } = await create({ network, networkLoadBalancer: {}, sshCidrs: ["172.31.0.0/16"] });
  for (const type of ["Vpc", "Subnet", "RouteTable", "Route", "NatGateway", "Eip"]) expect(of(type), type).toEqual([]);
  expect(of("Instance").map(({ inputs }) => [inputs.subnetId, inputs.associatePublicIpAddress])).toEqual(
    Object.values(privateSubnets).map((subnet) => [subnet, false]),
  );
  expect(of("LoadBalancer")[0].inputs).toMatchObject({ internal: true, subnets: Object.values(privateSubnets) });
  for (const { inputs } of [...of("SecurityGroup"), ...of("TargetGroup")]) expect(inputs.vpcId).toBe(network.vpcId);
});

describe("outbound access", () => {
  const routeTargets = ({ of }: Awaited<ReturnType<typeof create>>) =>
    of("Route").map(({ name, inputs }) => [
      name.replace("aws-network-", ""),
      /-(nat-.*|gateway)\|/.exec(String(inputs.natGatewayId ?? inputs.gatewayId))?.[1],
    ]);

  test("uses one NAT gateway for all zones with nat: single", async () => {
    const { of, ...rest } = await create({ network: { nat: AwsNat.Single }, networkLoadBalancer: {}, bastion });
    expect(names(of("NatGateway"))).toEqual(["network-nat-eu-central-1a"]);
    expect(routeTargets({ of, ...rest })).toEqual([
      ...zones.map((zone) => [`private-${zone}-out`, "nat-eu-central-1a"]),
      ["public-out", "gateway"],
    ]);
  });

  test("exists only for the bastion with nat: none", async () => {
    const created = await create({ network: { nat: AwsNat.None }, networkLoadBalancer: {}, bastion });
    expect(names(created.of("NatGateway"))).toEqual([]);
    expect(names(created.of("Eip"))).toEqual(["bastion-address"]);
    expect(routeTargets(created)).toEqual([["public-out", "gateway"]]);
  });
});

test("gives an HAProxy machine a protected network interface, so that its address survives a replacement", async () => {
  const { of, all, component } = await create({ loadBalancers: named("lb-1"), bastion });
  expect(of("LoadBalancer")).toEqual([]);
  const [own, ...others] = of("NetworkInterface");
  expect(others).toEqual([]);
  expect(own.options.protect).toBe(true);
  expect(own.inputs.subnetId).toContain("network-private-eu-central-1a|id");
  for (const { name, inputs } of of("Instance").filter(({ name }) => !name.endsWith("bastion"))) {
    const kept = name === "aws-lb-1";
    expect(inputs.primaryNetworkInterface, name).toEqual(
      kept ? { networkInterfaceId: "{{ref:aws:ec2/networkInterface:NetworkInterface|aws-lb-1|id}}" } : undefined,
    );
    expect([inputs.subnetId === undefined, inputs.vpcSecurityGroupIds === undefined], name).toEqual([kept, kept]);
  }
  expect(await resolved(component.machines.find(({ name }) => name === "lb-1")?.address)).toBe(
    "{{ref:aws:ec2/networkInterface:NetworkInterface|aws-lb-1|privateIp}}",
  );
  const { rows, dead } = talk(all);
  expect(dead).toEqual([]);
  expect(rows.filter((row) => row.includes("load-balancer"))).toEqual([
    "bastion | load-balancer | TCP 22 | SSH",
    "bastion | load-balancer | TCP 6443 | Kubernetes API",
    "control-plane | load-balancer | TCP 6443 | Kubernetes API",
    "load-balancer | control-plane | TCP 6443 | Kubernetes API and its health",
  ]);
});

test("creates no bastion if proxy is set, and allows SSH only from sshCidrs", async () => {
  const proxy = { host: "bastion.example.com", privateKey: "KEY", hostKey };
  const { of, component } = await create({ proxy, sshCidrs: ["10.9.0.0/24"], networkLoadBalancer: {} });
  expect(names(of("Instance"))).toEqual(["cp-1", "cp-2", "cp-3"]);
  for (const { name, ssh } of component.machines) expect(ssh.proxy, name).toBe(proxy);
  const ingress = of("SecurityGroupIngressRule").filter(({ inputs }) => inputs.fromPort === 22);
  expect(ingress.map(({ inputs }) => inputs.cidrIpv4)).toEqual(["10.9.0.0/24"]);
});

test("creates an alias record for a custom DNS name, and uses that name as the endpoint", async () => {
  const own = { dnsName: "api.example.com", hostedZoneId: "Z0123456789ABCDEFGHIJ", scheme: AwsScheme.InternetFacing };
  const { of, component } = await create({ networkLoadBalancer: own, bastion });
  expect(of("Record").map(({ inputs }) => inputs)).toEqual([
    {
      zoneId: "Z0123456789ABCDEFGHIJ",
      name: "api.example.com",
      type: "A",
      aliases: [
        {
          name: "{{ref:aws:lb/loadBalancer:LoadBalancer|aws-api|dnsName}}",
          zoneId: "{{ref:aws:lb/loadBalancer:LoadBalancer|aws-api|zoneId}}",
          evaluateTargetHealth: false,
        },
      ],
    },
  ]);
  expect(await resolved(component.endpoint)).toBe("api.example.com:6443");
});

test("records the image's SSH user in a tag, and ignores later changes to the image and the tag", async () => {
  const { of, component } = await create({ image: AwsImage.Debian13, bastion });
  for (const { name, inputs, options } of of("Instance")) {
    expect(inputs.tags, name).toMatchObject({ "kubeadm-ha/login": "admin" });
    expect(options.ignoreChanges, name).toEqual(["ami", "userData", 'tags["kubeadm-ha/login"]', "sourceDestCheck"]);
  }
  expect(await resolved(component.machines[0].ssh.user)).toBe("admin");
});

test("machines expose their instance ID as the deprecated incarnation", async () => {
  const { component } = await create({ bastion, networkLoadBalancer: {} });
  for (const machine of component.machines) expect(machine.incarnation).toBe(machine.instanceId);
});

test("the cloud controller may change the security groups of a Service's load balancer", async () => {
  const { of } = await create({ bastion, networkLoadBalancer: {}, cloudProvider: true });
  expect(of("RolePolicy")[0].inputs.policy).toContain('"elasticloadbalancing:SetSecurityGroups"');
});

describe("the IDs for a user's own resources", () => {
  const ids = ({ vpcId, privateSubnetIds, publicSubnetIds, securityGroupIds, roleNames, targetGroupArn }) =>
    resolved({ vpcId, privateSubnetIds, publicSubnetIds, securityGroupIds, roleNames, targetGroupArn });

  test("are those that the instances use", async () => {
    const { of, component } = await create({ bastion, networkLoadBalancer: {}, workers: named("w-2") });
    const inputs = (type, suffix) => of(type).find(({ name }) => name.endsWith(suffix)).inputs;
    expect(await ids(component)).toMatchObject({
      vpcId: inputs("TargetGroup", "api").vpcId,
      privateSubnetIds: { [zones[1]]: inputs("Instance", "w-2").subnetId },
      publicSubnetIds: { [zones[0]]: inputs("Instance", "bastion").subnetId },
      securityGroupIds: { worker: inputs("Instance", "w-2").vpcSecurityGroupIds[0] },
      roleNames: { worker: inputs("InstanceProfile", "worker").role },
      targetGroupArn: inputs("TargetGroupAttachment", "cp-1").targetGroupArn,
    });
  });

  test("include an existing VPC, and omit what does not exist", async () => {
    const privateSubnets = Object.fromEntries(zones.map((zone, i) => [zone, `subnet-0123456789abcde0${i}`]));
    const network = { vpcId: "vpc-0123456789abcdef0", cidr: "172.31.0.0/16", privateSubnets };
    const { component } = await create({ network, sshCidrs: [network.cidr] });
    expect(await ids(component)).toEqual({
      vpcId: network.vpcId,
      privateSubnetIds: privateSubnets,
      publicSubnetIds: {},
      securityGroupIds: { "control-plane": expect.any(String) },
      roleNames: { "control-plane": expect.any(String) },
    });
  });
});

test("adds security groups and policies only to their role, and restricts added keys on the bastion", async () => {
  const policyArn = "arn:aws:iam::aws:policy/AmazonEC2ContainerRegistryReadOnly";
  const { of } = await create({
    bastion,
    workers: named("w-1"),
    extraSecurityGroupIds: { worker: ["sg-0a"] },
    managedPolicyArns: { worker: [policyArn] },
    authorizedKeys: [hostKey],
  });
  expect(names(of("Instance").filter(({ inputs }) => inputs.vpcSecurityGroupIds.includes("sg-0a")))).toEqual(["w-1"]);
  expect(of("RolePolicyAttachment")).toMatchObject([
    { inputs: { policyArn, role: expect.stringContaining("worker") } },
  ]);
  const [onBastion, onNode] = of("Instance").map(({ inputs }) => inputs.userData.value);
  expect(onBastion).toContain(`nologin" ${hostKey}`);
  expect(onNode).toContain(`- ${hostKey}`);
});
