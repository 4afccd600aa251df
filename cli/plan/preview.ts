import { readFileSync } from "node:fs";
import { buffer } from "node:stream/consumers";
import { z } from "zod";
import { decoded } from "../../components/util/text";

/** A resource as it is, or as it will be: what a plan goes by. */
export interface State {
  /** The URN of what it is in; "" for the stack itself. */
  parent: string;
  /** URNs of what it waits for. */
  dependencies: string[];
  /** Its inputs; what is secret is `[secret]`. */
  inputs: Record<string, unknown>;
}

/** A resource, and what the engine would do with it. */
export interface Resource {
  /** Its URN. */
  urn: string;
  /** `create`, `update`, `replace`, `delete`, `same`, or whatever else the engine says. */
  op: string;
  /** Absent where it is created. */
  before?: State;
  /** Absent where it is deleted. */
  after?: State;
  /** The input paths that the provider reports as changed. Empty if Pulumi did not ask the provider. */
  diff: string[];
}

/** What a preview says. */
export interface Preview {
  /** In the order in which the engine came to them. */
  resources: Resource[];
  /** How many it leaves out that do not change. */
  leftOut: number;
  /** How many errors it ended with. */
  errors: number;
  /** Whether the preview records dependencies. An event log does not. */
  hasDependencies: boolean;
}

// What is empty in Go is null here, or absent.
const state = z.object({
  parent: z.string().nullish(),
  dependencies: z.array(z.string()).nullish(),
  inputs: z.record(z.string(), z.unknown()).nullish(),
});
const diagnostic = z.object({ severity: z.string().nullish() });
const detailedDiff = z.record(z.string(), z.unknown()).nullish();
const counts = z.record(z.string(), z.number()).nullish();

/** What `pulumi preview --json` prints. */
const digest = z.object({
  steps: z
    .array(
      z.object({ op: z.string(), urn: z.string(), oldState: state.nullish(), newState: state.nullish(), detailedDiff }),
    )
    .nullish(),
  changeSummary: counts,
  diagnostics: z.array(diagnostic).nullish(),
});

/** A line of what it prints where PULUMI_ENABLE_STREAMING_JSON_PREVIEW is set. */
const event = z.object({
  sequence: z.number(),
  resourcePreEvent: z
    .object({
      metadata: z.object({ op: z.string(), urn: z.string(), old: state.nullish(), new: state.nullish(), detailedDiff }),
    })
    .nullish(),
  summaryEvent: z.object({ resourceChanges: counts }).nullish(),
  diagnosticEvent: diagnostic.nullish(),
});

/** The preview in a file, or for "-" from standard input. A redirection in PowerShell makes that UTF-16. */
export async function previewIn(file: string): Promise<Preview> {
  const content = file === "-" ? await buffer(process.stdin) : readFileSync(file);
  return readPreview(decoded(content) ?? content.toString("latin1"));
}

/** Reads a preview in either form. Throws where it is none. */
export function readPreview(text: string): Preview {
  const { data } = digest.safeParse(json(text));
  if (data?.changeSummary || data?.diagnostics)
    return {
      ...preview(
        (data.steps ?? []).map((step) => resource(step, step.oldState, step.newState)),
        data.changeSummary,
        data.diagnostics,
      ),
      hasDependencies: true,
    };
  const lines = text.split("\n").filter((line) => line.trim() !== "");
  const { data: events } = z.array(event).min(1).safeParse(lines.map(json));
  if (events === undefined)
    throw new Error(
      `this is no preview of Pulumi${lines.length === 0 ? ", but nothing at all" : ""}; expected: what ` +
        "'pulumi preview --json --show-sames' prints, and nothing else",
    );
  const steps = events.flatMap(({ resourcePreEvent }) => resourcePreEvent?.metadata ?? []);
  return {
    ...preview(
      steps.map((step) => resource(step, step.old, step.new)),
      events.find(({ summaryEvent }) => summaryEvent)?.summaryEvent?.resourceChanges,
      events.flatMap(({ diagnosticEvent }) => diagnosticEvent ?? []),
    ),
    hasDependencies: false,
  };
}

function json(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

type Read = z.infer<typeof state> | null | undefined;

type Operation = { op: string; urn: string; detailedDiff?: z.infer<typeof detailedDiff> };

function resource({ op, urn, detailedDiff }: Operation, before: Read, after: Read): Resource {
  const whole = (part: Read) =>
    part ? { parent: part.parent ?? "", dependencies: part.dependencies ?? [], inputs: part.inputs ?? {} } : undefined;
  return { urn, op, before: whole(before), after: whole(after), diff: Object.keys(detailedDiff ?? {}) };
}

function preview(steps: Resource[], summary: z.infer<typeof counts>, said: z.infer<typeof diagnostic>[] | null = []) {
  const byUrn = new Map<string, Resource[]>();
  // What a failed run has left of a step that is done goes without a word to its machine.
  for (const step of steps.filter(({ op }) => op !== "delete-replaced"))
    byUrn.set(step.urn, [...(byUrn.get(step.urn) ?? []), step]);
  const resources = [...byUrn.values()].map(together);
  return {
    resources,
    leftOut: Math.max(0, (summary?.same ?? 0) - resources.filter(({ op }) => op === "same").length),
    errors: (said ?? []).filter(({ severity }) => severity === "error").length,
  };
}

/**
 * Merges the operations on one resource. A replacement has up to three. With `--refresh`, the result of the refresh
 * comes first, as `refresh`, `update` or `delete`. That has already happened, so the last operation counts.
 */
function together(all: Resource[]): Resource {
  const replacement = all.filter(({ op }) => op.includes("replace"));
  if (replacement.length === 0) {
    const last = all.filter(({ op }) => op !== "refresh").pop();
    return last ?? { ...all[0], op: "same" };
  }
  return {
    urn: replacement[0].urn,
    op: "replace",
    before: replacement.find(({ before }) => before)?.before,
    after: replacement.find(({ after }) => after)?.after,
    diff: [...new Set(replacement.flatMap(({ diff }) => diff))],
  };
}
