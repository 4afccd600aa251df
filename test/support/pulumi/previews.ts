import type { PlannedCreation } from "./urns";

/**
 * Builds the output of `pulumi preview --json --show-sames`. `changes` maps resource names to operations. All other
 * resources are unchanged.
 */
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

/**
 * Returns fake `triggers` for a Command resource. For a `configure` or `rollout` command, `value` is the hash of an
 * input file. For any other command, `value` is the only trigger.
 */
function triggersOf(urn: string, value: string): unknown[] {
  return /-(configure|rollout-.+)$/.test(urn) ? ["haproxy", "machine", { file: value }] : [value];
}

/** Builds the output of `pulumi preview --json` from its `steps`, and adds the change summary. */
export function digestOf(steps: { op: string }[]): string {
  const changeSummary: Record<string, number> = {};
  for (const { op } of steps) changeSummary[op] = (changeSummary[op] ?? 0) + 1;
  return JSON.stringify({ steps, changeSummary });
}

/**
 * Builds the event log that Pulumi prints if PULUMI_ENABLE_STREAMING_JSON_PREVIEW is set. That format omits the
 * dependencies of resources.
 */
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
