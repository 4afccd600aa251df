import { z } from "zod";
import { poolSchema } from "../../../../components/machine-spec/schema";
import { AwsNat, AwsProtocol, AwsScheme } from "../../../../components/machines/aws/network-options";
import { AwsImage, type AwsMachine } from "../../../../components/machines/aws/options";
import { cloudInitSchema } from "../../../../components/machines/vm/cloud-config-checks";
import { isDnsName } from "../../../../components/util/addresses";
import { lists } from "../lists";
import { proxySchema } from "../ssh";

const text = z.string();
const integer = z.int();
const subnets = z.record(text, text).optional();

const awsMachine = z.strictObject({
  name: text,
  zone: text.optional(),
  instanceType: text.optional(),
  rootVolumeSize: integer.optional(),
  amiId: text.optional(),
  revision: text.optional(),
  labels: z.record(text, text).optional(),
});

const texts = z.array(text).optional();
const textsByRole = z.strictObject({ controlPlane: texts, etcd: texts, worker: texts, loadBalancer: texts }).optional();

const awsPool = poolSchema(awsMachine)
  .extend({
    machines: z.array(awsMachine).optional().describe("The machines in the pool. Default: Set `count` instead."),
    count: integer
      .min(0)
      .max(5000)
      .optional()
      .describe(
        "The number of machines, which are named `POOL-1`, `POOL-2` and so on. Default: List `machines` instead.",
      ),
    instanceType: text
      .optional()
      .describe("The instance type of the pool's machines. Default: `instanceTypes.worker`."),
    rootVolumeSize: integer
      .optional()
      .describe("The size of their root volumes in GiB. Default: The size for all machines."),
    amiId: text.optional().describe("The AMI of the pool's machines. Default: The AMI for all machines."),
    revision: text.optional().describe("The revision of the pool's machines. Default: The revision of all machines."),
  })
  .refine(
    ({ count, machines }) => (count === undefined) !== (machines === undefined),
    "must have either count or machines",
  )
  // The user has not written the machines' names, so their errors belong to the pool's name.
  .refine(({ name, count }) => !count || (isDnsName(`${name}-${count}`) && `${name}-${count}`.length <= 63), {
    path: ["name"],
    error: ({ input }) =>
      `"${(input as { name: string }).name}" cannot start the names of the pool's machines; expected: lowercase ` +
      "letters, digits and hyphens, and at most 63 characters with the machine's number",
  })
  .transform(({ count: length = 0, ...pool }) => ({
    ...pool,
    machines: pool.machines ?? Array.from({ length }, (_, i): AwsMachine => ({ name: `${pool.name}-${i + 1}` })),
  }));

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
  amiId: text.optional(),
  revision: text.optional(),
  cloudInit: cloudInitSchema.optional(),
  authorizedKeys: texts,
  extraSecurityGroupIds: textsByRole,
  managedPolicyArns: textsByRole,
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
  workerPools: z.array(awsPool).default([]),
});

export type AwsConfig = z.infer<typeof awsSchema>;
