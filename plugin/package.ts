import * as pulumi from "@pulumi/pulumi";
import * as exported from "../components";
import { refuseProblems } from "../components/util/errors";
import { restoreType } from "../components/util/sdk-internals";
import { type Property, resolveArgument, resolveObject, type Types } from "./arguments";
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
    if (opts.parent) await restoreType(opts.parent);
    const definition = this.known.resources[token];
    if (!definition) throw new Error(`there is no ${token} in version ${this.version} of kubeadm-ha`);
    const { value, resources, problems } = await resolveObject(inputs, (key, value) =>
      resolveArgument(key, value, definition.inputProperties[key] ?? {}, this.known.types),
    );
    const type = token.split(":")[2];
    refuseProblems(problems, `${type} "${name}"`);
    const Class = Reflect.get(exported, type) as Component;
    const component = new Class(name, value, pulumi.mergeOptions(opts, { dependsOn: resources }));
    const state = Object.keys(definition.properties).map((key) => [key, Reflect.get(component, key)]);
    return { urn: component.urn, state: Object.fromEntries(state) };
  }
}
