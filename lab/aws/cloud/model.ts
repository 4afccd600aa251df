/** The resources in moto that the lab gives an effect, as api.py reports them. */
export interface Cloud {
  instances: Instance[];
  volumes: string[];
  rules: Rule[];
  balancers: Balancer[];
}

export interface Instance {
  id: string;
  name: string;
  running: boolean;
  /** The name of the AMI. */
  image: string;
  userData: string;
  address: string;
  elasticAddress: string | null;
  /** The public address of the NAT gateway that the instance's subnet has a route to. */
  natAddress: string | null;
  groups: string[];
  /** The sizes of the attached volumes in GiB, by ID. */
  volumes: Record<string, number>;
}

export interface Rule {
  group: string;
  egress: boolean;
  protocol: string;
  ports: string;
  /** A CIDR, or the ID of a security group. */
  peer: string;
}

export interface Balancer {
  dnsName: string;
  groups: string[];
  /** One for each zone. Clients connect to `front`, which is a public address if it differs from `address`. */
  nodes: { address: string; front: string }[];
  listeners: Listener[];
}

/** A listener and its target group. */
export interface Listener {
  port: number;
  /** The ports, by instance ID. */
  targets: Record<string, number>;
  attributes: Record<string, string | undefined>;
  check: Record<"protocol" | "port" | "path" | "codes", string> &
    Record<"interval" | "timeout" | "healthy" | "unhealthy", number>;
}
