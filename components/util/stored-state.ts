// The stack's state, as the components read it during an operation. During `pulumi up --refresh`, this is the state
// from before the refresh.

import { memoize } from "./memoize";
import { storedOutputs } from "./sdk-internals";
import { classOf, parseUrn, toRelativeUrn, type Urn } from "./urn";

export type Outputs = Record<string, unknown>;

export interface StoredResource extends Urn {
  urn: string;
  /** Pulumi has unwrapped the secrets. */
  outputs: Outputs;
  /** The `triggers` of a Command. Empty for any other resource. */
  triggers: unknown[];
}

type Entries = [urn: string, outputs: unknown][];

export class StoredState {
  readonly resources: StoredResource[];
  private readonly byRelativeUrn: Map<string, StoredResource>;

  constructor(entries: Entries) {
    this.resources = entries.map(([urn, found]) => {
      const outputs = (found ?? {}) as Outputs;
      return { ...parseUrn(urn), urn, outputs, triggers: Array.isArray(outputs.triggers) ? outputs.triggers : [] };
    });
    this.byRelativeUrn = new Map(this.resources.map((each) => [toRelativeUrn(each), each]));
  }

  find(urn: Pick<Urn, "qualifiedType" | "name">): StoredResource | undefined {
    return this.byRelativeUrn.get(toRelativeUrn(urn));
  }

  /** Returns the resources whose qualified type matches. */
  select(pattern: RegExp): StoredResource[] {
    return this.resources.filter(({ qualifiedType }) => pattern.test(qualifiedType));
  }

  /** Returns the kubeadm-ha components of these classes, such as `KubeadmCluster`. */
  listComponents(...classNames: string[]): StoredResource[] {
    return this.resources.filter(({ urn }) => classNames.includes(classOf(urn) ?? ""));
  }

  /** Returns the value of the StateRecord `name`, whose parent has the qualified type `parentType`. */
  findRecord(parentType: string, name: string): unknown {
    const qualifiedType = `${parentType}$kubeadm-ha:index:StateRecord`;
    return this.find({ qualifiedType, name: `${name}-record` })?.outputs.record;
  }
}

const indexState = memoize((entries: Entries) => new StoredState(entries));

/** The first call of an operation reads the whole state, which is slow in a large stack. */
export async function readStoredState(): Promise<StoredState> {
  return indexState(await storedOutputs());
}
