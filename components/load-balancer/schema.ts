import { z } from "zod";
import { LoadBalancerKind } from "./options";

/** Validates the types of the options of shared load balancers. */
export const loadBalancerSchema = z.strictObject({
  kind: z.enum(LoadBalancerKind).optional(),
  virtualAddress: z.string().optional(),
  virtualRouterId: z.int().optional(),
  interface: z.string().optional(),
});
