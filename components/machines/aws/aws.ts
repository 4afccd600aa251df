import * as ec2 from "@pulumi/aws/ec2";
import * as pulumi from "@pulumi/pulumi";
import * as tls from "@pulumi/tls";
import { aliasIncarnation, type MachineArgs, type SshArgs } from "../../machine-spec/machine";
import { nameConflicts, reserveNames } from "../../machine-spec/names";
import { isProtected } from "../../remote/lifecycle";
import { withRenameCheck } from "../../remote/renames";
import { refuseUpdatePlan } from "../../remote/update-plans";
import { withOldType } from "../../util/aliases";
import { refuseProblems } from "../../util/errors";
import type { Problem } from "../../util/problems";
import { warnOfDrift } from "../vm/drift";
import { dialErrorLimit, warnOfOutdated } from "../vm/identity";
import { getSchedule, listOptionReferences, listReferences } from "../vm/schedule";
import { AwsBalancer } from "./balancer";
import { AwsBastion } from "./bastion";
import { awsProblems } from "./checks";
import { AwsGuard } from "./guard";
import { AwsInstance } from "./instance";
import { machineNames } from "./names";
import { AwsNetwork } from "./network";
import { AwsScheme } from "./network-options";
import { type AwsMachinesArgs, awsDefaults, type MadeMachines } from "./options";
import { type Placed, place, placementOf, roleKeys } from "./placement";
import { AwsProfiles } from "./profiles";
import { InstanceRollout } from "./rollout";
import { bastionAddress, rulePlan } from "./rules";
import { AwsSecurity } from "./security";

/**
 * Creates EC2 instances for a cluster, in private subnets across several availability zones. It also creates their
 * security groups and instance profiles and, as configured, a VPC, a bastion and a Network Load Balancer.
 */
export class AwsMachines extends pulumi.ComponentResource implements MadeMachines {
  /** The machines of all roles. Select them by name to pass them to the cluster. */
  readonly machines: MachineArgs[];
  /** The endpoint of the Network Load Balancer as `host:port`, if there is one. */
  readonly endpoint?: pulumi.Output<string>;
  /** The SSH destination of the bastion as `user@host`, if this component created one. */
  readonly bastion?: pulumi.Output<string>;
  /** The ID of the VPC. */
  readonly vpcId: pulumi.Output<string>;
  /** The IDs of the machines' subnets, by zone. */
  readonly privateSubnetIds: pulumi.Output<{ [zone: string]: string }>;
  /** The IDs of the public subnets, by zone. */
  readonly publicSubnetIds: pulumi.Output<{ [zone: string]: string }>;
  /**
   * The IDs of the security groups. The keys are those of `roleNames`, and `bastion` and `network-load-balancer` if they
   * exist.
   */
  readonly securityGroupIds: pulumi.Output<{ [group: string]: string }>;
  /** The names of the IAM roles, for each role that has machines: `control-plane`, `etcd`, `worker`, `load-balancer`. */
  readonly roleNames: pulumi.Output<{ [role: string]: string }>;
  /** The ARN of the API servers' target group, if there is a Network Load Balancer. */
  readonly targetGroupArn?: pulumi.Output<string>;

  constructor(name: string, args: AwsMachinesArgs, opts?: pulumi.ComponentResourceOptions) {
    refuseUpdatePlan();
    const component = { word: "machines", name, parent: opts?.parent, names: machineNames(name, args) };
    const problems = [...awsProblems(args, ""), ...nameConflicts(component), ...lengthProblems(name)];
    refuseProblems(problems);
    reserveNames(component);
    const { cluster, zones, networkLoadBalancer, image = awsDefaults.image, tags = {} } = args;
    const placed = place(args);
    super(
      "kubeadm-ha:index:AwsMachines",
      name,
      {
        cluster,
        zones,
        image,
        maxUnavailable: args.maxUnavailable,
        machines: placed.map(({ name, zone, instanceType }) => ({ name, zone, instanceType })),
      },
      withOldType(withRenameCheck(opts, "AwsMachines", component), "kubeadm-ha:machines:AwsMachines"),
    );
    const protect = isProtected(`AwsMachines "${name}"`, args.protect, opts);
    const guard = new AwsGuard(name, args, this);
    const rollout = new InstanceRollout(name, args, this, guard);
    const parent = { parent: this, dependsOn: rollout.passed };

    const network = new AwsNetwork(`${name}-network`, { ...args.network, zones, cluster, tags }, parent);
    const { vpcId, natAddresses, routes } = network;
    const bastionTags = { ...tags, Name: `${cluster}-bastion` };
    const bastionEip =
      args.bastion && new ec2.Eip(`${name}-bastion-address`, { domain: "vpc", tags: bastionTags }, parent);
    const addresses = Object.fromEntries([
      ...Object.entries(natAddresses).map(([zone, address]) => [`nat:${zone}`, address]),
      ...(bastionEip ? [[bastionAddress, bastionEip.publicIp]] : []),
    ]);
    const security = new AwsSecurity(
      `${name}-security`,
      { ...rulePlan(args, Object.keys(natAddresses)), vpcId, addresses, cluster, tags },
      parent,
    );
    const roles = [...new Set(placed.map(({ role }) => role))];
    const { names: profiles, roleNames } = new AwsProfiles(
      `${name}-profiles`,
      {
        roles,
        cloudProvider: args.cloudProvider ?? false,
        backupsTo: args.backupsTo,
        backupsWriteOnly: args.backupsWriteOnly,
        managedPolicyArns: args.managedPolicyArns,
        tags,
      },
      parent,
    );
    this.vpcId = pulumi.output(vpcId);
    this.privateSubnetIds = pulumi.output(network.privateSubnets);
    this.publicSubnetIds = pulumi.output(network.publicSubnets);
    this.securityGroupIds = pulumi.output(security.groups);
    this.roleNames = pulumi.output(roleNames);
    // Instances need their routes and security group rules at boot. A destroy deletes them in reverse order.
    const afterNetwork = pulumi.mergeOptions(parent, { dependsOn: [...routes, ...security.rules] });
    const clientKey = new tls.PrivateKey(`${name}-client-key`, { algorithm: "ED25519" }, parent);
    const authorizedKeys = [clientKey.publicKeyOpenssh, ...(args.authorizedKeys ?? [])];
    const tagsFor = (machine: string) => ({
      ...tags,
      Name: `${cluster}-${machine}`,
      [`kubernetes.io/cluster/${cluster}`]: "owned",
    });
    const bastionZone = args.bastion?.zone ?? zones[0];
    const bastion =
      bastionEip &&
      new AwsBastion(
        `${name}-bastion`,
        {
          zone: bastionZone,
          instanceType: args.instanceTypes?.bastion ?? awsDefaults.instanceTypes.bastion,
          image,
          rootVolumeSize: 8,
          subnetId: network.publicSubnets[bastionZone],
          securityGroupIds: [security.groups.bastion],
          authorizedKeys,
          clientKey,
          address: bastionEip,
          tags: bastionTags,
        },
        afterNetwork,
      );
    this.bastion = bastion && pulumi.interpolate`${bastion.proxy.user}@${bastion.proxy.host}`;
    const ssh = { privateKey: clientKey.privateKeyOpenssh, proxy: bastion?.proxy ?? args.proxy, dialErrorLimit };
    const created = placed.map((machine) => {
      const instance = new AwsInstance(
        `${name}-${machine.name}`,
        {
          machine: machine.name,
          zone: machine.zone,
          instanceType: machine.instanceType,
          image,
          amiId: machine.amiId ?? args.amiId,
          revision: machine.revision ?? args.revision,
          // The other roles pass a volume, an address or a load balancer target on to their successor.
          createBeforeDelete: machine.role === "worker",
          cloudInit: args.cloudInit,
          rootVolumeSize: machine.rootVolumeSize ?? args.rootVolumeSize ?? awsDefaults.rootVolumeSize,
          subnetId: network.privateSubnets[machine.zone],
          securityGroupIds: [
            security.groups[machine.role],
            ...(args.extraSecurityGroupIds?.[roleKeys[machine.role]] ?? []),
          ],
          profile: profiles[machine.role],
          refusesPublicAddress: args.network?.vpcId !== undefined,
          authorizedKeys,
          member: { role: machine.role, rollout },
          ssh,
          // The address of the HAProxy machine is the cluster's endpoint, so it must survive a replacement.
          lastingAddress: machine.role === "load-balancer" ? { protect } : undefined,
          etcdVolume: machine.etcd ? (args.etcdVolume ?? {}) : undefined,
          // The EBS CSI controller runs as a pod and gets its credentials from the instance metadata service.
          metadataForPods: machine.role === "control-plane" && args.cloudProvider,
          tags: tagsFor(machine.name),
        },
        afterNetwork,
      );
      return { ...machine, instance };
    });
    const guards = created.flatMap(({ instance }) => instance.guard ?? []);
    getSchedule().add(this, guards, [...listOptionReferences(opts), ...listReferences(args)]);
    const named = created.map(({ name, instance: { isOutdated, isAssumed, drifted } }) => ({
      name,
      isOutdated,
      isAssumed,
      drifted,
    }));
    void warnOfOutdated(named);
    void warnOfDrift(`AwsMachines "${name}"`, named);
    let attached: AwsBalancer["attached"] = {};
    if (networkLoadBalancer) {
      const subnets =
        networkLoadBalancer.scheme === AwsScheme.InternetFacing ? network.publicSubnets : network.privateSubnets;
      const targets = created.filter(({ role }) => role === "control-plane");
      const balancer = new AwsBalancer(
        `${name}-api`,
        {
          ...networkLoadBalancer,
          cluster,
          vpcId,
          subnetIds: zones.map((zone) => subnets[zone]),
          securityGroupId: security.groups["network-load-balancer"],
          targets: Object.fromEntries(targets.map((machine) => [machine.name, machine.instance.instanceId])),
          protect,
          tags,
        },
        afterNetwork,
      );
      this.endpoint = balancer.endpoint;
      this.targetGroupArn = balancer.targetGroupArn;
      attached = balancer.attached;
    }
    this.machines = created.map((machine) => ({
      ...machineArgs(machine, ssh),
      // The address of a control-plane node resolves only after the node is registered with the load balancer.
      address: pulumi.all([machine.instance.privateIp, attached[machine.name]]).apply(([address]) => address),
      dnsNames: args.cloudProvider ? [machine.instance.privateDns] : undefined,
      aws: placementOf(args, machine),
    }));
    this.machines.forEach(aliasIncarnation);
    guard.recordAfter(this.machines);
    this.registerOutputs();
  }
}

function machineArgs(
  { name, zone, labels, instance }: Placed & { instance: AwsInstance },
  ssh: Omit<SshArgs, "hostKey">,
): Omit<MachineArgs, "address"> {
  return {
    name,
    labels,
    instanceId: instance.instanceId,
    disposable: true,
    zone,
    region: zone.slice(0, -1),
    providerId: pulumi.interpolate`aws:///${zone}/${instance.instanceId}`,
    ssh: { ...ssh, user: instance.user, hostKey: instance.hostKey },
  };
}

/** An IAM role name has at most 64 characters, and Pulumi's random suffix takes 8 of them. */
function lengthProblems(name: string): Problem[] {
  const maxLength = 56 - "-profiles-control-plane".length;
  if (name.length <= maxLength) return [];
  return [
    {
      path: "name",
      message: `"${name}" is too long for the IAM role names built from it; allowed: at most ${maxLength} characters`,
    },
  ];
}
