// Finds the nodes whose CoreDNS pod is not ready. Other nodes answer their queries, so these are notes.

import type { Json } from "../json";
import type { GetAll } from "./extensions";
import type { ApiFacts } from "./facts";
import type { Note } from "./finding";

const pods = "/api/v1/namespaces/kube-system/pods?resourceVersion=0&labelSelector=k8s-app%3Dkube-dns";

/** Lists the pods only if some are unavailable, because a large cluster has many. */
export async function dnsNotes(
  getAll: GetAll,
  { dnsIsIncomplete, nodes = [] }: Pick<ApiFacts, "dnsIsIncomplete" | "nodes">,
): Promise<Note[]> {
  if (!dnsIsIncomplete) return [];
  const [list] = await getAll([pods]).catch(() => []);
  const fix = "run 'kubectl -n kube-system describe pods -l k8s-app=kube-dns' to find the reason";
  if (list === undefined) return [{ on: "API", kind: "dns-pod-down", found: "some CoreDNS pods are not ready", fix }];
  const unready = new Set(list.items.filter(isUnready).map(({ spec }: Json) => spec.nodeName));
  return nodes
    .filter(({ name, ready }) => ready && unready.has(name))
    .map(({ name }) => ({ on: name, kind: "dns-pod-down", found: "the CoreDNS pod is not ready", fix }));
}

function isUnready({ metadata, status }: Json): boolean {
  const isReady = status.conditions?.some(({ type, status }: Json) => type === "Ready" && status === "True");
  return !isReady && metadata.deletionTimestamp === undefined;
}
