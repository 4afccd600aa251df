// Evaluates the node affinity of a PersistentVolume.
// https://kubernetes.io/docs/reference/kubernetes-api/common-definitions/node-selector-requirement/

interface Requirement {
  key: string;
  operator: "In" | "NotIn" | "Exists" | "DoesNotExist" | "Gt" | "Lt";
  values?: string[];
}

export interface NodeSelector {
  nodeSelectorTerms: { matchExpressions?: Requirement[]; matchFields?: Requirement[] }[];
}

export interface SelectedNode {
  name: string;
  labels: Record<string, string | undefined>;
}

/** A node must satisfy every requirement of one term. An empty term matches no node. The only field is the name. */
export function matchesNode({ nodeSelectorTerms }: NodeSelector, { name, labels }: SelectedNode): boolean {
  return nodeSelectorTerms.some(
    ({ matchExpressions = [], matchFields = [] }) =>
      matchExpressions.length + matchFields.length > 0 &&
      matchExpressions.every((each) => isSatisfied(each, labels[each.key])) &&
      matchFields.every((each) => isSatisfied(each, name)),
  );
}

function isSatisfied({ operator, values = [] }: Requirement, value?: string): boolean {
  if (value === undefined) return operator === "NotIn" || operator === "DoesNotExist";
  switch (operator) {
    case "In":
      return values.includes(value);
    case "NotIn":
      return !values.includes(value);
    case "Gt":
      return Number(value) > Number(values[0]);
    case "Lt":
      return Number(value) < Number(values[0]);
    default:
      return operator === "Exists";
  }
}
