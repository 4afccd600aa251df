import * as pulumi from "@pulumi/pulumi";
import * as exported from "../components";
import { refuseProblems } from "../components/util/errors";
import { restoreType } from "../components/util/sdk-internals";
import { type Property, resolveArgument, resolveObject, type Types } from "./arguments";
import { markSecretOptions } from "./secret-options";

type Component = new (name: string, args: unknown, opts: pulumi.ComponentResourceOptions) => pulumi.ComponentResource;

/** The parts of the package schema that are needed to construct a component. */
interface Schema {
  version: string;
  types: Types;
  resources: { [token: string]: { inputProperties: { [name: string]: Property }; properties: object } };
}

/** The provider that constructs the components for Pulumi programs in any language. */
export class ComponentPackage implements pulumi.provider.Provider {
  readonly version: string;
  private readonly parsedSchema: Schema;

  constructor(readonly schema: string) {
    this.parsedSchema = JSON.parse(schema);
    this.version = this.parsedSchema.version;
    for (const { properties } of Object.values(this.parsedSchema.types)) markSecretOptions(properties, false);
    for (const { inputProperties } of Object.values(this.parsedSchema.resources))
      markSecretOptions(inputProperties, false);
  }

  /** Constructs a component. If arguments are invalid, it reports all problems before it creates any resource. */
  async construct(
    name: string,
    token: string,
    inputs: pulumi.Inputs,
    opts: pulumi.ComponentResourceOptions,
  ): Promise<pulumi.provider.ConstructResult> {
    if (opts.parent) await restoreType(opts.parent);
    const definition = this.parsedSchema.resources[token];
    if (!definition) throw new Error(`kubeadm-ha ${this.version} has no component of type ${token}`);
    const { value, resources, problems } = await resolveObject(inputs, (key, value) =>
      resolveArgument(key, value, definition.inputProperties[key] ?? {}, this.parsedSchema.types),
    );
    const type = token.split(":")[2];
    refuseProblems(problems, `${type} "${name}"`);
    const Class = Reflect.get(exported, type) as Component;
    const component = new Class(name, value, pulumi.mergeOptions(opts, { dependsOn: resources }));
    const state = Object.keys(definition.properties).map((key) => [key, Reflect.get(component, key)]);
    return { urn: component.urn, state: Object.fromEntries(state) };
  }
}
