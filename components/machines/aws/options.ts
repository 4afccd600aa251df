import type * as pulumi from "@pulumi/pulumi";
import type { MachineArgs, SshProxyArgs } from "../../machine-spec/machine";
import {
  type AwsBalancerOptions,
  type AwsBastionOptions,
  type AwsNetworkOptions,
  type AwsPodNetwork,
  AwsProtocol,
} from "./network-options";

/** The operating system images. Each is the official AMI of its distribution. */
export const AwsImage = {
  Ubuntu2404: "ubuntu-24.04",
  Ubuntu2204: "ubuntu-22.04",
  Debian13: "debian-13",
  Debian12: "debian-12",
} as const;
export type AwsImage = (typeof AwsImage)[keyof typeof AwsImage];

/** An EC2 instance to create. */
export interface AwsMachine {
  /** The machine's name, which is also its hostname and node name. */
  name: string;
  /**
   * The availability zone, which must be one of `zones`. Changing it replaces the instance.
   * @default One of the first three zones, chosen by the number at the end of the name: `cp-1` is in the first zone,
   * `cp-2` in the second, and `cp-4` in the first again
   */
  zone?: string;
  /**
   * The EC2 instance type. Changing it drains and restarts the machine, or replaces it if the CPU architecture changes.
   * @default The type for the machine's role in `instanceTypes`
   */
  instanceType?: string;
  /**
   * The size of the root volume in GiB.
   * @default The `rootVolumeSize` of all machines
   */
  rootVolumeSize?: number;
  /**
   * The pinned AMI.
   * @default The `amiId` of all machines
   */
  amiId?: string;
  /**
   * Change this string to let `kubeadm-ha replace` replace the instance.
   * @default The `revision` of all machines
   */
  revision?: string;
  /**
   * Labels for the machine's Node.
   * @default No additional labels
   */
  labels?: { [key: string]: string };
}

/** The EC2 instance type for each role. Graviton types get the arm64 image. */
export interface AwsInstanceTypes {
  /** @default "m6i.large" */
  controlPlane?: string;
  /** @default "m6i.large" */
  etcd?: string;
  /** @default "m6i.large" */
  worker?: string;
  /** @default "t3.small" */
  loadBalancer?: string;
  /** @default "t3.micro" */
  bastion?: string;
}

/**
 * The settings of a gp3 EBS volume. See
 * https://docs.aws.amazon.com/ebs/latest/userguide/general-purpose.html#gp3-ebs-volume-type
 */
export interface AwsEtcdVolumeOptions {
  /**
   * The size in GiB, from 8 to 16384.
   * @default 20
   */
  size?: number;
  /**
   * The provisioned IOPS, from 3000 to 80000.
   * @default 3000
   */
  iops?: number;
  /**
   * The throughput in MiB/s, from 125 to 2000.
   * @default 125
   */
  throughput?: number;
}

/** The IDs of security groups, by role. */
export interface AwsSecurityGroupIds {
  /**
   * For the control-plane nodes.
   * @default No additional groups
   */
  controlPlane?: pulumi.Input<string>[];
  /**
   * For the machines of an external etcd.
   * @default No additional groups
   */
  etcd?: pulumi.Input<string>[];
  /**
   * For the workers.
   * @default No additional groups
   */
  worker?: pulumi.Input<string>[];
  /**
   * For the HAProxy machine.
   * @default No additional groups
   */
  loadBalancer?: pulumi.Input<string>[];
}

/** The ARNs of managed IAM policies, by role. */
export interface AwsPolicyArns {
  /**
   * For the control-plane nodes.
   * @default No additional policies
   */
  controlPlane?: string[];
  /**
   * For the machines of an external etcd.
   * @default No additional policies
   */
  etcd?: string[];
  /**
   * For the workers.
   * @default No additional policies
   */
  worker?: string[];
  /**
   * For the HAProxy machine.
   * @default No additional policies
   */
  loadBalancer?: string[];
}

/** The arguments of AwsMachines. */
export interface AwsMachinesArgs {
  /**
   * The cluster's name. It is used in the `kubernetes.io/cluster/<name>` tag and in the names of the load balancer, the
   * target group and the security groups.
   */
  cluster: string;
  /**
   * The availability zones: 3 to 8, all in one region, so that etcd keeps quorum if a zone fails. Add new zones only at
   * the end of the list, because subnets and machines are assigned by position. Machines without a `zone` use the first
   * three.
   */
  zones: string[];
  /**
   * The VPC and its subnets.
   * @default A new VPC is created
   */
  network?: AwsNetworkOptions;
  /**
   * The operating system. A new machine gets the newest official AMI. After a change, `kubeadm-ha replace` replaces
   * the existing machines, other than the bastion.
   * @default AwsImage.Ubuntu2404
   */
  image?: AwsImage;
  /**
   * A pinned or custom AMI for new machines, other than the bastion. It needs cloud-init, and the default user of
   * `image`. `kubeadm-ha replace` replaces the machines that have a different AMI.
   * @default The newest official AMI of `image`
   */
  amiId?: string;
  /**
   * Any string. `kubeadm-ha replace` replaces the machines that were created with a different revision, for example to
   * apply the newest AMI or a changed `cloudInit`.
   * @default ""
   */
  revision?: string;
  /**
   * Additional cloud-config for new machines, other than the bastion, as YAML. Its lists, such as `runcmd`, are merged
   * with those of kubeadm-ha. Existing machines are not changed.
   * @default No additional configuration
   */
  cloudInit?: string;
  /**
   * Additional public SSH keys for new machines. On the bastion, they can only forward connections. Existing machines
   * are not changed.
   * @default Only the generated key is authorized
   */
  authorizedKeys?: string[];
  /**
   * Additional security groups for the machines of each role.
   * @default No additional groups
   */
  extraSecurityGroupIds?: AwsSecurityGroupIds;
  /**
   * Managed IAM policies for the machines of each role.
   * @default No additional policies
   */
  managedPolicyArns?: AwsPolicyArns;
  /**
   * The maximum number of workers that are resized or replaced at the same time.
   * @default The cluster's `upgrade.maxUnavailable`, or 10% of the workers, rounded down, and at least 1
   */
  maxUnavailable?: number;
  /**
   * The EC2 instance type for each role.
   * @default Each role uses its default type
   */
  instanceTypes?: AwsInstanceTypes;
  /**
   * The size of each machine's root volume in GiB, from 20 to 16384.
   * @default 40
   */
  rootVolumeSize?: number;
  /**
   * The dedicated EBS volume of each etcd member.
   * @default 20 GiB, 3000 IOPS and 125 MiB/s
   */
  etcdVolume?: AwsEtcdVolumeOptions;
  /** The control-plane nodes. There must be 3, 5 or 7. */
  controlPlanes: AwsMachine[];
  /**
   * The machines of an external etcd cluster.
   * @default Each control-plane node runs an etcd member (stacked etcd)
   */
  etcd?: AwsMachine[];
  /**
   * The worker nodes of all pools.
   * @default No workers
   */
  workers?: AwsMachine[];
  /**
   * One machine that runs HAProxy, as an alternative to `networkLoadBalancer`. Its private IP is the cluster's
   * endpoint, and stays the same if the machine is replaced in the same zone.
   * @default No load balancer machine is created
   */
  loadBalancers?: AwsMachine[];
  /**
   * Creates a Network Load Balancer in front of the API servers.
   * @default No Network Load Balancer is created
   */
  networkLoadBalancer?: AwsBalancerOptions;
  /**
   * Creates an SSH bastion, through which Pulumi reaches the machines.
   * @default No bastion is created
   */
  bastion?: AwsBastionOptions;
  /**
   * An existing SSH bastion, as an alternative to `bastion`.
   * @default No existing bastion is used
   */
  proxy?: SshProxyArgs;
  /**
   * The IPv4 CIDRs that may connect to the machines' SSH port. It is required without `bastion`. List the address of
   * your existing bastion, or of the host inside the VPC that runs Pulumi.
   * @default Only the bastion that `bastion` creates may connect
   */
  sshCidrs?: string[];
  /**
   * The IPv4 CIDRs that may reach the Kubernetes API through the load balancer, in addition to the cluster's nodes and
   * its bastion.
   * @default No additional clients
   */
  apiCidrs?: string[];
  /**
   * The ports that the pod network uses between nodes. The security groups open them.
   * @default UDP 8472, for flannel's VXLAN
   */
  podNetwork?: AwsPodNetwork[];
  /**
   * Grants control-plane nodes the IAM permissions of the AWS cloud controller manager and the EBS CSI driver, and lets
   * pods on those nodes reach the instance metadata service.
   * @default false
   */
  cloudProvider?: boolean;
  /**
   * The S3 location for backups, as `bucket` or `bucket/path`. Machines that run etcd get IAM permissions for it.
   * @default No S3 permissions are granted
   */
  backupsTo?: string;
  /**
   * Whether the machines may only upload to `backupsTo`. Also set `backup.copyTo.writeOnly` in the cluster.
   * @default false
   */
  backupsWriteOnly?: boolean;
  /**
   * Protects the resource that provides the cluster's endpoint from deletion and replacement. That resource is the
   * Network Load Balancer, or the network interface of the HAProxy machine. The resource option `protect: true`
   * overrides `false`, and protects all other resources too.
   * @default true
   */
  protect?: boolean;
  /**
   * Machines that are permanently lost, each as `name address`. This allows one update to replace or remove more
   * machines than the quorum check normally permits. Pass the same list to the cluster.
   * @default No machines are listed
   */
  giveUp?: string[];
  /**
   * The cluster's `generation`. An update that changes it may replace all machines.
   * @default "1"
   */
  generation?: string;
  /**
   * Tags for the AWS resources that are created. At most 40 are allowed.
   * @default No additional tags
   */
  tags?: { [key: string]: string };
}

/** The outputs of AwsMachines. */
export interface MadeMachines {
  /** The machines of all roles, in no particular order. */
  machines: MachineArgs[];
  /** The endpoint of the Network Load Balancer as `host:port`, if there is one. */
  endpoint?: pulumi.Output<string>;
  /** The SSH destination of the bastion as `user@host`, if AwsMachines created one. */
  bastion?: pulumi.Output<string>;
}

/** The role of a machine. Each role has its own security group and instance profile. */
export type AwsRole = "control-plane" | "etcd" | "worker" | "load-balancer";

/** The default values of the AwsMachines arguments. */
export const awsDefaults = {
  cidr: "10.0.0.0/16",
  image: AwsImage.Ubuntu2404,
  instanceTypes: {
    controlPlane: "m6i.large",
    etcd: "m6i.large",
    worker: "m6i.large",
    loadBalancer: "t3.small",
    bastion: "t3.micro",
  },
  rootVolumeSize: 40,
  etcdVolume: { size: 20, iops: 3000, throughput: 125 },
  podNetwork: [{ protocol: AwsProtocol.Udp, port: 8472 }],
};
