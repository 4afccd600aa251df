import * as pulumi from "@pulumi/pulumi";

/** The one SSH server (a bastion) by which machines are reached. It only forwards: nothing runs there. */
export interface SshProxyArgs {
  /** Where SSH connects to. */
  host: pulumi.Input<string>;
  /**
   * The login name.
   * @default "root"
   */
  user?: pulumi.Input<string>;
  /**
   * The TCP port of its sshd.
   * @default 22
   */
  port?: pulumi.Input<number>;
  /** The private key that it accepts, in PEM or OpenSSH form. Always handled as a secret. */
  privateKey: pulumi.Input<string>;
  /**
   * What that key is encrypted with. Always handled as a secret.
   * @default none: it is not encrypted
   */
  privateKeyPassphrase?: pulumi.Input<string>;
  /** Its public host key, one line. It is checked at every connection. */
  hostKey: pulumi.Input<string>;
}

/** How to reach a machine by SSH. */
export interface SshArgs {
  /**
   * The login name. Anyone but root needs sudo without a password.
   * @default "root"
   */
  user?: pulumi.Input<string>;
  /**
   * The TCP port of sshd.
   * @default 22
   */
  port?: pulumi.Input<number>;
  /** The private key in PEM or OpenSSH form. Always handled as a secret. */
  privateKey: pulumi.Input<string>;
  /**
   * What that key is encrypted with. Always handled as a secret.
   * @default none: it is not encrypted
   */
  privateKeyPassphrase?: pulumi.Input<string>;
  /**
   * The machine's public host key, one line as in `/etc/ssh/ssh_host_ed25519_key.pub`. It is checked at every
   * connection. ECDSA works too. RSA works only if sshd enables `ssh-rsa` (SHA-1), which OpenSSH 8.8 and later do not.
   */
  hostKey: pulumi.Input<string>;
  /**
   * The bastion that the connection goes by.
   * @default none: the machine is reached directly
   */
  proxy?: SshProxyArgs;
  /**
   * How many attempts to connect may fail, 5 seconds apart at most. A machine that is still booting needs some.
   * @default 10: about 11 seconds where the machine refuses, almost 3 minutes where nothing answers
   */
  dialErrorLimit?: number;
}

/** Where and how AwsMachines runs a machine. A cluster checks its options and its changes against this. */
export interface AwsPlacement {
  /** The EC2 instance type. */
  instanceType: string;
  /** The CPU architecture: `x86_64` or `arm64`. */
  architecture: string;
  /** The availability zone. */
  zone: string;
  /** The ID of an existing subnet, or the CIDR of a new one. */
  subnet: string;
  /** The CIDR of the VPC. */
  vpcCidr: string;
  /** Whether a Network Load Balancer is in front of the control-plane nodes. */
  networkLoadBalancer: boolean;
}

/**
 * One machine, whoever made it. Data only: this is where every source of machines (lab, static, a cloud) ends,
 * and all that the other rooms know of a machine.
 */
export interface MachineArgs {
  /**
   * The machine's name: node name, etcd member name and part of every resource name. A DNS name in lowercase, of one
   * label or of several, 63 characters at most; unique in the cluster, and with the cluster's name and a hyphen before
   * it, in the program.
   */
  name: string;
  /** Where SSH connects to. */
  address: pulumi.Input<string>;
  /**
   * Where the other machines of the cluster reach it: node address, API server and etcd. Set it if `address` is a DNS
   * name, or a public address that a cloud translates: a node needs an IP address of one of its own interfaces.
   * @default address
   */
  privateAddress?: pulumi.Input<string>;
  /**
   * Where the others reach it by the other family of addresses: an IPv6 address beside one of IPv4, or the other way
   * round. Every Node of a cluster with ranges of both has one; that of a load balancer is for clients.
   * @default none
   */
  secondAddress?: pulumi.Input<string>;
  /**
   * Tells this machine from another one of its name (an instance id, say). A new value means new disks: every step on
   * it runs again.
   * @default address
   */
  instanceId?: pulumi.Input<string>;
  /**
   * Deprecated: the name of `instanceId` in version 0.1. If both are set, `incarnation` is used.
   * @default instanceId
   * @deprecated Use `instanceId` with the same value. The rename changes nothing on the machine.
   */
  incarnation?: pulumi.Input<string>;
  /**
   * Labels of its Node, apart from zone and region. A kubelet may not set those below `kubernetes.io` and `k8s.io`, but
   * for a few: https://kubernetes.io/docs/reference/access-authn-authz/admission-controllers/#noderestriction
   * @default none
   */
  labels?: { [key: string]: string };
  /**
   * The zone it is in, for the label `topology.kubernetes.io/zone`.
   * @default none
   */
  zone?: pulumi.Input<string>;
  /**
   * The region it is in, for the label `topology.kubernetes.io/region`.
   * @default none
   */
  region?: pulumi.Input<string>;
  /**
   * What a cloud controller manager knows it by, e.g. `aws:///eu-central-1a/i-0123456789abcdef0`.
   * @default none
   */
  providerId?: pulumi.Input<string>;
  /**
   * DNS names of the machine apart from its name, which a cloud controller manager tells its Node: the kubelet asks for
   * a serving certificate with them, and gets none for a name that is not listed here.
   * @default none
   */
  dnsNames?: pulumi.Input<string>[];
  /**
   * Whether the machine itself is deleted when it leaves the cluster, as one is that a cloud makes. Otherwise it is
   * reset then, so that it can be used again.
   * @default false
   */
  disposable?: boolean;
  /**
   * Set by AwsMachines.
   * @default none
   */
  aws?: AwsPlacement;
  /** How to reach it by SSH. */
  ssh: SshArgs;
}

/** A control plane as load balancers know it, whoever made it. A machine of {@link MachineArgs} is one, too. */
export interface ApiServerArgs {
  /** Its name in the load balancers' configuration and journal: a DNS name in lowercase, 63 characters at most. */
  name: string;
  /** Where its API server is reached, at port 6443. */
  address: pulumi.Input<string>;
  /**
   * Where load balancers reach it, if that is another address.
   * @default address
   */
  privateAddress?: pulumi.Input<string>;
}

/** The address at which the cluster's other machines reach this one. */
export function clusterAddress(machine: ApiServerArgs): pulumi.Input<string> {
  return machine.privateAddress ?? machine.address;
}

/** Machines by name, with the address at which the cluster reaches each. */
export function clusterAddresses(machines: ApiServerArgs[]): pulumi.Output<{ name: string; address: string }[]> {
  return pulumi.all(
    machines.map((machine) =>
      pulumi.output(clusterAddress(machine)).apply((address) => ({ name: machine.name, address })),
    ),
  );
}

/** The same as scripts read it: a line `NAME ADDRESS` for each. */
export function addressLines(machines: MachineArgs[]): pulumi.Output<string> {
  return clusterAddresses(machines).apply((list) => list.map(({ name, address }) => `${name} ${address}\n`).join(""));
}

/** The properties whose change makes EC2 stop or replace the instance. Empty for any other machine. */
export function kindOf({ aws }: Pick<MachineArgs, "aws">): string {
  return aws === undefined ? "" : `${aws.instanceType} in ${aws.zone}, ${aws.subnet}`;
}

/** What tells this machine from another one of its name. */
export function instanceOf({ incarnation, instanceId, address }: MachineArgs): pulumi.Input<string> {
  // `incarnation` comes first because programs for 0.1 set it on a copy of a machine that has an `instanceId`.
  return incarnation ?? instanceId ?? address;
}

/**
 * Lets programs for 0.1 read and write the `instanceId` of a machine that this package returns as `incarnation`. The
 * alias is not enumerable: in a copy such as `{ ...machine, instanceId }` it would override the new ID.
 */
export function aliasIncarnation(machine: MachineArgs): MachineArgs {
  return Object.defineProperty(machine, "incarnation", {
    get: (): MachineArgs["instanceId"] => machine.instanceId,
    set: (value: MachineArgs["instanceId"]): void => {
      machine.instanceId = value;
    },
  });
}
