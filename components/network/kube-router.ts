import { familiesOf } from "../kubeadm/ranges";
import { apiEnvironment, healthCheck, namespace, onLinux, renderObjects } from "./manifest-parts";

export interface KubeRouterValues {
  /** The kube-router image, with its tag. */
  image: string;
  /** The pod CIDR. A dual-stack cluster has two, separated by a comma. */
  podCidr: string;
  /** The Service CIDR, in the same format. */
  serviceCidr: string;
  /** The API endpoint, as `host:port`. */
  endpoint: string;
}

const labels = { "k8s-app": "kube-router" };
/** Upstream's name, `kube-router`, may belong to the user's own installation. */
const role = "kubeadm-ha:kube-router";

/**
 * Keeps cluster DNS working under a default-deny policy in kube-system. A policy isolates the pods that it selects, so
 * egress is not limited to some ports: a Corefile can forward to any port.
 */
const dnsPolicy = {
  apiVersion: "networking.k8s.io/v1",
  kind: "NetworkPolicy",
  metadata: { name: "kubeadm-ha-dns", namespace: "kube-system" },
  spec: {
    podSelector: { matchLabels: { "k8s-app": "kube-dns" } },
    policyTypes: ["Ingress", "Egress"],
    // The ports of the Service kube-dns.
    ingress: [{ ports: [{ port: 53, protocol: "UDP" }, { port: 53 }, { port: 9153 }] }],
    egress: [{}],
  },
};

/**
 * Renders kube-router as a NetworkPolicy engine beside flannel. It follows daemonset/kube-router-firewall-daemonset.yaml
 * of cloudnativelabs/kube-router, and comments explain each difference. It runs in flannel's namespace, so that it is
 * never confused with a kube-router that the user has installed. network/policy.sh removes these objects.
 */
export function kubeRouterManifest(values: KubeRouterValues): string {
  const metadata = { name: "kube-router", namespace, labels };
  const verbs = ["get", "list", "watch"];
  return renderObjects([
    dnsPolicy,
    // The upstream manifest expects a kubeconfig on each node. This role has the read permissions of upstream's
    // kubeadm-kuberouter.yaml. The write permissions are only for its load balancer allocator.
    { apiVersion: "v1", kind: "ServiceAccount", metadata },
    {
      apiVersion: "rbac.authorization.k8s.io/v1",
      kind: "ClusterRole",
      metadata: { name: role, labels },
      rules: [
        { apiGroups: [""], resources: ["namespaces", "pods", "services", "nodes", "endpoints"], verbs },
        { apiGroups: ["networking.k8s.io"], resources: ["networkpolicies"], verbs },
        { apiGroups: ["discovery.k8s.io"], resources: ["endpointslices"], verbs },
      ],
    },
    {
      apiVersion: "rbac.authorization.k8s.io/v1",
      kind: "ClusterRoleBinding",
      metadata: { name: role, labels },
      roleRef: { apiGroup: "rbac.authorization.k8s.io", kind: "ClusterRole", name: role },
      subjects: [{ kind: "ServiceAccount", name: metadata.name, namespace }],
    },
    { apiVersion: "apps/v1", kind: "DaemonSet", metadata, spec: daemonSet(values) },
  ]);
}

/**
 * ARCHITECTURE.md explains why `--netpol-default-deny` is not set. `--service-node-port-range` keeps its default,
 * because it only exempts those ports of the node from egress policies.
 */
function renderFlags({ podCidr, serviceCidr }: KubeRouterValues): string[] {
  const families = familiesOf(podCidr);
  return [
    "--run-router=false",
    "--run-firewall=true",
    "--run-service-proxy=false",
    // The upstream manifest also installs a CNI configuration, which would replace flannel's.
    "--enable-cni=false",
    // The default allows kube-router to change the settings of an EC2 instance.
    "--disable-source-dest-check=false",
    `--enable-ipv4=${families.includes("IPv4")}`,
    `--enable-ipv6=${families.includes("IPv6")}`,
    `--service-cluster-ip-range=${serviceCidr}`,
    // The default is every address of the node.
    `--health-addr=${healthCheck.host}`,
  ];
}

function daemonSet(values: KubeRouterValues): object {
  return {
    selector: { matchLabels: labels },
    template: {
      metadata: { labels },
      spec: {
        // The same nodes as flannel.
        affinity: onLinux,
        tolerations: [{ operator: "Exists" }],
        // The upstream manifest also sets hostPID, which only the Service proxy needs.
        hostNetwork: true,
        priorityClassName: "system-node-critical",
        serviceAccountName: "kube-router",
        containers: [
          {
            name: "kube-router",
            // The upstream manifest always pulls the newest image, which air-gapped nodes cannot do.
            image: values.image,
            args: renderFlags(values),
            env: [
              { name: "NODE_NAME", valueFrom: { fieldRef: { fieldPath: "spec.nodeName" } } },
              ...apiEnvironment(values.endpoint),
            ],
            // Upstream allows 1 s per answer, and 9 s in total. On a busy node, a pod without a CPU request needs
            // longer, and each restart leaves new pods unprotected.
            livenessProbe: { httpGet: healthCheck, periodSeconds: 10, timeoutSeconds: 15, failureThreshold: 12 },
            // Not in the upstream manifest. Without it, an update would replace all pods even if no new pod works.
            readinessProbe: { httpGet: healthCheck, periodSeconds: 2, timeoutSeconds: 2 },
            // Unlike upstream, request no resources. With a request, this pod would preempt workloads on a full node.
            securityContext: { privileged: true },
            volumeMounts: [
              { name: "lib-modules", mountPath: "/lib/modules", readOnly: true },
              { name: "xtables-lock", mountPath: "/run/xtables.lock" },
            ],
          },
        ],
        volumes: [
          { name: "lib-modules", hostPath: { path: "/lib/modules" } },
          { name: "xtables-lock", hostPath: { path: "/run/xtables.lock", type: "FileOrCreate" } },
        ],
      },
    },
  };
}
