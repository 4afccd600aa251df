// Wraps the undocumented Pulumi APIs that the components use. Each wrapper throws a clear error if its API changes.

import * as pulumi from "@pulumi/pulumi";
import * as rpc from "@pulumi/pulumi/runtime/rpc";
import { z } from "zod";
import { userError } from "./errors";
import { memoize } from "./memoize";
import { parseUrn } from "./urn";

interface OutputInternals<T> {
  isKnown: Promise<boolean>;
  promise(): Promise<T>;
  allResources(): Promise<Set<pulumi.Resource>>;
}

function unsupported(what: string): Error {
  const advice = "use an earlier version of Pulumi, and report this to kubeadm-ha";
  return userError(`this version of Pulumi does not provide ${what}; ${advice}`);
}

/** Returns the internal fields of an Output. They show whether its value is unknown, which `apply` cannot report. */
export function internalsOf<T>(output: pulumi.Output<T>): OutputInternals<T> {
  const internals = output as unknown as OutputInternals<T>;
  const methods = [internals.promise, internals.allResources];
  if (methods.some((each) => typeof each !== "function") || !(internals.isKnown instanceof Promise))
    throw unsupported("Output.promise, Output.allResources and Output.isKnown");
  return internals;
}

/** Returns a resource's parent. Undefined for the stack, and for a resource that this process knows only by URN. */
export function parentOf(resource: pulumi.Resource): pulumi.Resource | undefined {
  // `__parentResource` is also missing on a resource without a parent. To detect that Pulumi has renamed the property,
  // search the source code of the Resource class.
  if (!`${pulumi.Resource}`.includes("__parentResource")) throw unsupported("Resource.__parentResource");
  return Reflect.get(resource, "__parentResource");
}

/** Whether the resource option `protect` is true in `opts`, or is inherited from a parent. */
export function hasProtectOption({ protect, parent }: pulumi.ResourceOptions = {}): boolean {
  if (protect !== undefined || parent === undefined) return protect === true;
  if (!`${pulumi.Resource}`.includes("__protect")) throw unsupported("Resource.__protect");
  return Reflect.get(parent, "__protect") === true;
}

/**
 * Sets the type of `parent` from its URN. When this code runs as a Pulumi plugin, it receives only the parent's URN.
 */
export async function restoreType(parent: pulumi.Resource): Promise<void> {
  const types = parseUrn(await urnOf(parent)).qualifiedType;
  Reflect.set(parent, "__pulumiType", types);
  if (pulumi.resourceType(parent) !== types) throw unsupported("Resource.__pulumiType");
}

/**
 * Applies `change` to the inputs that this plugin receives, before the Pulumi SDK inspects them. This works around an
 * SDK bug in which Python's `None` inside an object crashes `containsOutputs`:
 * https://github.com/pulumi/pulumi/blob/v3.248.0/sdk/nodejs/provider/server.ts
 */
export function filterProviderInputs(change: (inputs: unknown) => unknown): void {
  const { deserializeProperties } = rpc;
  const filtered = (...args: Parameters<typeof deserializeProperties>) => change(deserializeProperties(...args));
  if (!Reflect.set(rpc, "deserializeProperties", filtered)) throw unsupported("a writable rpc.deserializeProperties");
}

/** Applies `change` to the outputs that a component registers. A Pulumi transformation can change only inputs. */
export function filterOutputs(resource: pulumi.Resource, change: (outputs: unknown) => unknown): void {
  const register: unknown = Reflect.get(resource, "registerOutputs");
  if (typeof register !== "function") {
    if (pulumi.ComponentResource.isInstance(resource)) throw unsupported("ComponentResource.registerOutputs");
    return;
  }
  Reflect.set(resource, "registerOutputs", (outputs: unknown) => register.call(resource, change(outputs)));
}

/**
 * Returns a resource's URN as a promise. An Output would add a dependency on the resource, and a child that depends on
 * its parent component would wait for itself.
 */
export function urnOf({ urn }: pulumi.Resource): Promise<string> {
  return internalsOf(urn).promise();
}

/** The value of an input, or undefined if a preview does not know it. */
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

/** The outputs of every resource in the stack's state, by URN. Use `readStoredState` in stored-state.ts. */
export async function storedOutputs(): Promise<[urn: string, outputs: unknown][]> {
  const engine = pulumi.runtime.getEngine();
  return engine === undefined ? [] : readState(engine);
}

const readState = memoize(async (_engine: object): Promise<[string, unknown][]> => {
  const read = (stackName: string) => pulumi.runtime.invoke("pulumi:pulumi:readStackResourceOutputs", { stackName });
  const stack = pulumi.getStack();
  // A self-managed backend with the older layout accepts only the short name.
  const found = await read(`${pulumi.getOrganization()}/${pulumi.getProject()}/${stack}`).catch(() => read(stack));
  return Object.entries(storedSchema.parse(found).outputs).map(([urn, { outputs }]) => [urn, outputs]);
});
