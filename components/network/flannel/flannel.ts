import { familiesOf, parseRanges } from "../../kubeadm/ranges";
import { type Family, rangeFamily } from "../../util/addresses";
import { fingerprint } from "../../util/fingerprint";
import {
  apiEnvironment,
  appliedRule,
  healthCheck,
  namespace,
  onLinux,
  policyKey,
  renderObjects,
} from "../manifest-parts";

export interface FlannelValues {
  /** The pod CIDR. A dual-stack cluster has two, separated by a comma, in either order. */
  podCidr: string;
  /** The MTU of the network between the nodes. */
  mtu?: number;
  /** The flannel image, with its tag. */
  image: string;
  /** The API endpoint, as `host:port`. */
  endpoint: string;
  /** The image that installs the CNI plugin binary. Unset if the machines already have the binary. */
  pluginImage?: string;
  /** Recorded on the DaemonSet, so that `kubeadm-ha restore` can detect a different version. It restarts no pod. */
  revision?: string;
  /** Whether kube-router enforces NetworkPolicy. */
  networkPolicy?: boolean;
}

/**
 * Pod Security labels for flannel's namespace. The upstream manifest sets only `enforce`, but without the other two,
 * the cluster's defaults would audit and warn about every flannel pod.
 */
const podSecurity = Object.fromEntries(
  ["enforce", "audit", "warn"].map((mode) => [`pod-security.kubernetes.io/${mode}`, "privileged"]),
);
const labels = { app: "flannel", "k8s-app": "flannel" };

const cniConfig = {
  name: "cbr0",
  // The upstream manifest uses 1.0.0, but the older flannel plugin in existing offline bundles does not support it.
  cniVersion: "0.3.1",
  plugins: [
    { type: "flannel", delegate: { hairpinMode: true, isDefaultGateway: true } },
    { type: "portmap", capabilities: { portMappings: true } },
  ],
};

/**
 * Shell code that installs the CNI configuration after flanneld has written its subnet file. The upstream manifest uses
 * an init container, which makes the node Ready too early: each pod on a new node fails once and waits about 12 s. This
 * code runs in the main container, because a hook or a startup probe would be lost in a kubelet restart. It needs `sh`,
 * `cp` and `sleep`, which the upstream Alpine image has.
 */
const configurePlugin = `{ until test -f /run/flannel/subnet.env &&
  cp -f /etc/kube-flannel/cni-conf.json /etc/cni/net.d/10-flannel.conflist
do sleep 0.2; done; } &`;

/**
 * Returns shell code that delays flanneld on a new or rebooted node until kube-router has applied the policies. No pod
 * gets a network before flanneld has written its subnet file, so no pod starts on a node without a policy engine. The
 * wait also ends if the key leaves the ConfigMap, because a failed node can keep this version of the pod on other nodes
 * after kube-router's removal.
 */
function awaitPolicyEngine(podCidr: string): string {
  const save = { IPv4: "iptables-save", IPv6: "ip6tables-save" };
  const works = [
    `wget -qO /dev/null http://${healthCheck.host}:${healthCheck.port}${healthCheck.path} 2>/dev/null`,
    ...familiesOf(podCidr).map((family) => `${save[family]} -t filter | grep -q '${appliedRule}'`),
  ];
  return `test -f /run/flannel/subnet.env || {
  echo "waiting for kube-router on this node"
  while test -f /etc/kube-flannel/${policyKey} && ! {
    ${works.join(" &&\n    ")}
  }; do sleep 0.2; done
}`;
}

/**
 * Renders the manifest of flannel with the VXLAN backend. It follows Documentation/kube-flannel.yml of
 * flannel-io/flannel, and comments explain each difference. Object names and labels differ from upstream only to stay
 * compatible with existing clusters.
 */
export function flannelManifest(values: FlannelValues): string {
  const metadata = { name: "flannel", namespace, labels };
  const config = {
    "cni-conf.json": JSON.stringify(cniConfig),
    "net-conf.json": JSON.stringify({ ...renderNetworks(values.podCidr), Backend: { Type: "vxlan", MTU: values.mtu } }),
    ...(values.networkPolicy && { [policyKey]: "kube-router" }),
  };
  const objects = [
    {
      apiVersion: "v1",
      kind: "Namespace",
      metadata: { name: namespace, labels: podSecurity },
    },
    { apiVersion: "v1", kind: "ServiceAccount", metadata },
    {
      apiVersion: "rbac.authorization.k8s.io/v1",
      kind: "ClusterRole",
      metadata: { name: "flannel", labels },
      rules: [
        { apiGroups: [""], resources: ["pods"], verbs: ["get"] },
        { apiGroups: [""], resources: ["nodes"], verbs: ["get", "list", "watch"] },
        { apiGroups: [""], resources: ["nodes/status"], verbs: ["patch"] },
      ],
    },
    {
      apiVersion: "rbac.authorization.k8s.io/v1",
      kind: "ClusterRoleBinding",
      metadata: { name: "flannel", labels },
      roleRef: { apiGroup: "rbac.authorization.k8s.io", kind: "ClusterRole", name: "flannel" },
      subjects: [{ kind: "ServiceAccount", name: "flannel", namespace }],
    },
    {
      apiVersion: "v1",
      kind: "ConfigMap",
      metadata,
      data: config,
    },
    {
      apiVersion: "apps/v1",
      kind: "DaemonSet",
      metadata: { ...metadata, annotations: values.revision && { "kubeadm-ha/revision": values.revision } },
      spec: daemonSet(values, fingerprint(JSON.stringify(config))),
    },
  ];
  return renderObjects(objects);
}

/** The pod CIDRs in the format of flannel's net-conf.json. flannel enables IPv4 unless it is explicitly disabled. */
function renderNetworks(podCidr: string): object {
  const ranges = Object.fromEntries(parseRanges(podCidr).map(({ text, cidr }) => [rangeFamily(cidr), text]));
  const { IPv4, IPv6 } = ranges as Partial<Record<Family, string>>;
  return {
    ...(IPv4 === undefined ? { EnableIPv4: false } : { Network: IPv4 }),
    ...(IPv6 === undefined ? {} : { EnableIPv6: true, IPv6Network: IPv6 }),
  };
}

/**
 * Returns the flanneld command line. By default, flanneld uses the interface of the default route. `--iface` selects
 * the interface with the node's IP address instead. On a dual-stack node, that interface needs both addresses.
 */
function flanneld(podCidr: string): { line: string; name: string; fieldPath: string } {
  const flanneld = "exec /opt/bin/flanneld --ip-masq --kube-subnet-mgr";
  const [first, second] = familiesOf(podCidr);
  if (second === undefined)
    return { line: `${flanneld} --iface="$NODE_IP"`, name: "NODE_IP", fieldPath: "status.hostIP" };
  const [ipv4, ipv6] = first === "IPv4" ? [1, 2] : [2, 1];
  return {
    line: `IFS=,; set -- $NODE_IPS; IFS=" "; ${flanneld} --iface=$${ipv4} --public-ipv6=$${ipv6}`,
    name: "NODE_IPS",
    fieldPath: "status.hostIPs",
  };
}

function daemonSet({ podCidr, image, endpoint, pluginImage, networkPolicy }: FlannelValues, config: string): object {
  const { line, ...addresses } = flanneld(podCidr);
  const script = [...(networkPolicy ? [awaitPolicyEngine(podCidr)] : []), configurePlugin, line].join("\n");
  const env = (name: string, fieldPath: string) => ({ name, valueFrom: { fieldRef: { fieldPath } } });
  const mounts = {
    run: { name: "run", mountPath: "/run/flannel" },
    config: { name: "config", mountPath: "/etc/kube-flannel" },
    cni: { name: "cni", mountPath: "/etc/cni/net.d" },
    lock: { name: "xtables-lock", mountPath: "/run/xtables.lock" },
    plugins: { name: "cni-plugins", mountPath: "/opt/cni/bin" },
  };
  const installPlugin = {
    name: "install-cni-plugin",
    image: pluginImage,
    command: ["cp", "-f", "/flannel", "/opt/cni/bin/flannel"],
    volumeMounts: [mounts.plugins],
  };
  return {
    selector: { matchLabels: { app: "flannel" } },
    template: {
      // This annotation is not in the upstream manifest. It is a hash of the ConfigMap, so a change restarts the pods.
      metadata: { labels, annotations: { "kubeadm-ha/config": config } },
      spec: {
        affinity: onLinux,
        hostNetwork: true,
        priorityClassName: "system-node-critical",
        serviceAccountName: "flannel",
        // Upstream tolerates only NoSchedule, but a worker pool with a NoExecute taint needs a pod network too.
        tolerations: [{ operator: "Exists" }],
        // The upstream manifest always installs the CNI plugin from an image. Nodes with an offline bundle or
        // preinstalled software already have the plugin, and may be unable to pull that image.
        initContainers: pluginImage ? [installPlugin] : undefined,
        containers: [
          {
            name: "flannel",
            image,
            command: ["sh", "-euc", script],
            env: [
              env(addresses.name, addresses.fieldPath),
              env("POD_NAME", "metadata.name"),
              env("POD_NAMESPACE", "metadata.namespace"),
              ...apiEnvironment(endpoint),
              { name: "EVENT_QUEUE_DEPTH", value: "5000" },
              { name: "CONT_WHEN_CACHE_NOT_READY", value: "false" },
            ],
            // The upstream health probes are left out. They need port 8081, which may be in use on a node, and /readyz,
            // which flannel 0.26 in existing offline bundles lacks. network/verify.sh tests real traffic instead.
            resources: { requests: { cpu: "100m", memory: "50Mi" } },
            // Keep the root file system writable: the image's iptables is a wrapper that rewrites links in /usr/sbin.
            securityContext: { privileged: false, capabilities: { add: ["NET_ADMIN", "NET_RAW"] } },
            volumeMounts: [mounts.run, mounts.config, mounts.cni, mounts.lock],
          },
        ],
        // Unlike the upstream manifest, set `type`, so that the kubelet creates missing directories.
        volumes: [
          { name: "run", hostPath: { path: "/run/flannel", type: "DirectoryOrCreate" } },
          { name: "cni", hostPath: { path: "/etc/cni/net.d", type: "DirectoryOrCreate" } },
          { name: "config", configMap: { name: "flannel" } },
          { name: "xtables-lock", hostPath: { path: "/run/xtables.lock", type: "FileOrCreate" } },
          ...(pluginImage
            ? [{ name: "cni-plugins", hostPath: { path: "/opt/cni/bin", type: "DirectoryOrCreate" } }]
            : []),
        ],
      },
    },
  };
}
