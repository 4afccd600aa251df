import type { Json } from "../json";
import { factLines, isComplete } from "./collect";

/** The facts that node.sh collects on a node. */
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
  /** The documents that settings.sh prints, by name. */
  documents: Record<string, Json>;
}

/** Parses the output of node.sh. Returns undefined if the output is incomplete. */
export function nodeFacts(text: string): NodeFacts | undefined {
  const of = factLines(text);
  const flags = (word: string) => Object.fromEntries(of(word).map(([name, ...value]) => [name, value.join(" ")]));
  if (!isComplete(text)) return undefined;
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
