import { isDeepStrictEqual } from "node:util";
import * as schema from "./schema";
import type { Call } from "./terraform";

type Values = schema.Values;
type Identity = { identityData: { msgpack: Buffer } } | null;

interface Plan {
  plannedState: schema.Encoded;
  plannedPrivate: Buffer;
  plannedIdentity: Identity;
  requiresReplace: { steps: { attributeName: string }[] }[];
}

interface Result {
  newState: schema.Encoded;
  private?: Buffer;
  newIdentity?: Identity;
}

/** What Terraform would keep in its state. The binary values are in Base64, which the gRPC client accepts. */
interface Stored {
  state: Values | null;
  data?: string;
  identity?: { identityData: { msgpack: string } };
}

/** One resource of the Terraform provider, which alone decides what is valid, what changes and what is replaced. */
export class Resource {
  readonly typeName: string;
  private readonly block: schema.Block;
  private readonly stored: Stored;

  constructor(
    private readonly provider: Call,
    token: string,
    outputs: Values = {},
  ) {
    this.typeName = schema.findType("resource", token);
    this.block = schema.readSchema("resource", this.typeName);
    this.stored = outputs.__terraform ? JSON.parse(`${outputs.__terraform}`) : { state: null };
  }

  async validate(inputs: Values): Promise<void> {
    await this.call("ValidateResourceTypeConfig", { config: schema.encode(schema.toTerraform(this.block, inputs)) });
  }

  async diff(inputs: Values): Promise<Record<"changed" | "replacing", string[]>> {
    const { plannedState, requiresReplace } = await this.plan(schema.toTerraform(this.block, inputs));
    const planned = schema.decode(plannedState);
    const changed = Object.keys(planned).filter((key) => !isDeepStrictEqual(planned[key], this.stored.state?.[key]));
    const replacing = changed.filter((key) => requiresReplace.some(({ steps }) => steps[0].attributeName === key));
    return { changed: changed.map(schema.toCamelCase), replacing: replacing.map(schema.toCamelCase) };
  }

  /** Creates or updates the resource, and returns its outputs. */
  async apply(inputs: Values, preview: boolean): Promise<Values> {
    const config = schema.toTerraform(this.block, inputs);
    const plan = await this.plan(config);
    if (preview) return schema.toPulumi(this.block, schema.decode(plan.plannedState));
    return this.toOutputs(await this.call("ApplyResourceChange", { ...plan, config: schema.encode(config) }));
  }

  /** Returns the current outputs, unless the resource no longer exists. */
  async read(): Promise<Values | undefined> {
    const { state, data, identity } = this.stored;
    const request = { currentState: schema.encode(state), private: data, currentIdentity: identity };
    const result = await this.call<Result>("ReadResource", request);
    return schema.decode(result.newState) ? this.toOutputs(result) : undefined;
  }

  async delete(): Promise<void> {
    const { data: plannedPrivate, identity: plannedIdentity } = this.stored;
    const nothing = schema.encode(null);
    await this.call("ApplyResourceChange", { plannedState: nothing, config: nothing, plannedPrivate, plannedIdentity });
  }

  private plan(config: Values): Promise<Plan> {
    const { state, data: priorPrivate, identity: priorIdentity } = this.stored;
    const proposedNewState = schema.encode(schema.proposeState(this.block, config, state));
    return this.call("PlanResourceChange", {
      config: schema.encode(config),
      proposedNewState,
      priorPrivate,
      priorIdentity,
    });
  }

  private call<Response>(method: string, request: object): Promise<Response> {
    return this.provider(method, { typeName: this.typeName, priorState: schema.encode(this.stored.state), ...request });
  }

  private toOutputs(result: Result): Values {
    const state = schema.decode(result.newState);
    const msgpack = result.newIdentity?.identityData?.msgpack.toString("base64");
    const identity = msgpack ? { identityData: { msgpack } } : undefined;
    const text = JSON.stringify({ state, data: result.private?.toString("base64"), identity } satisfies Stored);
    // This is Pulumi's format of a secret. The state contains the user data, with the private host key.
    const __terraform = { "4dabf18193072939515e22adb298388d": "1b47061264138c4ac30d75fd1eb44270", value: text };
    return { ...schema.toPulumi(this.block, state), __terraform };
  }
}
