// The stack program loads its AWS modules with `require`.
import "../require-typescript";
import * as pulumi from "@pulumi/pulumi";
import { unpacked } from "../shell/unpacked";
import { commandAndTls, nameOf, record, type Surroundings } from "./record";

/** A resource registration, as Pulumi would receive it. */
export interface Registration {
  type: string;
  name: string;
  /** The parent's name, or "" for the stack itself. */
  parent: string;
  /** The sorted names of its dependencies, from both `dependsOn` and inputs. */
  dependencies: string[];
  /** The inputs, with each secret shown as `[secret]`. */
  inputs: Record<string, unknown>;
  /** The inputs, with secrets in plain text and the files embedded in a command's stdin decompressed. */
  clear: Record<string, unknown>;
  protect: boolean;
  deleteBeforeReplace: boolean;
  ignoreChanges: string[];
  secretOutputs: string[];
  /** The name of the resource in the `deletedWith` option, or "" if the option is not set. */
  deletedWith: string;
}

const secretEnvelope = "4dabf18193072939515e22adb298388d";

/** Runs the repository's stack program. */
export async function runIndex(): Promise<unknown> {
  const { default: program }: { default: () => Promise<unknown> } = await import("../../../index.js" as string);
  return program();
}

/** Runs {@link recordProgram} on the repository's stack program. */
export function recordGraph(surroundings: Surroundings): Promise<Registration[]> {
  return recordProgram(runIndex, surroundings);
}

/**
 * Runs a program with mocks and returns every registration. Unlike plain mocks, it marks as secret the values that a
 * provider or Pulumi would mark. It does not test what providers do with the inputs.
 */
export async function recordProgram(program: () => unknown, surroundings: Surroundings): Promise<Registration[]> {
  const answer = await commandAndTls();
  const requests = await record(program, surroundings, {
    call: ({ inputs }) => inputs,
    resource: (type, name, inputs) => ({ ...inputs, ...answer(type, name, inputs) }),
  });
  return requests.map((request) => {
    const object = request.getObject()?.toJavaScript() ?? {};
    return {
      type: request.getType(),
      name: request.getName(),
      parent: nameOf(request.getParent()),
      dependencies: request.getDependenciesList().map(nameOf).sort(),
      inputs: mask(object) as Record<string, unknown>,
      clear: reveal(object) as Record<string, unknown>,
      protect: request.getProtect() ?? false,
      deleteBeforeReplace: request.getDeletebeforereplace(),
      ignoreChanges: request.getIgnorechangesList(),
      secretOutputs: request.getAdditionalsecretoutputsList(),
      deletedWith: nameOf(request.getDeletedwith()),
    };
  });
}

/** The value of an output, and whether it is secret. */
export async function resolved<T>(output: pulumi.Output<T>): Promise<{ value: T; secret: boolean }> {
  const value = await new Promise<T>((resolve) => output.apply((each) => resolve(each as T)));
  return { value, secret: await pulumi.isSecret(output) };
}

function mask(value: unknown): unknown {
  return transform(value, () => "[secret]");
}

function reveal(value: unknown): unknown {
  return transform(value, (inner) => (typeof inner === "string" ? unpacked(inner) : reveal(inner)));
}

function transform(value: unknown, secret: (inner: unknown) => unknown): unknown {
  if (Array.isArray(value)) return value.map((item) => transform(item, secret));
  if (value === null || typeof value !== "object") return value;
  const object = value as Record<string, unknown>;
  if (secretEnvelope in object) return secret(object.value);
  return Object.fromEntries(Object.entries(object).map(([key, item]) => [key, transform(item, secret)]));
}
