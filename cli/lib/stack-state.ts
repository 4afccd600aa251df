// The stack's state, as the commands read it from `pulumi stack export`.

import { z } from "zod";
import { secretSignature } from "../../components/util/secret-signature";
import { classOf, parseUrn } from "../../components/util/urn";
import { pulumi, stackFlag } from "./pulumi";

type Properties = Record<string, unknown>;

const propertiesSchema = z.record(z.string(), z.unknown()).default({});
const resourceSchema = z.object({
  urn: z.string(),
  id: z.string().optional(),
  // True for the old copy of a replaced resource, which a failed update has not deleted yet.
  delete: z.boolean().default(false),
  parent: z.string().default(""),
  dependencies: z.array(z.string()).default([]),
  inputs: propertiesSchema,
  outputs: propertiesSchema,
});
const exportSchema = z.object({ deployment: z.object({ resources: z.array(resourceSchema).default([]) }).optional() });

export interface StateResource extends Omit<z.infer<typeof resourceSchema>, "delete"> {
  type: string;
  name: string;
  /** The secrets among the inputs, each with the key that holds it. */
  secretInputs: [key: string, value: unknown][];
}

export class StackState {
  /** If the state was exported with its secrets, they are unwrapped in the inputs and outputs. */
  readonly resources: StateResource[];

  /** `exported` is the parsed output of `pulumi stack export`. */
  constructor(exported: unknown) {
    const { resources = [] } = exportSchema.parse(exported).deployment ?? {};
    this.resources = resources.flatMap(({ delete: isReplaced, ...resource }) => {
      if (isReplaced) return [];
      const { type, name } = parseUrn(resource.urn);
      const secretInputs: StateResource["secretInputs"] = [];
      const inputs = unwrapSecrets(resource.inputs, secretInputs) as Properties;
      return { ...resource, type, name, inputs, outputs: unwrapSecrets(resource.outputs) as Properties, secretInputs };
    });
  }

  /** Returns the kubeadm-ha components of a class, such as `KubeadmCluster`. */
  listComponents(className: string): StateResource[] {
    return this.resources.filter(({ urn }) => classOf(urn) === className);
  }

  findComponent(className: string, name: string): StateResource | undefined {
    return this.listComponents(className).find((each) => each.name === name);
  }

  listChildren(parent?: string): StateResource[] {
    return this.resources.filter((each) => each.parent === parent);
  }

  /** Returns the value of the StateRecord `name` below the component with the URN `parent`. */
  findRecord(parent: string | undefined, name: string): unknown {
    return this.listChildren(parent).find((each) => each.name === `${name}-record`)?.outputs.record;
  }
}

/** Reads the state of a stack, by default of the selected stack. Secrets stay encrypted unless they are requested. */
export async function readStackState(stack?: string, { showSecrets = false } = {}): Promise<StackState> {
  const flags = showSecrets ? ["--show-secrets"] : [];
  return new StackState(JSON.parse(await pulumi(["stack", "export", ...flags, ...stackFlag(stack)])));
}

/** Replaces each decrypted secret with its value, and adds it to `found`. */
function unwrapSecrets(value: unknown, found: StateResource["secretInputs"] = [], key = ""): unknown {
  if (typeof value !== "object" || value === null) return value;
  if (Array.isArray(value)) return value.map((item, index) => unwrapSecrets(item, found, `${index}`));
  if (secretSignature in value && "plaintext" in value) {
    const plain = unwrapSecrets(JSON.parse(`${value.plaintext}`));
    found.push([key, plain]);
    return plain;
  }
  return Object.fromEntries(Object.entries(value).map(([name, item]) => [name, unwrapSecrets(item, found, name)]));
}
