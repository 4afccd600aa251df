import { parse } from "yaml";

/** What a node says of itself: `cli/adopt/collect-facts.sh`. */
export interface NodeFacts {
  /** The name that its kubelet has in the cluster. */
  node: string;
  /** The version of its kubeadm, such as `v1.37.2`. */
  version: string;
  /** Its public host key, type and key. */
  hostKey: string;
  /** Programs that are not there. */
  missing: string[];
  /** Whether containerd listens where kubeadm looks for it. */
  socket: boolean;
  /** Whether kubeadm-ha made it. */
  ours: boolean;
  /** The flags of its API server, by name; none where it is a worker. */
  flags: Record<string, string>;
  /** The flags that kubeadm keeps for its kubelet, by name. */
  kubeletFlags: Record<string, string>;
  /** Keys that control planes share and that it has not, below `/etc/kubernetes/pki`. */
  keyless: string[];
  /** Whether it has a member of etcd. */
  etcd: boolean;
}

/** What the cluster says of itself. */
export interface ClusterFacts {
  /** Its Nodes, as the API has them. */
  nodes: Json[];
  /** kubeadm's ClusterConfiguration. */
  configuration: Json;
  /** The KubeletConfiguration of all. */
  kubelet: Json;
  /** The KubeProxyConfiguration. */
  kubeProxy: Json;
}

// biome-ignore lint/suspicious/noExplicitAny: as Kubernetes has it
export type Json = any;

/** The facts of a node, of what the script printed; undefined where that is not whole. Pure. */
export function nodeFacts(text: string): NodeFacts | undefined {
  const lines = text.split("\n").map((line) => line.split(" "));
  const of = (word: string) => lines.filter(([first]) => first === word).map(([, ...values]) => values);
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
  };
}

/** The facts of the cluster, of what the script printed on a control plane; undefined where it has none. Pure. */
export function clusterFacts(text: string): ClusterFacts | undefined {
  const documents = Object.fromEntries(
    [...text.matchAll(/^document (\S+) (\S+)$/gm)].map(([, name, base64]) => [
      name,
      parse(`${Buffer.from(base64, "base64")}`),
    ]),
  );
  const { nodes, "kubeadm-config": configuration, "kubelet-config": kubelet, "kube-proxy": kubeProxy } = documents;
  if (!nodes?.items || !configuration) return undefined;
  return { nodes: nodes.items, configuration, kubelet: kubelet ?? {}, kubeProxy: kubeProxy ?? {} };
}
