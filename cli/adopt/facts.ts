import { parse } from "yaml";
import { collect, decodeFacts, isComplete } from "../lib/facts/collect";
import { type NodeFacts, nodeFacts } from "../lib/facts/node";
import type { Json } from "../lib/json";
import type { CommandResult, OwnLogin } from "../lib/ssh/ssh";

/** Collects a node's facts and settings. Returns an error message if that fails. */
export async function inspectNode(login: OwnLogin): Promise<NodeFacts | string> {
  const error = ({ stderr }: CommandResult): string =>
    stderr.split("\n").slice(-2).join(" ") || "the connection closed without an error message";
  const first = await collect(login, "node");
  const facts = nodeFacts(first.stdout);
  if (facts === undefined)
    return `${error(first)}; expected: SSH access with your own keys and known_hosts, as root or with sudo`;
  if (facts.missing.length > 0) return facts;
  const second = await collect(login, "settings");
  const documents = documentsIn(second.stdout);
  return documents
    ? { ...facts, documents }
    : `cannot read the settings of its kubelet and static pods: ${error(second)}`;
}

/** The objects read from the cluster's API. */
export interface ClusterFacts {
  nodes: Json[];
  /** kubeadm's ClusterConfiguration. */
  configuration: Json;
  /** The cluster-wide KubeletConfiguration. */
  kubelet: Json;
  /** The KubeProxyConfiguration. */
  kubeProxy: Json;
  /** The pod spec of the kube-proxy DaemonSet. Undefined if the cluster runs without kube-proxy. */
  kubeProxyPod?: Json;
  /** All documents that node.sh prints, by name. */
  documents?: Record<string, Json>;
}

/** Parses the output of `node.sh cluster`. Returns undefined if the Nodes or kubeadm-config are missing. */
export function clusterFacts(text: string): ClusterFacts | undefined {
  const documents = documentsIn(text) ?? {};
  const { nodes, "kubeadm-config": configuration, "kubelet-config": kubelet, "kube-proxy": kubeProxy } = documents;
  if (!nodes?.items || !configuration) return undefined;
  return {
    nodes: nodes.items,
    configuration,
    kubelet: kubelet ?? {},
    kubeProxy: kubeProxy ?? {},
    kubeProxyPod: documents["kube-proxy-pod"],
    documents,
  };
}

/** Parses the `document` lines of a script's output. Returns undefined if the output is incomplete. */
function documentsIn(text: string): Record<string, Json> | undefined {
  if (!isComplete(text)) return undefined;
  // Kubernetes accepts a key that was added to a file a second time, and uses the last value.
  const options = { uniqueKeys: false, prettyErrors: false };
  return Object.fromEntries(
    Object.entries(decodeFacts(text, "document"))
      .filter(([, document]) => document !== "")
      .map(([name, document]) => [name, parse(document, options)]),
  );
}
