import * as lb from "@pulumi/aws/lb";
import * as route53 from "@pulumi/aws/route53";
import * as pulumi from "@pulumi/pulumi";
import { withOldType } from "../../util/aliases";
import { apiPort } from "../../util/ports";
import { balancerName } from "./names";
import { type AwsBalancerOptions, AwsScheme } from "./network-options";

export interface AwsBalancerArgs extends AwsBalancerOptions {
  cluster: string;
  vpcId: pulumi.Input<string>;
  /** One subnet per availability zone. */
  subnetIds: pulumi.Input<string>[];
  securityGroupId: pulumi.Input<string>;
  /** The instance IDs of the control-plane nodes, by machine name. */
  targets: { [machine: string]: pulumi.Input<string> };
  /** Protects the load balancer from deletion and replacement, because its DNS name is the cluster's endpoint. */
  protect: boolean;
  tags: { [key: string]: string };
}

/** A Network Load Balancer that forwards TCP to the API servers whose `/readyz` returns 200. */
export class AwsBalancer extends pulumi.ComponentResource {
  /** The endpoint as `host:port`. */
  readonly endpoint: pulumi.Output<string>;
  readonly targetGroupArn: pulumi.Output<string>;
  /** An Output per machine name that resolves when the machine is registered in the target group. */
  readonly attached: { [machine: string]: pulumi.Output<string> };

  constructor(name: string, args: AwsBalancerArgs, opts?: pulumi.ComponentResourceOptions) {
    const { cluster, scheme = AwsScheme.Internal, targets, tags, dnsName, hostedZoneId } = args;
    super(
      "kubeadm-ha:index:AwsBalancer",
      name,
      { scheme, dnsName, targets: Object.keys(targets) },
      withOldType(opts, "kubeadm-ha:machines:AwsBalancer"),
    );
    const parent = { parent: this };
    const physical = balancerName(cluster);
    const balancer = new lb.LoadBalancer(
      name,
      {
        name: physical,
        loadBalancerType: "network",
        internal: scheme === AwsScheme.Internal,
        subnets: args.subnetIds,
        securityGroups: [args.securityGroupId],
        enableCrossZoneLoadBalancing: true,
        tags: { ...tags, Name: physical },
      },
      { parent: this, dependsOn: opts?.dependsOn, protect: args.protect },
    );
    const group = new lb.TargetGroup(
      name,
      {
        name: physical,
        vpcId: args.vpcId,
        port: apiPort,
        protocol: "TCP",
        targetType: "instance",
        // With client IP preservation, a control-plane node could not reach itself through the load balancer.
        preserveClientIp: "false",
        deregistrationDelay: 30,
        connectionTermination: true,
        // During a graceful shutdown, an API server fails /readyz but finishes its open requests. These settings keep
        // its connections open while it does. Deregistration draining would start too late, because Pulumi deletes the
        // attachment only at the end of the update.
        targetHealthStates: [{ enableUnhealthyConnectionTermination: false, unhealthyDrainingInterval: 30 }],
        healthCheck: {
          protocol: "HTTPS",
          path: "/readyz",
          port: `${apiPort}`,
          matcher: "200",
          interval: 5,
          timeout: 4,
          healthyThreshold: 2,
          unhealthyThreshold: 2,
        },
        tags: { ...tags, Name: physical },
      },
      parent,
    );
    this.targetGroupArn = group.arn;
    const listener = new lb.Listener(
      name,
      {
        loadBalancerArn: balancer.arn,
        port: apiPort,
        protocol: "TCP",
        defaultActions: [{ type: "forward", targetGroupArn: group.arn }],
        tags,
      },
      parent,
    );
    this.attached = Object.fromEntries(
      Object.entries(targets).map(([machine, targetId]) => {
        const attachment = new lb.TargetGroupAttachment(
          `${name}-${machine}`,
          { targetGroupArn: group.arn, targetId, port: apiPort },
          { ...parent, deleteBeforeReplace: true },
        );
        return [machine, attachment.id];
      }),
    );
    const record =
      dnsName !== undefined && hostedZoneId !== undefined
        ? new route53.Record(
            name,
            {
              zoneId: hostedZoneId,
              name: dnsName,
              type: "A",
              aliases: [{ name: balancer.dnsName, zoneId: balancer.zoneId, evaluateTargetHealth: false }],
            },
            parent,
          )
        : undefined;
    this.endpoint = pulumi
      .all([dnsName ?? balancer.dnsName, listener.id, record?.id])
      .apply(([host]) => `${host}:${apiPort}`);
    this.registerOutputs();
  }
}
