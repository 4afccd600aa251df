import { z } from "zod";

const memberSchema = z.object({
  name: z.string(),
  /** The SSH address. `giveUp` identifies a machine by its name and this address. */
  address: z.string().optional(),
  /** Whether the address is a secret, which no message may contain. */
  secretAddress: z.boolean().optional(),
  /** The machine's instance ID. A different value means a different machine. */
  instance: z.string().optional(),
  /** Properties whose change stops or replaces a cloud instance. */
  kind: z.string().optional(),
});

/** A control-plane node or an etcd member. A missing field is unknown, and is not compared. */
export type Member = z.infer<typeof memberSchema>;

/** The stored form of {@link Members}. Stacks keep it in their state, so fields may only be added. */
export const membersSchema = z.object({
  /** A different generation is a new cluster, which has no members yet. */
  generation: z.string(),
  controlPlanes: z.array(memberSchema),
  /** Empty with stacked etcd. */
  etcd: z.array(memberSchema),
});

/** The machines that a cluster's quorum depends on. */
export type Members = z.infer<typeof membersSchema>;

/** The schema of the argument `giveUp`. */
export const giveUpSchema = z.array(
  z.string().regex(/^\S+ \S+$/, {
    error: ({ input }) => `"${input}" is not a machine's name and address; example: "cp-2 10.0.0.12"`,
  }),
);
