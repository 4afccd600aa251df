// `pulumi stack rename` keeps the names of resources. A program that names a component after the stack then declares a
// different component, so Pulumi would create a new cluster and destroy the existing cluster.

import * as pulumi from "@pulumi/pulumi";
import { isDeclared, type NamedComponent } from "../machine-spec/names";
import { userError } from "../util/errors";
import { memoize } from "../util/memoize";
import { knownValue } from "../util/sdk-internals";
import { readStoredState, type StoredState } from "../util/stored-state";
import { parseUrn } from "../util/urn";

/** The names of the components of one class, such as `KubeadmCluster`, in the stack's state. */
export async function listStoredNames(className: string): Promise<string[]> {
  const engine = pulumi.runtime.getEngine();
  const state = engine && (await readStateOrWarn(engine));
  return state?.listComponents(className).map(({ name }) => name) ?? [];
}

/** Warns at most once for each Pulumi operation. */
const readStateOrWarn = memoize(async (_engine: object): Promise<StoredState | undefined> => {
  try {
    return await readStoredState();
  } catch (error) {
    await pulumi.log.warn(
      `cannot read the stack's state (${(error as Error).message}), so a renamed stack is not detected. If you have ` +
        "renamed the stack, check that the preview creates no new cluster",
    );
    return undefined;
  }
});

/** The Pulumi operations whose program checks the names itself. That check covers all of its components. */
const checkedByProgram = new WeakSet<object>();

/** Declares that the program has checked its names, so that its components need not read the state. */
export function skipRenameChecks(): void {
  const engine = pulumi.runtime.getEngine();
  if (engine !== undefined) checkedByProgram.add(engine);
}

/**
 * Makes a component wait for a check that its name has not changed with the stack's name. The component itself waits,
 * so that a refused update adds nothing to the state.
 */
export function withRenameCheck(
  opts: pulumi.ComponentResourceOptions | undefined,
  className: string,
  component: Pick<NamedComponent, "word" | "name">,
): pulumi.ComponentResourceOptions {
  const stack = pulumi.getStack();
  const engine = pulumi.runtime.getEngine();
  if (engine === undefined || checkedByProgram.has(engine) || !component.name.includes(stack)) return { ...opts };
  const check = async (): Promise<pulumi.Resource[]> => {
    const stored = await listStoredNames(className);
    const own = [component.name, ...(await listAliasNames(opts))];
    if (stored.some((name) => own.includes(name))) return [];
    const [former] = stored
      .filter((name) => !isDeclared(component.word, name))
      .flatMap((name) => findFormerStack(name, component.name, stack) ?? []);
    if (former !== undefined) throw renameError(former, stack);
    return [];
  };
  return pulumi.mergeOptions(opts, { dependsOn: check() });
}

/** Returns the text that `stored` has in place of the stack's name, if the two names are otherwise equal. */
export function findFormerStack(stored: string, name: string, stack: string): string | undefined {
  for (let at = name.indexOf(stack); at >= 0; at = name.indexOf(stack, at + 1)) {
    const [before, after] = [name.slice(0, at), name.slice(at + stack.length)];
    const middle = stored.slice(before.length, stored.length - after.length);
    if (middle !== "" && stored === `${before}${middle}${after}`) return middle;
  }
  return undefined;
}

async function listAliasNames(opts?: pulumi.ComponentResourceOptions): Promise<(string | undefined)[]> {
  const aliases = await knownValue(pulumi.output(opts?.aliases ?? []));
  return (aliases ?? []).map((alias) => (typeof alias === "string" ? parseUrn(alias).name : alias.name));
}

/** The message names no component, so that Pulumi shows it once if several components are named after the stack. */
function renameError(former: string, stack: string): Error {
  return userError(
    "the stack appears to have been renamed, so this update would replace the cluster; it was not changed\n" +
      `  found: a component that is named after "${former}" in the state, and after "${stack}" in the program\n` +
      "  expected: the same name in both\n" +
      `  to do: in the names of the components, write "${former}" instead of the stack's name. If you do intend to ` +
      "replace the component, remove it in one update, and add the new component in the next",
  );
}
