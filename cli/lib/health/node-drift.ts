// Compares the labels and taints of Nodes with those that the stack last applied.

import type { Json } from "../json";
import type { Listed, NodeFacts } from "./facts";

/** `managed` has the lines "NODE|TAINTS|LABELS" of membership/managed-labels.sh. */
export function findRemovedMarks(managed = ""): (node: Json) => string[] {
  const lines = new Map(managed.split("\n").map((line) => [line.split("|")[0], line.split("|")]));
  return ({ metadata, spec }) => {
    const [, taints = [], labels = []] = lines.get(metadata.name)?.map((list) => list.split(",").filter(Boolean)) ?? [];
    const present = (spec?.taints ?? []).map(({ key, value = "", effect }: Json) => `${key}=${value}:${effect}`);
    // An agent removes its own startup taint, such as node.cilium.io/agent-not-ready.
    const lasting = taints.filter((taint) => !/not-?ready/i.test(taint));
    return [
      ...labels.filter((key) => !(key in (metadata.labels ?? {}))).map((key) => `the label ${key}`),
      ...lasting.filter((taint) => !present.includes(taint)).map((taint) => `the taint ${taint.replace("=:", ":")}`),
    ];
  };
}

export function describeNodeDrift({ role }: Listed, { controlPlane, lacks = [] }: NodeFacts): string | undefined {
  const label = role === "control-plane" && !controlPlane ? ["the label node-role.kubernetes.io/control-plane"] : [];
  const all = [...label, ...lacks];
  return all.length === 0 ? undefined : `the Node lacks ${all.join(", ")}`;
}
