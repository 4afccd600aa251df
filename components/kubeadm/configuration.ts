import { stringify } from "yaml";
import type { Node } from "../machines/node";
import { apiPort } from "../util/ports";
import { sharedConfiguration } from "./cluster-configuration";
import type { JoinCredentials } from "./join-credentials";
import { CloudProvider, type ControlPlaneOptions } from "./options";
import { patchesDirectory } from "./patches";
import type { ResolvedOptions } from "./resolved-options";

/** The inputs of a kubeadm configuration other than the node and the user's options. */
export interface JoinContext {
  /** The client URLs of an external etcd. If unset, etcd is stacked. */
  etcd?: string[];
  /** Overrides the etcd image tag that kubeadm would choose. */
  etcdTag?: string;
  /** If unset, kubeadm creates a bootstrap token that expires after one second. */
  credentials?: JoinCredentials;
  /** The CA bundle that pods use to verify API servers, relative to `/etc/kubernetes/pki`. Defaults to `ca.crt`. */
  rootCa?: string;
  /** More hosts for the API server certificate, such as the load balancer addresses behind the endpoint's DNS name. */
  alsoAt?: string[];
}

const criSocket = "unix:///run/containerd/containerd.sock";
/** The kubeconfig that a joining node uses to discover the cluster. */
export const discoveryKubeconfig = "/etc/kubernetes/discovery.conf";
/** This preflight check is ignored, because join.sh signs the kubelet's kubeconfig before it runs `kubeadm join`. */
const kubeletConfExistsCheck = "FileAvailable--etc-kubernetes-kubelet.conf";

/**
 * Longer timeouts for kubeadm, because its defaults (such as kubernetesAPICall 1m, etcdAPICall 2m and discovery 5m)
 * assume idle machines. The deadline of each step also applies.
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
 * The etcd member of a joining control-plane node may have to receive gigabytes of data before the node's API server
 * works and its Node can register.
 */
const controlPlaneJoinTimeouts = { controlPlaneComponentHealthCheck: "20m0s", kubernetesAPICall: "20m0s" };

/**
 * Makes the kubelet register its Node with the control-plane taint. kubeadm adds the taint only after the join, so pods
 * could be scheduled on the node before that. The flag overrides `registerWithTaints` in the KubeletConfiguration, so
 * it repeats those taints.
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

/** The configuration file for `kubeadm init`: the node's InitConfiguration, followed by the shared documents. */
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
      // The bootstrap-token phase also creates the RBAC rules that joins need. It therefore runs even if no token is
      // needed, with a token that expires immediately.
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

/** The `nodeRegistration` section for any node. `taints` is set for a control-plane node, so workers override it. */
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

/** kubeadm rejects `all` (in upper or lower case) if the list also names other checks. */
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
