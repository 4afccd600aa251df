// The undocumented parts of Pulumi that the components depend on. Each one fails with an explanation if it changes.

import * as pulumi from "@pulumi/pulumi";
import { z } from "zod";
import { withoutTrace } from "../values/problems";

interface OutputInternals<T> {
  isKnown: Promise<boolean>;
  promise(): Promise<T>;
}

function unsupported(what: string): Error {
  const advice = "use an earlier version of Pulumi, and report this to kubeadm-ha";
  return withoutTrace(new pulumi.RunError(`this version of Pulumi does not provide ${what}; ${advice}`));
}

function internalsOf<T>(output: pulumi.Output<T>): OutputInternals<T> {
  const internals = output as unknown as OutputInternals<T>;
  if (typeof internals.promise !== "function" || !(internals.isKnown instanceof Promise))
    throw unsupported("Output.promise and Output.isKnown");
  return internals;
}

/** The URN of a resource, without a dependency on it: a child that depends on its parent would wait for itself. */
export function urnOf({ urn }: pulumi.Resource): Promise<string> {
  return internalsOf(urn).promise();
}

/** The value of an input, or undefined if a preview does not know it. `apply` cannot report that case. */
export async function knownValue<T>(input: pulumi.Input<T>): Promise<T | undefined> {
  const output = internalsOf(pulumi.output(input) as pulumi.Output<T>);
  return (await output.isKnown) ? output.promise() : undefined;
}

/** Whether a configuration key contains a secret, at any depth. */
export function isConfigSecret(key: string): boolean {
  const runtime = pulumi.runtime as { isConfigSecret?(key: string): boolean };
  if (runtime.isConfigSecret === undefined) throw unsupported("runtime.isConfigSecret");
  return runtime.isConfigSecret(key);
}

/** The loopback port on which Pulumi serves the current operation. Undefined under mocks. */
export function enginePort(): string | undefined {
  const engine = pulumi.runtime.getEngine() as { getChannel?(): { getTarget(): string } } | undefined;
  if (engine === undefined) return undefined;
  const port = /:(\d+)$/.exec(engine.getChannel?.().getTarget() ?? "")?.[1];
  if (port === undefined) throw unsupported("the address of its engine");
  return port;
}

/**
 * The outputs that the previous update stored for a component. Pulumi keeps them until the component registers new
 * outputs, provided that its inputs have not changed.
 */
export async function previousOutputs(component: pulumi.Resource): Promise<Record<string, unknown>> {
  const found = await pulumi.runtime.invoke("pulumi:pulumi:getResource", { urn: await urnOf(component) });
  // Mocks return no state for a resource without outputs.
  if (enginePort() === undefined) return found?.state ?? {};
  const parsed = z.object({ state: z.record(z.string(), z.unknown()) }).safeParse(found);
  if (!parsed.success) throw unsupported("the stored outputs of a component");
  return parsed.data.state;
}

const storedSchema = z.object({ outputs: z.record(z.string(), z.object({ outputs: z.unknown() })) });

/** The outputs of every resource in the stack's state, by URN. This reads the whole state from the backend. */
export async function storedOutputs(): Promise<[urn: string, outputs: unknown][]> {
  if (enginePort() === undefined) return [];
  const read = (stackName: string) => pulumi.runtime.invoke("pulumi:pulumi:readStackResourceOutputs", { stackName });
  const stack = pulumi.getStack();
  // A self-managed backend with the older layout accepts only the short name.
  const found = await read(`${pulumi.getOrganization()}/${pulumi.getProject()}/${stack}`).catch(() => read(stack));
  return Object.entries(storedSchema.parse(found).outputs).map(([urn, { outputs }]) => [urn, outputs]);
}
