import { z } from "zod";
import type { Preview } from "../plan/preview";

// What `pulumi stack export` prints, as far as a picture needs it.
const exported = z.object({
  deployment: z.object({
    resources: z
      .array(
        z.object({
          urn: z.string(),
          // What a failed run has replaced, and not taken out yet.
          delete: z.boolean().default(false),
          parent: z.string().default(""),
          dependencies: z.array(z.string()).default([]),
          inputs: z.record(z.string(), z.unknown()).default({}),
        }),
      )
      .default([]),
  }),
});

/** The state of a stack as a preview in which nothing changes. */
export function readState(text: string): Preview {
  const { resources } = exported.parse(JSON.parse(text)).deployment;
  return {
    resources: resources
      .filter((each) => !each.delete)
      .map(({ urn, delete: _, ...state }) => ({ urn, op: "same", before: state, after: state, diff: [] })),
    leftOut: 0,
    errors: 0,
    hasDependencies: true,
  };
}
