import { z } from "zod";
import type { Preview } from "./preview";

// The parts of the output of `pulumi stack export` that the picture needs.
const exported = z.object({
  deployment: z.object({
    resources: z
      .array(
        z.object({
          urn: z.string(),
          // True for the old copy of a replaced resource, which a failed update has not deleted yet.
          delete: z.boolean().default(false),
          parent: z.string().default(""),
          dependencies: z.array(z.string()).default([]),
          inputs: z.record(z.string(), z.unknown()).default({}),
        }),
      )
      .default([]),
  }),
});

/** Converts a stack's exported state to a preview without changes. */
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
