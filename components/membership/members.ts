import { z } from "zod";

const memberSchema = z.object({
  name: z.string(),
  /** The SSH address. The `giveUp` option identifies a lost machine by its name and this address. */
  address: z.string().optional(),
  /** Whether the address is a secret, which no message may contain. */
  secretAddress: z.boolean().optional(),
  /** The machine's instance ID. A different value means a different machine. */
  instance: z.string().optional(),
  /** The EC2 instance type, zone and subnet. Changing any of them stops or replaces the instance. */
  kind: z.string().optional(),
});

/**
 * A control-plane node or an etcd member. A field is absent if its value is unknown. Absent fields are ignored when two
 * members are compared.
 */
export type Member = z.infer<typeof memberSchema>;

/**
 * The control-plane nodes and etcd members as stored in the Pulumi state. Existing stacks must stay readable, so never
 * rename or remove a field.
 */
export const membersSchema = z.object({
  /** The value of `cluster.generation`. If it changes, the cluster is created again and the old members are ignored. */
  generation: z.string(),
  controlPlanes: z.array(memberSchema),
  /** Empty with stacked etcd. */
  etcd: z.array(memberSchema),
});

/** The machines that a cluster's quorum depends on. */
export type Members = z.infer<typeof membersSchema>;

/** Validates the `giveUp` option, which lists permanently lost machines as "NAME ADDRESS". */
export const giveUpSchema = z.array(
  z.string().regex(/^\S+ \S+$/, {
    error: ({ input }) => `"${input}" is not a machine's name and address; example: "cp-2 10.0.0.12"`,
  }),
);

/** Returns the address in a `giveUp` entry of the form "bastion ADDRESS". */
export function parseLostBastion(entry: string): string | undefined {
  return /^bastion (.+)/.exec(entry)?.[1];
}
