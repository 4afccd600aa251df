import { parse } from "yaml";
import type { SshRoute } from "../../components/remote/ssh-files";
import { factLines, standalone } from "../facts";
import { type CommandResult, type OwnLogin, onMachine } from "../ssh";

/** Runs collect-facts.sh on a machine. `more` selects additional facts. */
export function collectFacts(login: SshRoute | OwnLogin, more?: "cluster" | "host"): Promise<CommandResult> {
  return onMachine(login, { text: standalone("cli/adopt/collect-facts.sh"), args: more && [more], limit: 60 });
}

/** Runs collect-facts.sh and collect-settings.sh on a node. Returns an error message if either fails. */
export async function inspectNode(login: OwnLogin): Promise<NodeFacts | string> {
  const error = ({ stderr }: CommandResult): string =>
    stderr.split("\n").slice(-2).join(" ") || "the connection closed without an error message";
  const first = await collectFacts(login);
  const facts = nodeFacts(first.stdout);
  if (facts === undefined)
    return `${error(first)}; expected: SSH access with your own keys and known_hosts, as root or with sudo`;
  if (facts.missing.length > 0) return facts;
  const second = await onMachine(login, { text: standalone("cli/adopt/collect-settings.sh"), limit: 60 });
  const documents = documentsIn(second.stdout);
  return documents
    ? { ...facts, documents }
    : `cannot read the settings of its kubelet and static pods: ${error(second)}`;
}

/** The facts that `cli/adopt/collect-facts.sh` collects on a node. */
export interface NodeFacts {
  /** The node name in the kubelet's client certificate. */
  node: string;
  /** The version of kubeadm, such as `v1.37.2`. */
  version: string;
  /** The public SSH host key, as `TYPE KEY`. */
  hostKey: string;
  /** The required binaries that are not installed. */
  missing: string[];
  /** Whether containerd's socket is at the default path. */
  socket: boolean;
  /** Whether kubeadm-ha already manages the node. */
  ours: boolean;
  /** The kube-apiserver flags, by name. Empty on a worker. */
  flags: Record<string, string>;
  /** The kubelet flags in kubeadm-flags.env, by name. */
  kubeletFlags: Record<string, string>;
  /** The files that all control-plane nodes share but this node lacks, relative to `/etc/kubernetes/pki`. */
  keyless: string[];
  /** Whether the node runs an etcd member. */
  etcd: boolean;
  /** The documents that collect-settings.sh prints, by name. */
  documents: Record<string, Json>;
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
  /** All documents that collect-facts.sh prints, by name. */
  documents?: Record<string, Json>;
}

// biome-ignore lint/suspicious/noExplicitAny: untyped Kubernetes objects
export type Json = any;

/** Parses the output of collect-facts.sh. Returns undefined if the output is incomplete. */
export function nodeFacts(text: string): NodeFacts | undefined {
  const of = factLines(text);
  const flags = (word: string) => Object.fromEntries(of(word).map(([name, ...value]) => [name, value.join(" ")]));
  if (of("end").length === 0) return undefined;
  return {
    node: of("node")[0]?.[0] ?? "",
    version: of("version")[0]?.[0] ?? "",
    hostKey: of("host-key")[0]?.join(" ") ?? "",
    missing: of("missing").map(([program]) => program),
    socket: of("socket").length > 0,
    ours: of("ours").length > 0,
    flags: flags("flag"),
    kubeletFlags: flags("kubelet-flag"),
    keyless: of("keyless").map(([file]) => file),
    etcd: of("etcd").length > 0,
    documents: {},
  };
}

/** Parses the output of `collect-facts.sh cluster`. Returns undefined if the Nodes or kubeadm-config are missing. */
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
  if (!/^end$/m.test(text)) return undefined;
  // Kubernetes accepts a key that was added to a file a second time, and uses the last value.
  const options = { uniqueKeys: false, prettyErrors: false };
  return Object.fromEntries(
    [...text.matchAll(/^document (\S+) (\S+)$/gm)].map(([, name, base64]) => [
      name,
      parse(`${Buffer.from(base64, "base64")}`, options),
    ]),
  );
}
