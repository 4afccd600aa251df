// Explains why the cluster's own pods do not run. Their effects have their own findings, so these are notes.

import type { Json } from "../json";
import type { GetAll } from "./extensions";
import type { ApiFacts } from "./facts";
import type { Note } from "./finding";

export const policyEngine = { namespace: "kube-flannel", name: "kube-router", selector: "k8s-app=kube-router" };

/** The DaemonSets whose pods are listed if some are unavailable. */
export const systemDaemonSets = [
  { namespace: "kube-system", name: "kube-proxy", selector: "k8s-app=kube-proxy" },
  { namespace: "kube-flannel", name: "flannel", selector: "app=flannel" },
  policyEngine,
];

export const podsPath = (namespace: string, selector: string): string =>
  `/api/v1/namespaces/${namespace}/pods?resourceVersion=0&labelSelector=${encodeURIComponent(selector)}`;

/** Lists the pods of a workload only if some are unavailable, because a large cluster has many. */
export async function systemPodNotes(
  getAll: GetAll,
  { dnsIsIncomplete, incomplete = [], nodes = [] }: Pick<ApiFacts, "dnsIsIncomplete" | "incomplete" | "nodes">,
): Promise<Note[]> {
  const paths = systemDaemonSets
    .filter(({ name }) => incomplete.includes(name))
    .map(({ namespace, selector }) => podsPath(namespace, selector));
  const [dns, others] = await Promise.all([
    dnsIsIncomplete ? getAll([podsPath("kube-system", "k8s-app=kube-dns")]).catch(() => []) : [],
    paths.length > 0 ? getAll(paths).catch(() => []) : [],
  ]);
  // The pods of a node that is down have an outdated status.
  const reporting = new Set(nodes.filter(({ isSilent }) => !isSilent).map(({ name }) => name));
  const listUnready = (list?: Json): Json[] =>
    (list?.items ?? []).filter((pod: Json) => isUnready(pod) && reporting.has(pod.spec.nodeName));
  const ready = new Set(nodes.filter((node) => node.ready).map(({ name }) => name));
  const dnsPods = new Map(listUnready(dns[0]).map((pod) => [pod.spec.nodeName, pod]));
  return [
    ...(dnsIsIncomplete && dns[0] === undefined ? [{ ...dnsNote, found: "some CoreDNS pods are not ready" }] : []),
    ...[...dnsPods].filter(([node]) => ready.has(node)).map(([, pod]) => describeDnsPod(pod)),
    ...others.flatMap(listUnready).flatMap(describePod),
  ];
}

const dnsNote = {
  on: "API",
  kind: "dns-pod-down",
  fix: "run 'kubectl -n kube-system describe pods -l k8s-app=kube-dns' to find the reason",
} as const;

function describeDnsPod(pod: Json): Note {
  const { reason, fix = dnsNote.fix } = findWaiting(pod) ?? {};
  return {
    ...dnsNote,
    on: pod.spec.nodeName,
    found: `the CoreDNS pod is not ready${reason ? `: ${reason}` : ""}`,
    fix,
  };
}

function describePod(pod: Json): Note[] {
  const { namespace, name } = pod.metadata;
  const { reason, fix = `run 'kubectl -n ${namespace} describe pod ${name}' for details` } = findWaiting(pod) ?? {};
  return reason
    ? [{ on: pod.spec.nodeName, kind: "pod-waiting", found: `the pod ${name} is waiting: ${reason}`, fix }]
    : [];
}

function findWaiting({ spec, status }: Json): { reason: string; fix?: string } | undefined {
  const containers: Json[] = [...(status.initContainerStatuses ?? []), ...(status.containerStatuses ?? [])];
  const { name, state } = containers.find((each) => each.state?.waiting?.reason) ?? {};
  if (state === undefined) return undefined;
  const { reason } = state.waiting;
  if (!/^(ErrImage|ImagePull)/.test(reason)) return { reason };
  const { image } = [...(spec.initContainers ?? []), ...spec.containers].find((each) => each.name === name) ?? {};
  return {
    reason: `the image ${image} is missing (${reason})`,
    fix:
      `with a bundle, run 'kubeadm-ha repair --rerun software ${spec.nodeName} --yes'; otherwise, check the ` +
      "machine's access to the registry",
  };
}

export function isUnready({ metadata, status }: Json): boolean {
  const isReady = status.conditions?.some(({ type, status }: Json) => type === "Ready" && status === "True");
  return !isReady && metadata.deletionTimestamp === undefined;
}
