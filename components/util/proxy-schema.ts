import { z } from "zod";

/** Not in proxy.ts, because users compile against that file, and zod's types need settings that they may lack. */
export const proxySchema = z.strictObject({
  http: z.string().optional(),
  https: z.string().optional(),
  noProxy: z.array(z.string()).optional(),
});
