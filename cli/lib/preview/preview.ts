import { readFileSync } from "node:fs";
import { buffer } from "node:stream/consumers";
import { z } from "zod";
import { decoded } from "../../../components/util/text";

/** The Pulumi state of a resource before or after the update. Has only the fields that `kubeadm-ha plan` needs. */
export interface State {
  /** Absent for a component, and for a resource that does not exist yet. */
  id?: string;
  /** The URN of the parent. Empty for the stack resource. */
  parent: string;
  /** The URNs of the resources that this resource depends on. */
  dependencies: string[];
  /** Secret values appear as `[secret]`. */
  inputs: Record<string, unknown>;
}

/** A resource and the operation that Pulumi plans for it. */
export interface Resource {
  urn: string;
  /** `create`, `update`, `replace`, `delete`, `same`, or any other Pulumi operation. */
  op: string;
  /** Absent if the resource is created. */
  before?: State;
  /** Absent if the resource is deleted. */
  after?: State;
  /** The input paths that the provider reports as changed. Empty if Pulumi did not ask the provider. */
  diff: string[];
}

/** A parsed Pulumi preview. */
export interface Preview {
  /** The resources, in the order in which Pulumi processed them. */
  resources: Resource[];
  /** The number of unchanged resources that the preview omits. */
  leftOut: number;
  /** The number of errors that the preview reported. */
  errors: number;
  /** Whether the preview includes resource dependencies. Pulumi's streaming JSON output (an event log) does not. */
  hasDependencies: boolean;
}

// Pulumi is written in Go, so an empty value can be null or absent in its JSON.
const state = z.object({
  id: z.string().nullish(),
  parent: z.string().nullish(),
  dependencies: z.array(z.string()).nullish(),
  inputs: z.record(z.string(), z.unknown()).nullish(),
});
const diagnostic = z.object({ severity: z.string().nullish(), message: z.string().nullish() });
const detailedDiff = z.record(z.string(), z.unknown()).nullish();
const counts = z.record(z.string(), z.number()).nullish();

/** The output of `pulumi preview --json`. */
const digest = z.object({
  steps: z
    .array(
      z.object({ op: z.string(), urn: z.string(), oldState: state.nullish(), newState: state.nullish(), detailedDiff }),
    )
    .nullish(),
  changeSummary: counts,
  diagnostics: z.array(diagnostic).nullish(),
});

/** One line of `pulumi preview --json` if PULUMI_ENABLE_STREAMING_JSON_PREVIEW is set. This format is an event log. */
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

/** Reads a preview from a file, or from standard input for "-". Accepts UTF-16, which PowerShell's `>` writes. */
export async function previewIn(file: string): Promise<Preview> {
  const content = file === "-" ? await buffer(process.stdin) : readFileSync(file);
  return readPreview(decoded(content) ?? content.toString("latin1"));
}

/** Parses a preview, either one JSON document or an event log. Throws if the text is neither. */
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
      `the input is ${lines.length === 0 ? "empty" : "not a Pulumi preview"}; expected: only the output of ` +
        "'pulumi preview --json --show-sames'",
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

/** Returns the error messages in the output of a failed preview, in either format. */
export function readErrors(text: string): string[] {
  const diagnostics =
    digest.safeParse(json(text)).data?.diagnostics ??
    text.split("\n").flatMap((line) => event.safeParse(json(line)).data?.diagnosticEvent ?? []);
  return diagnostics.flatMap(({ severity, message }) => (severity === "error" && message ? [message.trim()] : []));
}

function json(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

type ParsedState = z.infer<typeof state> | null | undefined;

type Operation = { op: string; urn: string; detailedDiff?: z.infer<typeof detailedDiff> };

function resource({ op, urn, detailedDiff }: Operation, before: ParsedState, after: ParsedState): Resource {
  const withDefaults = (part: ParsedState): State | undefined => {
    if (!part) return undefined;
    const { id, parent, dependencies, inputs } = part;
    return { ...(id && { id }), parent: parent ?? "", dependencies: dependencies ?? [], inputs: inputs ?? {} };
  };
  return { urn, op, before: withDefaults(before), after: withDefaults(after), diff: Object.keys(detailedDiff ?? {}) };
}

function preview(
  steps: Resource[],
  summary: z.infer<typeof counts>,
  diagnostics: z.infer<typeof diagnostic>[] | null = [],
) {
  const byUrn = new Map<string, Resource[]>();
  // A failed update can leave the old copy of a replaced resource in the state. Skip the deletion of such a copy,
  // because it runs nothing on a machine.
  for (const step of steps.filter(({ op }) => op !== "delete-replaced"))
    byUrn.set(step.urn, [...(byUrn.get(step.urn) ?? []), step]);
  const resources = [...byUrn.values()].map(mergeOperations);
  return {
    resources,
    leftOut: Math.max(0, (summary?.same ?? 0) - resources.filter(({ op }) => op === "same").length),
    errors: (diagnostics ?? []).filter(({ severity }) => severity === "error").length,
  };
}

/**
 * Merges all Pulumi operations on one resource into one operation. A replacement consists of up to three operations.
 * With `--refresh`, the preview first lists the result of the refresh as `refresh`, `update` or `delete`. That result
 * is not a planned change, so the last operation is used.
 */
function mergeOperations(all: Resource[]): Resource {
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
