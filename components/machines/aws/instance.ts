import { readFileSync } from "node:fs";
import { join } from "node:path";
import * as ebs from "@pulumi/aws/ebs";
import * as ec2 from "@pulumi/aws/ec2";
import * as pulumi from "@pulumi/pulumi";
import { architectureOf } from "../../machine-spec/architecture";
import type { MachineArgs, SshArgs } from "../../machine-spec/machine";
import { childOptions } from "../../remote/run-on";
import { withOldType } from "../../util/aliases";
import { knownValue, urnOf } from "../../util/sdk-internals";
import type { ChangePolicy } from "../vm/changes";
import { VmGuard } from "../vm/guard";
import { createFirstKey, VmIdentity } from "../vm/identity";
import { findAmi } from "./ami";
import { imageSource } from "./images";
import { harmlessInstanceInputs } from "./instance-inputs";
import { type AwsEtcdVolumeOptions, type AwsImage, type AwsRole, awsDefaults } from "./options";
import type { InstanceRollout } from "./rollout";
import type { StoredInstance } from "./stored";
import { userData } from "./user-data";

type Text = pulumi.Input<string>;

export interface AwsInstanceArgs {
  /** The machine's name in the cluster, which becomes its hostname. */
  machine: string;
  zone: string;
  instanceType: string;
  image: AwsImage;
  amiId?: string;
  revision?: string;
  cloudInit?: string;
  /** In GiB. */
  rootVolumeSize: number;
  /** Must be in `zone`. */
  subnetId: pulumi.Input<string>;
  securityGroupIds: pulumi.Input<string>[];
  /** The name of the IAM instance profile. */
  profile?: pulumi.Input<string>;
  /** Lines of authorized_keys. */
  authorizedKeys: pulumi.Input<string>[];
  /** Set only on machines that run etcd. */
  etcdVolume?: AwsEtcdVolumeOptions;
  /**
   * Keeps the private IP when the instance is replaced, by giving it a separate network interface. `protect` protects
   * that interface from deletion and replacement.
   */
  lastingAddress?: { protect: boolean };
  /**
   * Disables the public IP that an existing subnet might assign. Subnets that AwsNetwork creates assign no public IPs.
   * Do not set this on an instance that gets an Elastic IP later, because Pulumi would then replace the instance.
   */
  refusesPublicAddress?: boolean;
  /**
   * Lets all pods reach the instance metadata service, which exposes the instance's credentials and user data. Pods
   * with `hostNetwork` can always reach it.
   */
  metadataForPods?: boolean;
  /** Not set for the bastion, which needs no drain, and has no pods that could read its user data. */
  member?: { role: AwsRole; rollout: InstanceRollout };
  /** Boots a replacement before the old instance leaves the cluster. */
  createBeforeDelete?: boolean;
  /** The login for the steps on the instance. */
  ssh?: Omit<SshArgs, "user" | "hostKey">;
  /** Must include `Name`. */
  tags: { [key: string]: string };
}

/** An EC2 instance with a pre-generated SSH host key and, if it runs etcd, a dedicated EBS volume. */
export class AwsInstance extends pulumi.ComponentResource {
  readonly instanceId: pulumi.Output<string>;
  /** The address in the VPC. It resolves only after the etcd volume is attached, and after a resize has finished. */
  readonly privateIp: pulumi.Output<string>;
  /**
   * The private DNS name, which the AWS cloud controller manager adds to the Node's addresses. It is empty if the VPC
   * assigns no DNS names.
   */
  readonly privateDns: pulumi.Output<string>;
  /** The public SSH host key. */
  readonly hostKey: pulumi.Output<string>;
  /** The SSH user. */
  readonly user: pulumi.Output<string>;
  readonly isOutdated: Promise<boolean>;
  readonly isAssumed: Promise<boolean>;
  readonly drifted: Promise<string[]>;
  /** Not set for the bastion. */
  readonly guard?: VmGuard;

  constructor(name: string, args: AwsInstanceArgs, opts?: pulumi.ComponentResourceOptions) {
    const { machine, zone, instanceType, image, etcdVolume, tags, member } = args;
    super(
      "kubeadm-ha:index:AwsInstance",
      name,
      { machine, zone, instanceType, image, etcdVolume },
      withOldType(opts, "kubeadm-ha:machines:AwsInstance"),
    );
    const parent = { parent: this };
    const source = imageSource(image, architectureOf(instanceType));
    // Wait for the parent, so that a failed lookup cannot hide the reason why the parent was refused.
    const ami = findAmi(args, urnOf(opts?.parent ?? this), parent);
    const key = createFirstKey(name, this, () =>
      member && identity ? [identity.record, identity.finalKey, member.rollout.guard.record] : [],
    );
    const identity: VmIdentity | undefined = member && new VmIdentity(name, key, this);
    const volume = etcdVolume && this.volume(name, etcdVolume, args);
    const network = this.network(name, args, opts);
    const boot = pulumi.all([
      key.privateKeyOpenssh,
      key.publicKeyOpenssh,
      pulumi.all(args.authorizedKeys),
      volume?.id ?? "",
    ]);
    const firstKey = key.publicKeyOpenssh.apply((line) => line.trim());
    const reach = (address: Text, hostKey: Text, user: Text = source.user): MachineArgs => ({
      name: machine,
      address,
      ssh: { ...args.ssh, user, hostKey },
    });
    const reachStored = ({ privateIp, tags }: StoredInstance): MachineArgs => {
      const withKey = (hostKey: Text): MachineArgs => reach(privateIp, hostKey, tags?.[loginTag]);
      return withKey(identity?.readPreviousKey(withKey) ?? firstKey);
    };
    const child = { ...childOptions(this, opts), parent: this };
    const guard =
      member &&
      identity &&
      new VmGuard(
        name,
        {
          ...{ machine, policy: instancePolicy, identity },
          checked: member.rollout.passed,
          survey: () => member.rollout.survey(machine, member.role, reachStored),
        },
        child,
      );
    const postponed = Promise.resolve(member?.rollout.findPostponed(machine));
    const instance = new ec2.Instance(
      name,
      {
        ami: ami.apply(async (id) => (await postponed)?.ami ?? id),
        instanceType: postponed.then((kept) => kept?.instanceType ?? instanceType),
        iamInstanceProfile: args.profile,
        ...(network
          ? { primaryNetworkInterface: { networkInterfaceId: network.id } }
          : {
              subnetId: args.subnetId,
              vpcSecurityGroupIds: args.securityGroupIds,
              associatePublicIpAddress: args.refusesPublicAddress ? false : undefined,
            }),
        // Allow only IMDSv2. With a hop limit of 1, responses do not reach pods on the pod network.
        metadataOptions: {
          httpEndpoint: "enabled",
          httpTokens: "required",
          httpPutResponseHopLimit: args.metadataForPods ? 2 : 1,
        },
        rootBlockDevice: {
          volumeType: "gp3",
          volumeSize: args.rootVolumeSize,
          encrypted: true,
          deleteOnTermination: true,
          tags: { ...tags, Name: `${tags.Name}-root` },
        },
        userData: pulumi.secret(
          boot.apply(([privateKey, publicKey, authorizedKeys, volumeId]) =>
            userData({
              hostname: machine,
              hostKey: { private: privateKey, public: publicKey },
              authorizedKeys,
              cloudInit: args.cloudInit,
              etcdVolume: volumeId === "" ? undefined : { id: volumeId, ...volumeFiles },
            }),
          ),
        ),
        // Store the SSH user in a tag. An instance keeps its original image and user even if `image` changes later.
        tags: { ...tags, [loginTag]: source.user },
      },
      {
        ...(guard?.protect(child) ?? child),
        // A new image or new user data must not replace an existing instance. Some CNIs turn off sourceDestCheck.
        ignoreChanges: ["ami", "userData", `tags["${loginTag}"]`, "sourceDestCheck"],
        deleteBeforeReplace: !args.createBeforeDelete,
        additionalSecretOutputs: ["userData"],
      },
    );
    const attached =
      volume &&
      new ec2.VolumeAttachment(
        `${name}-etcd`,
        // A mounted volume cannot be detached, but terminating the instance detaches it. `skipDestroy` is needed
        // because `deletedWith` does not apply to a replacement: https://github.com/pulumi/pulumi/issues/19924
        { instanceId: instance.id, volumeId: volume.id, deviceName: etcdDevice, skipDestroy: true },
        { ...parent, deletedWith: instance, deleteBeforeReplace: true },
      );
    this.instanceId = instance.id;
    const address = pulumi
      .all([network?.privateIp ?? instance.privateIp, instance.id, attached?.id])
      .apply(([address]) => address);
    this.privateDns = instance.privateDns;
    // Instances created by kubeadm-ha 0.1 have no tag with the SSH user, so use the image's default user.
    this.user = instance.tags.apply((recorded) => recorded?.[loginTag] ?? source.user);
    guard?.watch(instance);
    const tracked =
      guard &&
      identity?.track({
        resource: instance,
        resources: [instance],
        revision: args.revision ?? "",
        image,
        cloudInit: args.cloudInit,
        hasEtcdVolume: volume !== undefined,
        isOutdated: instance.ami.apply((id) => (args.amiId ?? id) !== id),
        wasCreated: () => guard.wasCreated,
        looksOutdated: async () => (await knownValue(instance.ami)) !== (await knownValue(ami)),
        hashOutputs: (isNew) => guard.drift.advance(instance, isNew, guard.frozen),
        reach: (hostKey) => reach(address, hostKey, this.user),
      });
    this.hostKey = tracked?.hostKey ?? firstKey;
    this.isOutdated = tracked?.isOutdated ?? Promise.resolve(false);
    this.isAssumed = tracked?.isAssumed ?? Promise.resolve(false);
    this.drifted = guard?.listDrift() ?? Promise.resolve([]);
    this.privateIp = guard?.finish(reach(address, this.hostKey, this.user), instance.id) ?? address;
    this.guard = guard;
    this.registerOutputs();
  }

  /** Creates a separate network interface if the private IP must outlive the instance. */
  private network(name: string, args: AwsInstanceArgs, opts?: pulumi.ComponentResourceOptions) {
    if (!args.lastingAddress) return undefined;
    const { subnetId, securityGroupIds, tags } = args;
    return new ec2.NetworkInterface(
      name,
      { subnetId, securityGroups: securityGroupIds, tags },
      { parent: this, dependsOn: opts?.dependsOn, protect: args.lastingAddress.protect },
    );
  }

  /**
   * Creates the etcd volume. Size, IOPS and throughput change in place. A replacement instance gets its own directory
   * on the volume, next to the data of the old instance.
   */
  private volume(name: string, volume: AwsEtcdVolumeOptions, { zone, tags }: AwsInstanceArgs): ebs.Volume {
    return new ebs.Volume(
      `${name}-etcd`,
      {
        availabilityZone: zone,
        type: "gp3",
        ...awsDefaults.etcdVolume,
        ...volume,
        encrypted: true,
        tags: { ...tags, Name: `${tags.Name}-etcd` },
      },
      { parent: this },
    );
  }
}

const instancePolicy: ChangePolicy = {
  updateOn: harmlessInstanceInputs,
  restartOn: ["instanceType"],
  watched: ["instanceType", "userData", "sourceDestCheck"],
};

/** The tag that records the image's SSH user. */
const loginTag = "kubeadm-ha/login";

/** The device name of the etcd volume. The root volume is /dev/sda1 or /dev/xvda. */
const etcdDevice = "/dev/sdf";

const volumeFiles = {
  script: readFileSync(join(__dirname, "etcd-volume.sh"), "utf8"),
  unit: readFileSync(join(__dirname, "etcd-volume@.service"), "utf8"),
};
