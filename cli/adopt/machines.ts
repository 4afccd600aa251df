import { hostOf } from "../../components/kubeadm/cluster-configuration";
import { releaseOf, supportedVersions } from "../../components/kubeadm/versions/supported";
import { clusterSizes } from "../../components/util/quorum";
import { parseEncryption } from "../lib/new-stack/encryption";
import type { ClusterFacts, InspectedNode } from "./facts";
import type { ClusterConfiguration } from "./objects";

/** A machine of the cluster, as described by its Node object. */
export interface Machine {
  name: string;
  /** The Node's first InternalIP. It is also used for SSH. */
  address: string;
  /** The InternalIP of the other IP family, in a dual-stack cluster. */
  secondAddress?: string;
  controlPlane: boolean;
  ready: boolean;
  /** Whether the Node has the control-plane taint. */
  tainted: boolean;
  zone?: string;
  region?: string;
}

/**
 * The kubelet flags that `kubeadm-ha adopt` accepts on an existing node. Either kubeadm writes the flag itself, or the
 * stack configuration has an option for it.
 */
const kubeletFlags = [
  ...["cgroup-driver", "cloud-provider", "container-runtime", "container-runtime-endpoint", "hostname-override"],
  ...["network-plugin", "node-ip", "node-labels", "pod-infra-container-image", "provider-id", "register-with-taints"],
  "resolv-conf",
];

const role = "node-role.kubernetes.io/control-plane";

/** Returns the machines of a cluster, sorted by name. */
export function listNodeMachines({ nodes }: Pick<ClusterFacts, "nodes">): Machine[] {
  return nodes
    .map(({ metadata, spec, status }) => {
      const labels = metadata.labels ?? {};
      const [address = "", secondAddress] = (status.addresses ?? [])
        .filter(({ type }) => type === "InternalIP")
        .map((each) => each.address);
      return {
        name: metadata.name,
        address,
        secondAddress,
        controlPlane: role in labels,
        ready: (status.conditions ?? []).some(({ type, status }) => type === "Ready" && status === "True"),
        tainted: (spec.taints ?? []).some(({ key }) => key === role),
        zone: labels["topology.kubernetes.io/zone"],
        region: labels["topology.kubernetes.io/region"],
      };
    })
    .sort((a, b) => a.name.localeCompare(b.name, "en", { numeric: true }));
}

/** The facts of each machine by name, or an error message if the machine could not be inspected. */
export type InspectedMachine = Record<string, InspectedNode | string>;

/** Returns every problem that prevents the adoption of a cluster. */
export function findAdoptionProblems(
  { configuration }: ClusterFacts,
  machines: Machine[],
  inspected: InspectedMachine,
): string[] {
  const controlPlanes = machines.filter(({ controlPlane }) => controlPlane);
  const endpoint = configuration.controlPlaneEndpoint ?? "";
  const host = hostOf(endpoint);
  const behind = machines.find(({ address, name }) => host === address || host === name);
  const problems: string[] = [];
  if (!clusterSizes.includes(controlPlanes.length))
    problems.push(
      `the number of control-plane nodes is ${controlPlanes.length}; expected: 3, 5 or 7; join or remove nodes first`,
    );
  const version = configuration.kubernetesVersion.replace(/^v/, "");
  if (releaseOf(version) === undefined)
    problems.push(
      `the cluster runs Kubernetes ${version}; expected: ${supportedVersions()}; upgrade it with kubeadm first`,
    );
  if (!configuration.networking?.podSubnet)
    problems.push(
      "the cluster was created without a pod CIDR; set networking.podSubnet to the CIDR of its pod network with " +
        "'kubectl -n kube-system edit configmap kubeadm-config'",
    );
  if (endpoint === "")
    problems.push(
      "the cluster has no controlPlaneEndpoint, so every node connects only to the first control-plane node; " +
        "expected: the address of a load balancer, which kubeadm accepts only when it creates a cluster",
    );
  for (const [part, { extraArgs }] of Object.entries({
    "the API server": configuration.apiServer ?? {},
    "the controller-manager": configuration.controllerManager ?? {},
    "the scheduler": configuration.scheduler ?? {},
    etcd: configuration.etcd?.local ?? {},
  })) {
    const names = Array.isArray(extraArgs) ? extraArgs.map(({ name }) => name) : [];
    const twice = names.filter((name, i) => names.indexOf(name) !== i);
    if (twice.length > 0)
      problems.push(
        `${part} has --${twice[0]} more than once; the stack configuration supports only one value per flag`,
      );
  }
  if (behind)
    problems.push(`the endpoint ${endpoint} points directly to the node ${behind.name}; expected: a load balancer`);
  const encryptions = controlPlanes
    .map(({ name }) => inspected[name])
    .flatMap((facts) =>
      typeof facts === "string" ? [] : [JSON.stringify(parseEncryption(facts.documents.encryption))],
    );
  if (new Set(encryptions).size > 1)
    problems.push("the API servers have different encryption keys; finish the key rotation first");
  return [...problems, ...machines.flatMap((machine) => ofMachine(machine, inspected[machine.name], configuration))];
}

function ofMachine(
  { name, controlPlane, ready }: Machine,
  facts: InspectedNode | string,
  { etcd }: ClusterConfiguration,
): string[] {
  const problems = ready
    ? []
    : ["the Node is not Ready; it must be Ready so that it can be compared with its configuration"];
  const withName = () => problems.map((problem) => `${name}: ${problem}`);
  if (typeof facts === "string") {
    problems.push(facts);
    return withName();
  }
  if (facts.ours) problems.push("the machine is already managed by another kubeadm-ha stack");
  if (facts.node !== name)
    problems.push(`the node name in the kubelet's certificate is ${facts.node || "missing"}; expected: ${name}`);
  if (facts.hostKey === "") problems.push("no SSH host key was found in the sshd configuration");
  if (facts.missing.length > 0) problems.push(`not installed: ${facts.missing.join(", ")}`);
  if (!facts.socket)
    problems.push(
      "containerd is not listening on /run/containerd/containerd.sock; no other runtime or socket is supported",
    );
  const others = Object.keys(facts.kubeletFlags).filter((flag) => !kubeletFlags.includes(flag));
  if (others.length > 0)
    problems.push(
      `the kubelet runs with --${others.join(", --")}, which the first configuration change would remove; move ` +
        "these settings from /var/lib/kubelet/kubeadm-flags.env to the kubelet configuration",
    );
  if (!controlPlane) return withName();
  const { "secure-port": port = "6443", "encryption-provider-config": keys } = facts.flags;
  if (port !== "6443") problems.push(`the API server listens on port ${port}; expected: 6443`);
  const { encryption } = facts.documents;
  const found = keys === undefined && encryption === undefined ? undefined : parseEncryption(encryption);
  if (typeof found === "string") problems.push(`the encryption configuration ${keys ?? "of the API server"} ${found}`);
  if (facts.keyless.length > 0)
    problems.push(
      `missing from /etc/kubernetes/pki: ${facts.keyless.join(", ")}; nodes that join later need the keys of all CAs`,
    );
  // After a manual restore, the manifest often points to a new directory. Returning to the old one would lose data.
  const [live, recorded] = [facts.documents.etcd, facts.documents["kubeadm-etcd"]].map(
    (pod) => pod?.spec?.volumes?.find((volume) => volume.name === "etcd-data")?.hostPath?.path,
  );
  if (live !== recorded)
    problems.push(
      `etcd has its data in ${live}, but the kubeadm-config ConfigMap has the dataDir ${recorded}; ` +
        "correct the ConfigMap",
    );
  if (!facts.etcd && !etcd?.external)
    problems.push("the node runs no etcd member, and the cluster has no external etcd");
  return withName();
}
