import type { StackState } from "../stack-state";
import type { Preview } from "./preview";

/** Converts a stack's state to a preview without changes. */
export function toPreview({ resources }: StackState): Preview {
  return {
    resources: resources.map(({ urn, parent, dependencies, inputs }) => {
      const state = { parent, dependencies, inputs };
      return { urn, op: "same", before: state, after: state, diff: [] };
    }),
    leftOut: 0,
    errors: 0,
    hasDependencies: true,
  };
}
