import { stringify } from "yaml";
import { labOptions } from "../../../lab/machines/facts";
import type { Lab } from "../../support/cluster/lab";
import { flannelImage } from "../../support/place";

export const yaml = (...objects: object[]) => objects.map((object) => stringify(object)).join("---\n");

export const configMap = (name: string, value = "1") => ({
  apiVersion: "v1",
  kind: "ConfigMap",
  metadata: { name },
  data: { value },
});

export function workload(kind: string, metadata: { name: string; namespace?: string }, spec: object) {
  const labels = { app: metadata.name };
  return {
    apiVersion: "apps/v1",
    kind,
    metadata,
    spec: { selector: { matchLabels: labels }, template: { metadata: { labels }, spec } },
  };
}

const container = (command: string) => ({ name: "main", image: flannelImage, command: ["sh", "-c", command] });

export const deployment = (image = flannelImage) =>
  workload(
    "Deployment",
    { name: "web" },
    { terminationGracePeriodSeconds: 0, containers: [{ ...container("sleep 3600"), image, imagePullPolicy: "Never" }] },
  );

export const job = (name: string, command: string) => ({
  apiVersion: "batch/v1",
  kind: "Job",
  metadata: { name },
  spec: { backoffLimit: 0, template: { spec: { restartPolicy: "Never", containers: [container(command)] } } },
});

/** Makes an object a Helm hook. */
export function hook(object, events: string, weight?: string, policy?: string) {
  const annotations = { "helm.sh/hook": events, "helm.sh/hook-weight": weight, "helm.sh/hook-delete-policy": policy };
  return { ...object, metadata: { ...object.metadata, annotations } };
}

/** A custom resource before its definition and its namespace, and a name that needs encoding. */
export const widgets = [
  { apiVersion: "example.com/v1", kind: "Widget", metadata: { name: "one", namespace: "widgets" } },
  { apiVersion: "v1", kind: "Namespace", metadata: { name: "widgets" } },
  { apiVersion: "rbac.authorization.k8s.io/v1", kind: "ClusterRole", metadata: { name: "widgets:read only" } },
  {
    apiVersion: "apiextensions.k8s.io/v1",
    kind: "CustomResourceDefinition",
    metadata: { name: "widgets.example.com" },
    spec: {
      group: "example.com",
      scope: "Namespaced",
      names: { kind: "Widget", plural: "widgets" },
      versions: [{ name: "v1", served: true, storage: true, schema: { openAPIV3Schema: { type: "object" } } }],
    },
  },
];

/** Implements Services in a cluster without kubeadm's kube-proxy add-on, by running that binary under another name. */
export function serviceProxy(lab: Lab, endpoint: string, version: string): string {
  const metadata = { name: "service-proxy", namespace: "kube-system" };
  const [host, port] = endpoint.split(":");
  const config = {
    apiVersion: "kubeproxy.config.k8s.io/v1alpha1",
    kind: "KubeProxyConfiguration",
    mode: "nftables",
    healthzBindAddress: "127.0.0.1:20256",
    metricsBindAddress: "127.0.0.1:20249",
    ...labOptions(lab.facts).kubeProxy,
  };
  return yaml(
    { apiVersion: "v1", kind: "ServiceAccount", metadata },
    { apiVersion: "v1", kind: "ConfigMap", metadata, data: { config: stringify(config) } },
    {
      apiVersion: "rbac.authorization.k8s.io/v1",
      kind: "ClusterRoleBinding",
      metadata: { name: metadata.name },
      roleRef: { apiGroup: "rbac.authorization.k8s.io", kind: "ClusterRole", name: "system:node-proxier" },
      subjects: [{ kind: "ServiceAccount", ...metadata }],
    },
    workload("DaemonSet", metadata, {
      hostNetwork: true,
      serviceAccountName: metadata.name,
      tolerations: [{ operator: "Exists" }],
      volumes: [{ name: "config", configMap: { name: metadata.name } }],
      containers: [
        {
          name: "main",
          image: `registry.k8s.io/kube-proxy:v${version}`,
          command: ["/usr/local/bin/kube-proxy", "--config=/config/config"],
          env: [
            { name: "KUBERNETES_SERVICE_HOST", value: host },
            { name: "KUBERNETES_SERVICE_PORT", value: port },
          ],
          securityContext: { privileged: true },
          volumeMounts: [{ name: "config", mountPath: "/config" }],
        },
      ],
    }),
  );
}
