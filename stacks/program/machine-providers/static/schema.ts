import { z } from "zod";
import { sshPort } from "../../../../components/util/ports";
import { lists, nodeFields } from "../lists";
import { proxySchema } from "../ssh";

const text = z.string();

/** The schema of the `machines` key for `source: static`. */
export const staticSchema = z.strictObject({
  source: z.literal("static"),
  ssh: z
    .strictObject({
      user: text.default("root"),
      port: z.int().default(sshPort),
      proxy: proxySchema.optional(),
    })
    .prefault({})
    .describe("The SSH settings for all machines. Each machine can override `user` and `port`."),
  ...lists(
    z.strictObject({
      name: text,
      address: text,
      privateAddress: text.optional(),
      secondAddress: text.optional(),
      user: text.optional(),
      port: z.int().optional(),
      hostKey: text,
      instanceId: text.optional(),
      ...nodeFields,
    }),
  ),
});

export type StaticConfig = z.infer<typeof staticSchema>;
