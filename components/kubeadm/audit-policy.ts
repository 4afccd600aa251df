import { stringify } from "yaml";

/**
 * The default audit policy. It logs request metadata (user, verb, object, result) but never a body, so Secret values
 * cannot reach the log. It omits routine reads by system components, which are most of the traffic.
 * https://kubernetes.io/docs/tasks/debug/debug-cluster/audit/
 */
export function auditPolicy(): string {
  return stringify({
    apiVersion: "audit.k8s.io/v1",
    kind: "Policy",
    omitStages: ["RequestReceived"],
    rules: [
      { level: "None", nonResourceURLs: ["/healthz*", "/livez*", "/readyz*", "/version", "/openapi/*"] },
      { level: "None", resources: [{ group: "", resources: ["events"] }, { group: "events.k8s.io" }] },
      // Every node and every leader renews its Lease every few seconds.
      { level: "None", resources: [{ group: "coordination.k8s.io", resources: ["leases"] }] },
      { level: "None", userGroups: ["system:nodes"], verbs: ["get", "list", "watch"], resources: routineResources },
      { level: "None", users: systemUsers, verbs: ["get", "list", "watch"], resources: routineResources },
      // Log Secrets before the next rule drops watches, because a watch can return every Secret.
      { level: "Metadata", resources: [{ group: "", resources: ["secrets"] }] },
      { level: "None", userGroups: ["system:serviceaccounts:kube-system"], verbs: ["watch"] },
      {
        level: "None",
        userGroups: ["system:nodes"],
        resources: [{ group: "", resources: ["nodes/status", "pods/status"] }],
      },
      { level: "Metadata" },
    ],
  });
}

const systemUsers = [
  "system:apiserver",
  "system:kube-controller-manager",
  "system:kube-scheduler",
  "system:kube-proxy",
];

/** Resources that system components read constantly. Secrets are not listed, so every read of a Secret is logged. */
const routineResources = [
  {
    group: "",
    resources: [
      "configmaps",
      "endpoints",
      "namespaces",
      "nodes",
      "persistentvolumeclaims",
      "persistentvolumes",
      "pods",
      "services",
    ],
  },
  { group: "apps" },
  { group: "discovery.k8s.io" },
  { group: "storage.k8s.io" },
];
