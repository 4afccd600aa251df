import * as pulumi from "@pulumi/pulumi";
import * as exported from "../components";
import { urnOf } from "../components/remote/sdk-internals";
import { problemText, withoutTrace } from "../components/values/problems";
import { type Property, settled, settledObject, type Types } from "./arguments";
import { markSecretOptions } from "./secret-options";

type Component = new (name: string, args: unknown, opts: pulumi.ComponentResourceOptions) => pulumi.ComponentResource;

/** What of a schema is needed to make a component by it. */
interface Schema {
  version: string;
  types: Types;
  resources: { [token: string]: { inputProperties: { [name: string]: Property }; properties: object } };
}

/** The components, made for programs in any language. */
export class ComponentPackage implements pulumi.provider.Provider {
  readonly version: string;
  private readonly known: Schema;

  constructor(readonly schema: string) {
    this.known = JSON.parse(schema);
    this.version = this.known.version;
    for (const { properties } of Object.values(this.known.types)) markSecretOptions(properties, false);
    for (const { inputProperties } of Object.values(this.known.resources)) markSecretOptions(inputProperties, false);
  }

  /** Makes a component. Fails with all that is wrong with its arguments, before anything is made. */
  async construct(
    name: string,
    token: string,
    inputs: pulumi.Inputs,
    opts: pulumi.ComponentResourceOptions,
  ): Promise<pulumi.provider.ConstructResult> {
    await placeParent(opts.parent);
    const definition = this.known.resources[token];
    if (!definition) throw new Error(`there is no ${token} in version ${this.version} of kubeadm-ha`);
    const { value, resources, problems } = await settledObject(inputs, (key, value) =>
      settled(key, value, definition.inputProperties[key] ?? {}, this.known.types),
    );
    const type = token.split(":")[2];
    if (problems.length > 0) throw withoutTrace(new pulumi.RunError(problemText(problems, `${type} "${name}"`)));
    const Class = Reflect.get(exported, type) as Component;
    const component = new Class(name, value, pulumi.mergeOptions(opts, { dependsOn: resources }));
    const state = Object.keys(definition.properties).map((key) => [key, Reflect.get(component, key)]);
    return { urn: component.urn, state: Object.fromEntries(state) };
  }
}

/**
 * Of what a component is in, an engine gives the URN alone; names that two components would both have are told by the
 * types in it.
 */
async function placeParent(parent?: pulumi.Resource): Promise<void> {
  if (parent === undefined) return;
  const urn = await urnOf(parent);
  Reflect.set(parent, "__pulumiType", urn.split("::")[2]);
}
