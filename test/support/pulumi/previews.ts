import type { PlannedCreation } from "./urns";

/** What `pulumi preview --json --show-sames` says where a program makes the same as before, but for some resources. */
export function previewOf(creation: PlannedCreation[], changes: { [name: string]: string }): string {
  const steps = creation.map(({ urn, newState }) => {
    const op = changes[urn.split("::")[3]] ?? "same";
    const state = (value: string) =>
      op === "replace" && urn.includes("$command:")
        ? { ...newState, inputs: { ...newState.inputs, triggers: triggersOf(urn, value) } }
        : newState;
    return {
      op,
      urn,
      ...(op === "create" ? {} : { oldState: state("old") }),
      ...(op === "delete" ? {} : { newState: state("new") }),
    };
  });
  return digestOf(steps);
}

/** The triggers of a step. VALUE is the file of a step that has files, and the only trigger of any other step. */
function triggersOf(urn: string, value: string): unknown[] {
  return /-(configure|rollout-.+)$/.test(urn) ? ["haproxy", "machine", { file: value }] : [value];
}

/** A preview with all that it prints apart from its steps. */
export function digestOf(steps: { op: string }[]): string {
  const changeSummary: Record<string, number> = {};
  for (const { op } of steps) changeSummary[op] = (changeSummary[op] ?? 0) + 1;
  return JSON.stringify({ steps, changeSummary });
}

/** The same as it prints it where PULUMI_ENABLE_STREAMING_JSON_PREVIEW is set; this has no dependencies. */
export function streamOf(steps: { op: string; urn: string; oldState?: object; newState?: object }[]): string {
  const state = (each?: object) => each && { ...each, dependencies: undefined };
  const events = steps.map(({ op, urn, oldState, newState }) => ({
    resourcePreEvent: {
      metadata: { op, urn, old: state(oldState) ?? null, new: state(newState) ?? null },
      planning: true,
    },
  }));
  const { changeSummary } = JSON.parse(digestOf(steps));
  return [...events, { summaryEvent: { resourceChanges: changeSummary } }, { cancelEvent: {} }]
    .map((event, sequence) => `${JSON.stringify({ sequence, timestamp: 0, ...event })}\n`)
    .join("");
}
