import { parse } from "yaml";
import { collect, decodeFacts, isComplete } from "../lib/facts/collect";
import { type NodeFacts, nodeFacts } from "../lib/facts/node";
import type { CommandResult, OwnLogin } from "../lib/ssh/ssh";
import type {
  ClusterConfiguration,
  ConfigMap,
  KubeletConfiguration,
  KubeProxyConfiguration,
  NodeObject,
  Pod,
  PodSpec,
} from "./objects";

export type StaticPod = "kube-apiserver" | "kube-controller-manager" | "kube-scheduler" | "etcd";

/** The documents that settings.sh prints. Its header describes them. */
interface NodeDocuments extends Partial<Record<StaticPod | `kubeadm-${StaticPod}`, Pod>> {
  kubelet?: KubeletConfiguration;
  "kubelet-flags"?: string[];
  sans?: string[];
  encryption?: unknown;
}

export interface InspectedNode extends Omit<NodeFacts, "documents"> {
  documents: NodeDocuments;
}

/** Collects a node's facts and settings. Returns an error message if that fails. */
export async function inspectNode(login: OwnLogin): Promise<InspectedNode | string> {
  const error = ({ stderr }: CommandResult): string =>
    stderr.split("\n").slice(-2).join(" ") || "the connection closed without an error message";
  const first = await collect(login, "node");
  const facts = nodeFacts(first.stdout);
  if (facts === undefined)
    return `${error(first)}; expected: SSH access with your own keys and known_hosts, as root or with sudo`;
  if (facts.missing.length > 0) return facts;
  const second = await collect(login, "settings");
  const documents = parseDocuments<NodeDocuments>(second.stdout);
  return documents
    ? { ...facts, documents }
    : `cannot read the settings of its kubelet and static pods: ${error(second)}`;
}

/** The documents that `node.sh cluster` prints. A document is undefined if its object does not exist. */
interface ClusterDocuments {
  nodes?: { items?: NodeObject[] };
  "kubeadm-config"?: ClusterConfiguration;
  "kubelet-config"?: KubeletConfiguration;
  "kube-proxy"?: KubeProxyConfiguration;
  "kube-proxy-pod"?: PodSpec;
  allowlist?: ConfigMap;
  "managed-labels"?: ConfigMap;
  /** The names of the add-ons' inventory ConfigMaps. */
  addons?: string[];
  /** The data of the extension-apiserver-authentication ConfigMap. */
  aggregation?: ConfigMap["data"];
  /** The name of Flannel's DaemonSet. */
  flannel?: string;
  "flannel-config"?: { Backend?: { MTU?: number } };
  /** Set if the cluster enforces NetworkPolicy beside flannel. */
  "policy-engine"?: string;
  /** The name of the DaemonSet that runs CoreDNS on every node. */
  dns?: string;
}

/** The objects read from the cluster's API. */
export interface ClusterFacts {
  nodes: NodeObject[];
  configuration: ClusterConfiguration;
  /** The cluster-wide configuration. A node's own file can differ. */
  kubelet: KubeletConfiguration;
  kubeProxy: KubeProxyConfiguration;
  /** The pod spec of the kube-proxy DaemonSet. Undefined if the cluster runs without kube-proxy. */
  kubeProxyPod?: PodSpec;
  documents?: ClusterDocuments;
}

/** Parses the output of `node.sh cluster`. Returns undefined if the Nodes or kubeadm-config are missing. */
export function clusterFacts(text: string): ClusterFacts | undefined {
  const documents = parseDocuments<ClusterDocuments>(text) ?? {};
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
function parseDocuments<Documents>(text: string): Documents | undefined {
  if (!isComplete(text)) return undefined;
  // Kubernetes accepts a key that was added to a file a second time, and uses the last value.
  const options = { uniqueKeys: false, prettyErrors: false };
  return Object.fromEntries(
    Object.entries(decodeFacts(text, "document"))
      .filter(([, document]) => document !== "")
      .map(([name, document]) => [name, parse(document, options)]),
  ) as Documents;
}
