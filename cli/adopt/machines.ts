import { releaseOf, supportedVersions } from "../../components/kubeadm/versions/supported";
import type { ClusterFacts, Json, NodeFacts } from "./facts";

/** A machine of the cluster, as its Node tells. */
export interface Machine {
  /** Its Node's name. */
  name: string;
  /** Where the others reach it, and who logs in. */
  address: string;
  /** The same of the other family of addresses. */
  secondAddress?: string;
  /** Whether it is a control plane. */
  controlPlane: boolean;
  /** Whether its Node is Ready. */
  ready: boolean;
  /** Whether its Node keeps ordinary pods away. */
  tainted: boolean;
  /** The zone that its Node names. */
  zone?: string;
  /** The region that its Node names. */
  region?: string;
}

/** Flags of a kubelet that kubeadm writes, now or in earlier versions, or that a stack has an option for. */
const kubeletFlags = [
  ...["cgroup-driver", "cloud-provider", "container-runtime", "container-runtime-endpoint", "hostname-override"],
  ...["network-plugin", "node-ip", "node-labels", "pod-infra-container-image", "provider-id", "register-with-taints"],
  "resolv-conf",
];

const role = "node-role.kubernetes.io/control-plane";

/** The machines of a cluster, in the order of their names. Pure. */
export function machinesOf({ nodes }: Pick<ClusterFacts, "nodes">): Machine[] {
  return nodes
    .map(({ metadata, spec, status }: Json) => {
      const labels = metadata.labels ?? {};
      const [address = "", secondAddress] = (status.addresses ?? [])
        .filter(({ type }: Json) => type === "InternalIP")
        .map((each: Json) => each.address);
      return {
        name: metadata.name,
        address,
        secondAddress,
        controlPlane: role in labels,
        ready: (status.conditions ?? []).some(({ type, status }: Json) => type === "Ready" && status === "True"),
        tainted: (spec.taints ?? []).some(({ key }: Json) => key === role),
        zone: labels["topology.kubernetes.io/zone"],
        region: labels["topology.kubernetes.io/region"],
      };
    })
    .sort((a, b) => a.name.localeCompare(b.name, "en", { numeric: true }));
}

/** What came of a look at a machine: facts, or why there are none. */
export type InspectedMachine = Record<string, NodeFacts | string>;

/** Whatever keeps a cluster from being taken over, all of it, each with what to do. Pure. */
export function problemsOf({ configuration }: ClusterFacts, machines: Machine[], looked: InspectedMachine): string[] {
  const controlPlanes = machines.filter(({ controlPlane }) => controlPlane);
  const endpoint: string = configuration.controlPlaneEndpoint ?? "";
  const host = endpoint.replace(/:\d+$/, "").replace(/^\[(.*)\]$/, "$1");
  const behind = machines.find(({ address, name }) => host === address || host === name);
  const problems: string[] = [];
  if (![3, 5, 7].includes(controlPlanes.length))
    problems.push(`it has ${controlPlanes.length} control planes; expected 3, 5 or 7: join or remove one first`);
  const version: string = configuration.kubernetesVersion.replace(/^v/, "");
  if (releaseOf(version) === undefined)
    problems.push(`it has Kubernetes ${version}; expected: ${supportedVersions()}: upgrade it by kubeadm first`);
  if (!configuration.networking?.podSubnet)
    problems.push(
      "it was made without a range for pods; expected: that of its network as networking.podSubnet in kubeadm's " +
        "configuration: 'kubectl -n kube-system edit configmap kubeadm-config'",
    );
  if (endpoint === "")
    problems.push(
      "it has no controlPlaneEndpoint, so that every machine knows the first control plane alone; expected: the " +
        "address of a load balancer, which kubeadm takes only when a cluster is made",
    );
  for (const [part, { extraArgs }] of Object.entries({
    "the API server": configuration.apiServer ?? {},
    "the controller-manager": configuration.controllerManager ?? {},
    "the scheduler": configuration.scheduler ?? {},
    etcd: configuration.etcd?.local ?? {},
  })) {
    const names: string[] = Array.isArray(extraArgs) ? extraArgs.map(({ name }: Json) => name) : [];
    const twice = names.filter((name, i) => names.indexOf(name) !== i);
    if (twice.length > 0)
      problems.push(`${part} has --${twice[0]} more than once; expected: once, for a stack's file has it once`);
  }
  if (behind) problems.push(`its endpoint ${endpoint} is ${behind.name} itself; expected: a load balancer`);
  return [...problems, ...machines.flatMap((machine) => ofMachine(machine, looked[machine.name], configuration))];
}

function ofMachine({ name, controlPlane, ready }: Machine, facts: NodeFacts | string, { etcd }: Json): string[] {
  const problems = ready ? [] : ["its Node is not Ready; it has to be, to be compared with its configuration"];
  const say = () => problems.map((problem) => `${name}: ${problem}`);
  if (typeof facts === "string") {
    problems.push(`${facts}; expected: a login by ssh with your own keys and known hosts, as root or with sudo`);
    return say();
  }
  if (facts.ours) problems.push("kubeadm-ha made it; it is in the list of another stack");
  if (facts.node !== name) problems.push(`it is ${facts.node || "no node"} in its cluster; expected: ${name}`);
  if (facts.hostKey === "") problems.push("its sshd names no host key");
  if (facts.missing.length > 0) problems.push(`not installed: ${facts.missing.join(", ")}`);
  if (!facts.socket) problems.push("containerd does not listen at /run/containerd/containerd.sock; no other is known");
  const others = Object.keys(facts.kubeletFlags).filter((flag) => !kubeletFlags.includes(flag));
  if (others.length > 0)
    problems.push(
      `its kubelet is started with --${others.join(", --")}, which the first change would end; expected: in the ` +
        "kubelet's configuration, out of /var/lib/kubelet/kubeadm-flags.env",
    );
  if (!controlPlane) return say();
  const { "secure-port": port = "6443", "encryption-provider-config": keys } = facts.flags;
  if (port !== "6443") problems.push(`its API server listens at port ${port}; expected: 6443`);
  if (keys !== undefined)
    problems.push(
      `its API server encrypts by ${keys}, whose keys nobody else has; expected: no encryption, to begin with`,
    );
  if (facts.keyless.length > 0)
    problems.push(
      `not below /etc/kubernetes/pki: ${facts.keyless.join(", ")}; machines that join later need the keys of all CAs`,
    );
  if (!facts.etcd && !etcd?.external) problems.push("it has no member of etcd");
  return say();
}
