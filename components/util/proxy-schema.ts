import { z } from "zod";

/**
 * This schema is not in proxy.ts, because users compile against that file, and zod's types need compiler settings that
 * their projects may not have.
 */
export const proxySchema = z.strictObject({
  http: z.string().optional(),
  https: z.string().optional(),
  noProxy: z.array(z.string()).optional(),
});
