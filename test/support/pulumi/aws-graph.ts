import { join } from "node:path";
import { beforeAll, expect, test } from "vitest";
import { unpackedJson } from "../shell/unpacked";
import { type Entry, recordAws, stackConfig } from "./aws";
import { documented, talk } from "./aws-traffic";
import { runIndex } from "./graph";

/** The expectations that differ between the example stacks. */
export interface Expected {
  /** The "Applies to" values in docs/reference/aws-security-groups.md that match the stack, besides `all`. */
  ways: string[];
  /** The number of machines with an etcd volume. */
  voters: number;
  /** The configured settings of the etcd volumes. */
  volume: { size: number; iops: number; throughput: number };
  /** The configured tags. */
  tags: { [key: string]: string };
  /** Whether the load balancer is reachable only inside the VPC. */
  internal: boolean;
  /** Whether control-plane nodes have the IAM permissions of the cloud integration. */
  cloudProvider: boolean;
  /** Cluster options that override those of the example. */
  options?: object;
}

/** Defines the tests for the resource graph of an AWS example stack. */
export function isSoundOnAws(stack: string, expected: Expected): void {
  let all: Entry[];
  let aws: Entry[];

  beforeAll(async () => {
    const config = stackConfig(join(__dirname, `../../../stacks/Pulumi.${stack}.example.yaml`));
    const cluster = { ...(config.cluster as object), ...expected.options };
    all = await recordAws(runIndex, { ...config, cluster }, stack);
    aws = all.filter(({ type }) => type.startsWith("aws:"));
  });

  const of = (type: string) => aws.filter((entry) => entry.type.endsWith(`:${type}`));
  const outsideRules = (dependency: string) =>
    !/securityGroup(In|E)gressRule|RouteTableAssociation|:Route\|/.test(dependency);
  const short = (dependency: string) => dependency.replace(/^.*:/, "").replace(`${stack}-aws-`, "");

  test("the resources and their dependencies match the snapshot", () => {
    const lines = aws.map(
      ({ type, name, parent, dependsOn }) =>
        `${parent.replace(`${stack}-aws`, "")} > ${type.split(":").pop()} ${name.replace(`${stack}-aws-`, "")} < ${dependsOn.filter(outsideRules).map(short).join(", ")}`,
    );
    expect(lines.join("\n")).toMatchSnapshot();
  });

  test("every instance and the load balancer depend on all security group rules and routes", () => {
    const waited = aws
      .filter(({ type }) => !outsideRules(`${type}|`))
      .map(({ type, name }) => `${type}|${name}`)
      .sort();
    expect(waited.length).toBeGreaterThan(20);
    for (const { name, dependsOn } of [...of("Instance"), ...of("LoadBalancer")])
      expect(
        dependsOn.filter((each) => !outsideRules(each)),
        name,
      ).toEqual(waited);
  });

  test("the security group rules match docs/reference/aws-security-groups.md", () => {
    expect(talk(aws)).toEqual({ rows: documented("all", ...expected.ways), dead: [] });
  });

  test("no ingress rule allows 0.0.0.0/0, and no security group has inline rules", () => {
    const open = of("SecurityGroupIngressRule").filter(({ inputs }) => inputs.cidrIpv4 === "0.0.0.0/0");
    expect(open).toEqual([]);
    for (const { inputs } of of("SecurityGroup"))
      expect([inputs.ingress, inputs.egress]).toEqual([undefined, undefined]);
  });

  test("etcd members are spread evenly across zones, and each volume is in the zone of its instance", () => {
    const zone = (subnet: unknown) => /(eu-central-1[abc])\|id/.exec(String(subnet))?.[1];
    const zones = Object.fromEntries(of("Instance").map(({ name, inputs }) => [name, zone(inputs.subnetId)]));
    const volumes = Object.fromEntries(of("Volume").map(({ name, inputs }) => [name, inputs.availabilityZone]));
    expect(of("VolumeAttachment")).toHaveLength(expected.voters);
    for (const { inputs } of of("VolumeAttachment")) {
      const [instance, volume] = [inputs.instanceId, inputs.volumeId].map((ref) => String(ref).split("|")[1]);
      expect(volumes[volume], volume).toBe(zones[instance]);
      expect(inputs.deviceName).toBe("/dev/sdf");
    }
    const counts = ["a", "b", "c"].map((z) => Object.values(volumes).filter((v) => v === `eu-central-1${z}`).length);
    expect(Math.max(...counts) - Math.min(...counts)).toBeLessThanOrEqual(1);
  });

  test("machines have no public address, IMDSv2 only, and encrypted gp3 disks", () => {
    for (const { name, inputs, options } of of("Instance")) {
      expect(inputs, name).toMatchObject({
        metadataOptions: {
          httpEndpoint: "enabled",
          httpTokens: "required",
          httpPutResponseHopLimit: expected.cloudProvider && /-cp-\d$/.test(name) ? 2 : 1,
        },
        rootBlockDevice: { volumeType: "gp3", encrypted: true, deleteOnTermination: true },
      });
      expect(String(inputs.subnetId), name).toContain(name.endsWith("bastion") ? "-public-" : "-private-");
      expect(options, name).toMatchObject({
        ignoreChanges: ["ami", "userData", 'tags["kubeadm-ha/login"]', "sourceDestCheck"],
        deleteBeforeReplace: !name.includes("-general-"),
      });
    }
    for (const { name, inputs } of of("Subnet")) expect(inputs, name).toMatchObject({ mapPublicIpOnLaunch: false });
    for (const { name, inputs } of of("Volume"))
      expect(inputs, name).toMatchObject({ type: "gp3", encrypted: true, ...expected.volume });
  });

  test("taggable resources have the configured tags, and cluster instances and volumes have the cluster tag", () => {
    const untagged = /:(Route|.*Attachment|.*Association|RolePolicy|getAmi)$/;
    for (const { type, name, inputs } of aws.filter(({ type }) => !untagged.test(type)))
      expect(inputs.tags, `${type} ${name}`).toMatchObject(expected.tags);
    for (const { name, inputs } of of("Instance"))
      expect((inputs.rootBlockDevice as { tags: object }).tags, name).toMatchObject(expected.tags);
    const owned = [...of("Instance").filter(({ name }) => !name.endsWith("bastion")), ...of("Volume")];
    for (const { name, inputs } of owned)
      expect(inputs.tags, name).toHaveProperty([`kubernetes.io/cluster/${stack}`], "owned");
  });

  test("instances have no IAM permissions, except control-plane nodes with the cloud integration", () => {
    const allowed = [...of("RolePolicy"), ...of("RolePolicyAttachment")].map(({ name }) => short(name));
    const ours = ["profiles-control-plane-cloud-controller", "profiles-control-plane-ebs-csi"];
    expect(allowed).toEqual(expected.cloudProvider ? ours : []);
    // AmazonEBSCSIDriverPolicy, without the V2 suffix, would let pods detach the etcd volumes.
    for (const { inputs } of of("RolePolicyAttachment"))
      expect(inputs.policyArn).toBe("arn:aws:iam::aws:policy/AmazonEBSCSIDriverPolicyV2");
  });

  test("user data is secret and contains no key except the machine's own host key", () => {
    for (const { name, inputs } of of("Instance")) {
      const text = JSON.stringify(inputs.userData);
      expect(text, name).toContain("1b47061264138c4ac30d75fd1eb44270");
      expect(text, name).toContain(`OPENSSH KEY ${name}-host-key`);
      expect(text.match(/KEY [a-z0-9-]+/g), name).toEqual([`KEY ${name}-host-key`]);
      expect(text.length, name).toBeLessThan(16_384);
    }
  });

  test("kubelet certificates may include the private DNS names only with the cloud integration", () => {
    const admit = all.find(({ name }) => name === `${stack}-admission-admit`);
    const nodes = of("Instance").filter(({ name }) => /-(cp|general)-\d$/.test(name));
    const names = unpackedJson(admit?.inputs).match(/DNS:\{\{ref:[^}]*\|privateDns\}\}/g) ?? [];
    expect(new Set(names).size).toBe(expected.cloudProvider ? nodes.length : 0);
  });

  test("every step connects through the bastion, with both host keys pinned", () => {
    const steps = all.filter(({ type }) => type === "command:remote:Command");
    expect(steps.length).toBeGreaterThan(8);
    for (const { name, inputs } of steps) {
      const { value } = inputs.connection as { value: Record<string, unknown> };
      const machine =
        /-(cp-\d|etcd-\d|general-\d)-/.exec(`${name}-`)?.[1] ?? (name === `${stack}-etcd-init` ? "etcd-1" : "cp-1");
      expect(value, name).toMatchObject({
        host: `{{ref:aws:ec2/instance:Instance|${stack}-aws-${machine}|privateIp}}`,
        hostKey: `ssh-ed25519 ${stack}-aws-${machine}-${name.endsWith("-install-key") ? "host" : "final"}-key`,
        dialErrorLimit: 60,
        proxy: {
          host: `{{ref:aws:ec2/eip:Eip|${stack}-aws-bastion-address|publicIp}}`,
          hostKey: `ssh-ed25519 ${stack}-aws-bastion-host-key`,
        },
      });
    }
  });

  test("the endpoint is the DNS name of a protected load balancer that forwards to ready API servers", () => {
    const [balancer] = of("LoadBalancer");
    expect(balancer.options.protect).toBe(true);
    expect(balancer.inputs).toMatchObject({ internal: expected.internal, enableCrossZoneLoadBalancing: true });
    const [group] = of("TargetGroup");
    expect(group.inputs).toMatchObject({
      protocol: "TCP",
      port: 6443,
      targetType: "instance",
      preserveClientIp: "false",
      deregistrationDelay: 30,
      connectionTermination: true,
      // Lets an API server finish its in-flight requests during a graceful shutdown.
      targetHealthStates: [{ enableUnhealthyConnectionTermination: false, unhealthyDrainingInterval: 30 }],
      healthCheck: {
        protocol: "HTTPS",
        path: "/readyz",
        port: "6443",
        matcher: "200",
        interval: 5,
        timeout: 4,
        healthyThreshold: 2,
        unhealthyThreshold: 2,
      },
    });
    const reference = (entry: Entry, output: string) => `{{ref:${entry.type}|${entry.name}|${output}}}`;
    expect(of("Listener").map(({ inputs }) => inputs)).toMatchObject([
      {
        loadBalancerArn: reference(balancer, "arn"),
        protocol: "TCP",
        port: 6443,
        defaultActions: [{ type: "forward", targetGroupArn: reference(group, "arn") }],
      },
    ]);
    for (const { inputs } of of("TargetGroupAttachment"))
      expect(inputs).toMatchObject({ targetGroupArn: reference(group, "arn"), port: 6443 });
    const init = all.find(({ name }) => name === `${stack}-init`);
    expect(unpackedJson(init?.inputs)).toContain(
      `controlPlaneEndpoint: \\"{{ref:${balancer.type}|${balancer.name}|dnsName}}:6443`,
    );
  });

  test("no resource input contains an undefined or wrongly stringified output", () => {
    expect(JSON.stringify(aws)).not.toMatch(/undefined|Calling \[toString\]|\[object Object\]/);
  });
}
