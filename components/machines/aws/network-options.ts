/** How machines in private subnets reach the internet. */
export const AwsNat = {
  /** One NAT gateway in each zone. If a zone fails, the other zones keep their internet access. */
  PerZone: "per-zone",
  /**
   * One NAT gateway, in the first zone. It costs a third as much as three, but all zones lose internet access if that
   * zone fails.
   */
  Single: "single",
  /** No NAT gateway. Machines have no internet access, so software and images must be available inside the VPC. */
  None: "none",
} as const;
export type AwsNat = (typeof AwsNat)[keyof typeof AwsNat];

/** Whether a load balancer has private addresses (`internal`) or public addresses (`internet-facing`). */
export const AwsScheme = { Internal: "internal", InternetFacing: "internet-facing" } as const;
export type AwsScheme = (typeof AwsScheme)[keyof typeof AwsScheme];

/** The protocol of a pod network port. */
export const AwsProtocol = { Tcp: "tcp", Udp: "udp" } as const;
export type AwsProtocol = (typeof AwsProtocol)[keyof typeof AwsProtocol];

/** The network for the machines: a new VPC or an existing VPC. */
export interface AwsNetworkOptions {
  /**
   * The IPv4 CIDR of the VPC, with a prefix length from /16 to /24. It is required for an existing VPC.
   * @default "10.0.0.0/16"
   */
  cidr?: string;
  /**
   * How the private subnets of a new VPC reach the internet. Do not set it for an existing VPC.
   * @default AwsNat.PerZone
   */
  nat?: AwsNat;
  /**
   * The ID of an existing VPC.
   * @default A new VPC is created
   */
  vpcId?: string;
  /**
   * For an existing VPC, the ID of the subnet for machines in each zone. You must provide outbound access for these
   * subnets.
   * @default Subnets are created in the new VPC
   */
  privateSubnets?: { [zone: string]: string };
  /**
   * For an existing VPC, the ID of the public subnet in each zone. The bastion and an internet-facing load balancer use
   * these subnets.
   * @default Subnets are created in the new VPC
   */
  publicSubnets?: { [zone: string]: string };
}

/** A Network Load Balancer in front of the API servers. */
export interface AwsBalancerOptions {
  /**
   * Whether the load balancer has private addresses (`internal`) or public addresses (`internet-facing`).
   * @default AwsScheme.Internal
   */
  scheme?: AwsScheme;
  /**
   * A custom DNS name for the load balancer, created as a record in the hosted zone `hostedZoneId`. With it, the
   * cluster's endpoint stays the same if the load balancer is replaced.
   * @default The DNS name that AWS assigns to the load balancer
   */
  dnsName?: string;
  /**
   * The ID of the Route 53 hosted zone for `dnsName`. Set both fields or neither.
   * @default No DNS record is created
   */
  hostedZoneId?: string;
}

/** An SSH bastion. It is the only machine with a public address, and it only forwards connections. */
export interface AwsBastionOptions {
  /** The IPv4 CIDRs that may connect to the bastion's SSH port. */
  allowedCidrs: string[];
  /**
   * The bastion's availability zone.
   * @default The first entry of `zones`
   */
  zone?: string;
}

/** A port that the pod network uses between nodes. */
export interface AwsPodNetwork {
  /** The protocol: `tcp` or `udp`. */
  protocol: AwsProtocol;
  /** The port number, from 1 to 65535. */
  port: number;
}
