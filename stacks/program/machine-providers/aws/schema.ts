import { z } from "zod";
import { AwsNat, AwsProtocol, AwsScheme } from "../../../../components/machines/aws/network-options";
import { AwsImage } from "../../../../components/machines/aws/options";
import { lists } from "../lists";
import { proxySchema } from "../ssh";

const text = z.string();
const integer = z.int();
const subnets = z.record(text, text).optional();

const awsMachine = z.strictObject({
  name: text,
  zone: text.optional(),
  instanceType: text.optional(),
  labels: z.record(text, text).optional(),
});

/** The schema of the `machines` key for `source: aws`. It mirrors the arguments of AwsMachines. */
export const awsSchema = z.strictObject({
  source: z.literal("aws"),
  zones: z.array(text),
  network: z
    .strictObject({
      cidr: text.optional(),
      nat: z.enum(AwsNat).optional(),
      vpcId: text.optional(),
      privateSubnets: subnets,
      publicSubnets: subnets,
    })
    .optional(),
  image: z.enum(AwsImage).optional(),
  instanceTypes: z
    .strictObject({
      controlPlane: text.optional(),
      etcd: text.optional(),
      worker: text.optional(),
      loadBalancer: text.optional(),
      bastion: text.optional(),
    })
    .optional(),
  rootVolumeSize: integer.optional(),
  etcdVolume: z
    .strictObject({ size: integer.optional(), iops: integer.optional(), throughput: integer.optional() })
    .optional(),
  networkLoadBalancer: z
    .strictObject({ scheme: z.enum(AwsScheme).optional(), dnsName: text.optional(), hostedZoneId: text.optional() })
    .optional(),
  bastion: z.strictObject({ allowedCidrs: z.array(text), zone: text.optional() }).optional(),
  ssh: z
    .strictObject({ proxy: proxySchema })
    .optional()
    .describe("The SSH settings for connecting through an existing bastion. Default: No existing bastion is used."),
  sshCidrs: z.array(text).optional(),
  apiCidrs: z.array(text).optional(),
  podNetwork: z.array(z.strictObject({ protocol: z.enum(AwsProtocol), port: integer })).optional(),
  tags: z.record(text, text).optional(),
  ...lists(awsMachine),
});

export type AwsConfig = z.infer<typeof awsSchema>;
