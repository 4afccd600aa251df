import { stringify } from "yaml";
import type { Node } from "../machine-spec/node";
import { apiPort } from "../util/ports";
import { sharedConfiguration } from "./cluster-configuration";
import type { JoinCredentials } from "./join-credentials";
import type { KeyRevisions } from "./key-sets";
import { CloudProvider, type ControlPlaneOptions } from "./options";
import { patchesDirectory } from "./patches";
import type { ResolvedOptions } from "./resolved-options";

/** The inputs of a kubeadm configuration other than the node and the user's options. */
export interface JoinContext {
  /** The client URLs of an external etcd. If unset, etcd is stacked. */
  etcd?: string[];
  /** Overrides the etcd image tag that kubeadm would choose. */
  etcdTag?: string;
  /** The bootstrap token and certificate key for joining nodes. If unset, kubeadm's token expires after one second. */
  credentials?: JoinCredentials;
  /** The CA bundle that pods use to verify API servers, relative to `/etc/kubernetes/pki`. Defaults to `ca.crt`. */
  rootCa?: string;
  /** More hosts for the API server certificate, such as the load balancer addresses behind the endpoint's DNS name. */
  alsoAt?: string[];
  /** Set while two key sets are trusted. */
  rotation?: KeyRevisions;
}

const criSocket = "unix:///run/containerd/containerd.sock";
/** The kubeconfig that a joining node uses to discover the cluster. */
export const discoveryKubeconfig = "/etc/kubernetes/discovery.conf";
/** `kubeadm join` must ignore this preflight check, because control-plane/join.sh creates kubelet.conf before it. */
const kubeletConfExistsCheck = "FileAvailable--etc-kubernetes-kubelet.conf";

/**
 * Longer timeouts for kubeadm, because its defaults (such as kubernetesAPICall 1m, etcdAPICall 2m and discovery 5m)
 * assume idle machines. The script that runs kubeadm also has its own time limit.
 * https://kubernetes.io/docs/reference/config-api/kubeadm-config.v1beta4/#kubeadm-k8s-io-v1beta4-Timeouts
 */
export const timeouts = {
  controlPlaneComponentHealthCheck: "10m0s",
  kubeletHealthCheck: "8m0s",
  kubernetesAPICall: "4m0s",
  etcdAPICall: "8m0s",
  tlsBootstrap: "8m0s",
  discovery: "8m0s",
};

/**
 * Longer timeouts for a joining control-plane node. Its new etcd member may have to receive gigabytes of data first.
 * Until then, the node's API server does not work and the Node cannot register.
 */
const controlPlaneJoinTimeouts = { controlPlaneComponentHealthCheck: "20m0s", kubernetesAPICall: "20m0s" };

/**
 * Returns the kubelet flag that registers the Node with the control-plane taint. kubeadm adds that taint only after the
 * join, so pods could otherwise be scheduled on the node first. The flag overrides `registerWithTaints` in the
 * KubeletConfiguration, so the flag also includes the taints from that field.
 */
function registrationTaintFlags({ schedulable, kubelet = {} }: ControlPlaneOptions): { name: string; value: string }[] {
  const key = "node-role.kubernetes.io/control-plane";
  const taints: { key: string; value?: string; effect: string }[] = kubelet.registerWithTaints ?? [];
  // The kubelet does not start if two taints have the same key and effect.
  const all = [
    ...taints.filter((own) => own.key !== key || own.effect !== "NoSchedule"),
    { key, effect: "NoSchedule" },
  ];
  const value = all.map(({ key, value = "", effect }) => `${key}=${value}:${effect}`).join(",");
  return schedulable ? [] : [{ name: "register-with-taints", value }];
}

/**
 * The configuration file for `kubeadm init`: the node's InitConfiguration, followed by the cluster, kubelet and
 * kube-proxy configuration.
 */
export function initConfiguration(
  node: Node,
  endpoint: string,
  options: ResolvedOptions,
  { credentials, ...context }: JoinContext = {},
): string {
  return documents(
    {
      apiVersion: "kubeadm.k8s.io/v1beta4",
      kind: "InitConfiguration",
      localAPIEndpoint: { advertiseAddress: node.address, bindPort: apiPort },
      nodeRegistration: nodeRegistration(node, options),
      // kubeadm's bootstrap-token phase cannot be skipped, because it also creates the RBAC rules for joining nodes. If
      // no token is needed, the phase creates a token that expires after one second.
      bootstrapTokens: [credentials ? { token: credentials.token, ttl: "2h0m0s" } : { ttl: "1s" }],
      certificateKey: credentials?.certificateKey,
      patches: { directory: patchesDirectory },
      timeouts,
    },
    ...sharedConfiguration(endpoint, options, context),
  );
}

/** The configuration file for `kubeadm join` on a control-plane node. */
export function joinConfiguration(node: Node, options: ControlPlaneOptions): string {
  const registration = nodeRegistration(node, options);
  return documents({
    apiVersion: "kubeadm.k8s.io/v1beta4",
    kind: "JoinConfiguration",
    controlPlane: { localAPIEndpoint: { advertiseAddress: node.address, bindPort: apiPort } },
    discovery: { file: { kubeConfigPath: discoveryKubeconfig } },
    nodeRegistration: {
      ...registration,
      ignorePreflightErrors: ignored([...(options.ignorePreflightErrors ?? []), kubeletConfExistsCheck]),
      kubeletExtraArgs: [...registration.kubeletExtraArgs, ...registrationTaintFlags(options)],
    },
    patches: { directory: patchesDirectory },
    timeouts: { ...timeouts, ...controlPlaneJoinTimeouts },
  });
}

/** The configuration file for `kubeadm join phase control-plane-prepare download-certs`. */
export function downloadConfiguration(node: Node, certificateKey: string, options: ControlPlaneOptions): string {
  return documents({
    apiVersion: "kubeadm.k8s.io/v1beta4",
    kind: "JoinConfiguration",
    controlPlane: { localAPIEndpoint: { advertiseAddress: node.address, bindPort: apiPort }, certificateKey },
    discovery: { file: { kubeConfigPath: discoveryKubeconfig } },
    nodeRegistration: nodeRegistration(node, options),
    timeouts,
  });
}

/** kubeadm's `nodeRegistration` section. Its `taints` are for a control-plane node, so workers must override them. */
export function nodeRegistration(node: Node, options: ControlPlaneOptions) {
  return {
    name: node.name,
    criSocket,
    imagePullPolicy: "IfNotPresent",
    imagePullSerial: false,
    ignorePreflightErrors: options.ignorePreflightErrors && ignored(options.ignorePreflightErrors),
    kubeletExtraArgs: kubeletFlags(node, options),
    // If `taints` is unset, kubeadm adds its control-plane taint. An empty list means no taints.
    taints: options.schedulable ? [] : undefined,
  };
}

/** Returns the value of `ignorePreflightErrors`. kubeadm rejects a list that has both `all` and other check names. */
function ignored(checks: string[]): string[] {
  return checks.some((check) => check.toLowerCase() === "all") ? ["all"] : checks;
}

/** The Node labels that come from the machine: its own labels, its zone and its region. */
export function machineLabels({ labels, zone, region }: Node): Record<string, string> {
  return {
    ...labels,
    ...(zone ? { "topology.kubernetes.io/zone": zone } : {}),
    ...(region ? { "topology.kubernetes.io/region": region } : {}),
  };
}

/** Node-specific kubelet settings are flags, because all nodes share one KubeletConfiguration. */
function kubeletFlags(node: Node, { cloudProvider }: ControlPlaneOptions): { name: string; value: string }[] {
  const flags = {
    "cloud-provider": cloudProvider === CloudProvider.External ? "external" : undefined,
    "node-ip": [node.address, ...(node.secondAddress ? [node.secondAddress] : [])].join(","),
    "node-labels": Object.entries(machineLabels(node))
      .map(([key, value]) => `${key}=${value}`)
      .sort()
      .join(","),
    "provider-id": node.providerId,
  };
  return Object.entries(flags).flatMap(([name, value]) => (value ? [{ name, value }] : []));
}

/** Renders a multi-document YAML file. It uses YAML 1.1 as Kubernetes does, so a string such as `yes` is quoted. */
export function documents(...objects: object[]): string {
  return joined(
    ...objects.map((object) => stringify(object, { version: "1.1", lineWidth: 0, aliasDuplicateObjects: false })),
  );
}

/** Joins rendered YAML documents into one file. */
export function joined(...texts: string[]): string {
  return texts.join("---\n");
}
