// Only its provider knows which changed input would stop or replace a VM, so unlisted inputs do not change at all.

import * as pulumi from "@pulumi/pulumi";
import { secretFingerprint } from "../../util/fingerprint";
import { knownValue } from "../../util/sdk-internals";
import { type Properties, reflects } from "./changes";

/** Hashes by input name. Inputs without a value are omitted. */
export type InputHashes = Record<string, string>;

/** Collects the resources of one VM, and adds their inputs to `ignoreChanges`, except for those in `changeable`. */
export class FrozenInputs {
  readonly resources = new Map<pulumi.Resource, pulumi.Inputs>();

  constructor(private readonly changeable: string[]) {}

  /** `props` also names the resource's outputs, without values. Some providers fail if an output is ignored. */
  readonly transformation: pulumi.ResourceTransformation = ({ resource, props, opts }) => {
    this.resources.set(resource, props);
    const ignoreChanges = Object.keys(props).filter(
      (key) => props[key] !== undefined && !this.changeable.includes(key),
    );
    return { props, opts: pulumi.mergeOptions(opts, { ignoreChanges }) };
  };

  /** Also freezes the inputs that the VM has, but that the program no longer sets. */
  freezeDeleted(
    { props, opts }: pulumi.ResourceTransformArgs,
    existing: InputHashes = {},
  ): pulumi.ResourceTransformResult | undefined {
    const ignoreChanges = this.listIgnored(existing, {}).filter((key) => !opts.ignoreChanges?.includes(key));
    return ignoreChanges.length === 0 ? undefined : { props, opts: pulumi.mergeOptions(opts, { ignoreChanges }) };
  }

  /** A value that a preview does not know gets a hash that matches no stored hash. */
  async hash(resource: pulumi.Resource, isWanted = (_key: string): boolean => true): Promise<InputHashes> {
    const inputs = Object.entries(this.resources.get(resource) ?? {});
    const hashes = inputs
      .filter(([key, value]) => value !== undefined && isWanted(key))
      .map(async ([key, value]) => [key, secretFingerprint(`${JSON.stringify(await knownValue([value]), sortKeys)}`)]);
    return Object.fromEntries(await Promise.all(hashes));
  }

  pick(resource: pulumi.Resource, keys: string[]): pulumi.Inputs {
    return Object.fromEntries(keys.map((key) => [key, this.resources.get(resource)?.[key]]));
  }

  /** Whether the provider reports a different value for a frozen input. Many providers report only a secret's hash. */
  async differsFrom(resource: pulumi.Resource, outputs: Properties): Promise<boolean> {
    const inputs = Object.entries(this.resources.get(resource) ?? {});
    const frozen = inputs.filter(
      ([key, value]) => value !== undefined && outputs[key] && !this.changeable.includes(key),
    );
    const differences = frozen.map(
      async ([key, value]) =>
        !(await pulumi.isSecret(pulumi.output(value))) && !reflects(outputs[key], await knownValue(value)),
    );
    return (await Promise.all(differences)).includes(true);
  }

  async listFrozenSecrets(resource: pulumi.Resource): Promise<string[]> {
    const frozen = Object.entries(this.resources.get(resource) ?? {}).filter(([key]) => !this.changeable.includes(key));
    const secrets = frozen.map(async ([key, value]) => ((await pulumi.isSecret(pulumi.output(value))) ? key : []));
    return (await Promise.all(secrets)).flat();
  }

  listIgnored(existing: InputHashes, wanted: InputHashes): string[] {
    const frozen = Object.keys({ ...existing, ...wanted }).filter((key) => !this.changeable.includes(key));
    return frozen.filter((key) => existing[key] !== wanted[key]);
  }
}

function sortKeys(_key: string, value: unknown): unknown {
  if (typeof value !== "object" || value === null || Array.isArray(value)) return value;
  return Object.fromEntries(Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1)));
}
