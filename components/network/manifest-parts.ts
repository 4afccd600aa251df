// What the manifests of flannel and kube-router share.

import { stringify } from "yaml";

export const namespace = "kube-flannel";

/** kube-router's health endpoint. It reports success even before kube-router has read the policies and pods. */
export const healthCheck = { host: "127.0.0.1", port: 20244, path: "/healthz" };

/** Matches the rule that accepts allowed traffic. kube-router adds it in the same transaction as the policies' rules. */
export const appliedRule = "^-A KUBE-ROUTER-FORWARD .*--mark 0x20000/";

/** A key of flannel's ConfigMap. It exists if the cluster enforces NetworkPolicy. */
export const policyKey = "network-policy";

export const onLinux = {
  nodeAffinity: {
    requiredDuringSchedulingIgnoredDuringExecution: {
      nodeSelectorTerms: [{ matchExpressions: [{ key: "kubernetes.io/os", operator: "In", values: ["linux"] }] }],
    },
  },
};

/** Points a pod at the API endpoint. With the `kubernetes` Service, the pod would crash until kube-proxy runs. */
export function apiEnvironment(endpoint: string): { name: string; value: string }[] {
  const [, host, port] = /^\[?(.*?)\]?:(\d+)$/.exec(endpoint) ?? [];
  return [
    { name: "KUBERNETES_SERVICE_HOST", value: host },
    { name: "KUBERNETES_SERVICE_PORT", value: port },
  ];
}

export function renderObjects(objects: object[]): string {
  return objects.map((object) => stringify(object, { lineWidth: 0, aliasDuplicateObjects: false })).join("---\n");
}
