import * as pulumi from "@pulumi/pulumi";
import { architectureOf } from "./architecture";

/** An SSH bastion (jump host) in front of the machines. It only forwards connections; no commands run on it. */
export interface SshProxyArgs {
  /** The IP address or DNS name of the bastion. */
  host: pulumi.Input<string>;
  /**
   * The SSH user on the bastion.
   * @default "root"
   */
  user?: pulumi.Input<string>;
  /**
   * The SSH port of the bastion.
   * @default 22
   */
  port?: pulumi.Input<number>;
  /**
   * The private key for the bastion, in PEM or OpenSSH format. It is always treated as a secret.
   * @default The keys of the SSH agent at `SSH_AUTH_SOCK` are used
   */
  privateKey?: pulumi.Input<string>;
  /**
   * The passphrase of `privateKey`. It is always treated as a secret.
   * @default The key is not encrypted
   */
  privateKeyPassphrase?: pulumi.Input<string>;
  /** The bastion's public SSH host key, as one line. It is verified on every connection. */
  hostKey: pulumi.Input<string>;
}

/** The SSH connection settings of a machine. */
export interface SshArgs {
  /**
   * The SSH user. A user other than root needs passwordless sudo.
   * @default "root"
   */
  user?: pulumi.Input<string>;
  /**
   * The SSH port.
   * @default 22
   */
  port?: pulumi.Input<number>;
  /**
   * The private key, in PEM or OpenSSH format. It is always treated as a secret.
   * @default The keys of the SSH agent at `SSH_AUTH_SOCK` are used
   */
  privateKey?: pulumi.Input<string>;
  /**
   * The passphrase of `privateKey`. It is always treated as a secret.
   * @default The key is not encrypted
   */
  privateKeyPassphrase?: pulumi.Input<string>;
  /**
   * The machine's public SSH host key, as one line in the format of `/etc/ssh/ssh_host_ed25519_key.pub`. It is verified
   * on every connection. ECDSA keys also work. RSA keys work only if sshd enables `ssh-rsa` (SHA-1), which OpenSSH 8.8
   * and later disable by default.
   */
  hostKey: pulumi.Input<string>;
  /**
   * The bastion to connect through.
   * @default Pulumi connects to the machine directly
   */
  proxy?: SshProxyArgs;
  /**
   * The number of failed connection attempts before Pulumi gives up. Attempts are at most 5 seconds apart. Increase it
   * for machines that may still be booting.
   * @default 10, which takes about 11 seconds if the machine refuses connections and almost 3 minutes if it does not
   * respond
   */
  dialErrorLimit?: number;
}

/** Where and how AwsMachines runs a machine. The cluster uses this to validate its options and changes. */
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
 * A machine that is reachable over SSH. This is plain data and creates no resources. Write it yourself, or get it from
 * `staticMachines`, `VirtualMachines` or `AwsMachines`.
 */
export interface MachineArgs {
  /**
   * The machine's name. It is used as the node name, as the etcd member name and in Pulumi resource names. It must be a
   * lowercase DNS name of at most 63 characters, and may contain dots. The name must be unique in the cluster, and
   * `<cluster name>-<machine name>` must be unique in the program.
   */
  name: string;
  /** The IP address or DNS name that SSH connects to. */
  address: pulumi.Input<string>;
  /**
   * The address that other machines in the cluster use to reach this machine. It is the node IP and the address of the
   * API server and etcd. A node needs an IP address that is assigned to one of its own interfaces, so set this field if
   * `address` is a DNS name or a public address behind NAT.
   * @default address
   */
  privateAddress?: pulumi.Input<string>;
  /**
   * The machine's address in the other IP family: IPv6 if the primary address is IPv4, and IPv4 if it is IPv6. Every
   * node of a dual-stack cluster needs one. On a load balancer machine, it is an additional address for clients.
   * @default No second address
   */
  secondAddress?: pulumi.Input<string>;
  /**
   * An ID that distinguishes this machine from an earlier machine with the same name, such as a cloud instance ID. If
   * it changes, the machine is treated as new, with empty disks, and every step runs on it again.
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
   * Labels for the machine's Node. Use `zone` and `region` for the topology labels. With a few exceptions, a kubelet
   * may not set labels in the `kubernetes.io` and `k8s.io` namespaces:
   * https://kubernetes.io/docs/reference/access-authn-authz/admission-controllers/#noderestriction
   * @default No additional labels
   */
  labels?: { [key: string]: string };
  /**
   * The value of the Node's `topology.kubernetes.io/zone` label.
   * @default The label is not set
   */
  zone?: pulumi.Input<string>;
  /**
   * The value of the Node's `topology.kubernetes.io/region` label.
   * @default The label is not set
   */
  region?: pulumi.Input<string>;
  /**
   * The Node's `spec.providerID`, which identifies the machine to a cloud controller manager, for example
   * `aws:///eu-central-1a/i-0123456789abcdef0`. It cannot be changed after it is set.
   * @default No provider ID is set
   */
  providerId?: pulumi.Input<string>;
  /**
   * Additional DNS names that a cloud controller manager adds to the Node's addresses. The kubelet requests a serving
   * certificate for these names, and the request is not approved if it contains a name that is not listed here.
   * @default No additional names
   */
  dnsNames?: pulumi.Input<string>[];
  /**
   * Additional IP addresses that a cloud controller manager adds to the Node's addresses, such as a public or floating
   * address. The kubelet's request for a serving certificate is not approved if it contains an unlisted address.
   * @default No additional addresses
   */
  extraAddresses?: pulumi.Input<string>[];
  /**
   * Set to `true` if the machine is deleted when it leaves the cluster, as a cloud instance is. Otherwise the machine
   * is reset when it leaves, so that it can be reused.
   * @default false
   */
  disposable?: boolean;
  /**
   * The machine's placement on AWS. AwsMachines sets this field.
   * @default Not set
   */
  aws?: AwsPlacement;
  /** The SSH connection settings. */
  ssh: SshArgs;
}

/** A control-plane node as a load balancer backend. A {@link MachineArgs} value can also be used here. */
export interface ApiServerArgs {
  /**
   * The backend's name in the load balancer's configuration and logs. It must be a lowercase DNS name of at most 63
   * characters.
   */
  name: string;
  /** The address of the API server, which must listen on port 6443. */
  address: pulumi.Input<string>;
  /**
   * The address that the load balancers connect to, if it differs from `address`.
   * @default address
   */
  privateAddress?: pulumi.Input<string>;
}

/** The address at which the cluster's other machines reach this one. */
export function clusterAddress(machine: ApiServerArgs): pulumi.Input<string> {
  return machine.privateAddress ?? machine.address;
}

/** The name and the resolved {@link clusterAddress} of each machine. */
export function clusterAddresses(machines: ApiServerArgs[]): pulumi.Output<{ name: string; address: string }[]> {
  return pulumi.all(
    machines.map((machine) =>
      pulumi.output(clusterAddress(machine)).apply((address) => ({ name: machine.name, address })),
    ),
  );
}

/** {@link clusterAddresses} in the format that scripts read: one `NAME ADDRESS` line per machine. */
export function addressLines(machines: MachineArgs[]): pulumi.Output<string> {
  return clusterAddresses(machines).apply((list) => list.map(({ name, address }) => `${name} ${address}\n`).join(""));
}

/** Returns a string that changes when EC2 must stop or replace the instance. It is empty for a machine outside AWS. */
export function kindOf({ aws }: Pick<MachineArgs, "aws">): string {
  return aws === undefined ? "" : `${aws.instanceType} in ${aws.zone}, ${aws.subnet}`;
}

/** Whether two results of {@link kindOf} differ only in a way that keeps the instance. */
export function isSameKind(before = "", after = ""): boolean {
  const [a, b] = [before, after].map((kind) => kind.replace(/^\S+(?= in )/, architectureOf));
  return a === b;
}

/** The ID that distinguishes this machine from an earlier machine with the same name. */
export function instanceOf({ incarnation, instanceId, address }: MachineArgs): pulumi.Input<string> {
  // `incarnation` is the old name of `instanceId`. It has priority, because programs written for version 0.1 may set it
  // on a machine that already has an `instanceId`.
  return incarnation ?? instanceId ?? address;
}

/**
 * Adds `incarnation` as an alias of `instanceId`, for programs written for version 0.1. The alias is not enumerable,
 * because it would otherwise override the new ID in a copy such as `{ ...machine, instanceId }`.
 */
export function aliasIncarnation(machine: MachineArgs): MachineArgs {
  return Object.defineProperty(machine, "incarnation", {
    get: (): MachineArgs["instanceId"] => machine.instanceId,
    set: (value: MachineArgs["instanceId"]): void => {
      machine.instanceId = value;
    },
  });
}
