// Converts the settings of the kubelets and of kube-proxy to stack options.

import { defaultDnsDomain } from "../../components/cluster/validation/plan";
import { omitsEvictionDefaults } from "../../components/kubeadm/kept-defaults";
import { dnsAddress } from "../../components/util/addresses";
import { withoutEmpty } from "../lib/json";
import { agreed, type Warn, withoutDefaults } from "./compare";
import type { ClusterFacts, InspectedNode } from "./facts";
import type { ClusterConfiguration, KubeletConfiguration, KubeProxyConfiguration, PodSpec } from "./objects";
import { parseFlags } from "./static-pods";

/** The CIDR that kubeadm uses if the ClusterConfiguration has no `serviceSubnet`. */
export const defaultServiceCidr = "10.96.0.0/12";

/** The values that kubeadm writes for fields that are not set. */
const unset = [null, "", "0s"];
const buffer = { infoBufferSize: "0" };
const logging = { flushFrequency: 0, verbosity: 0, options: { json: buffer, text: buffer } };

/** Drops the fields that have kubeadm's default value. */
function ownKubeletFields(
  { apiVersion, kind, containerRuntimeEndpoint, ...fields }: KubeletConfiguration,
  { networking }: ClusterConfiguration,
): KubeletConfiguration {
  const defaults = {
    authentication: {
      anonymous: { enabled: false },
      webhook: { enabled: true },
      x509: { clientCAFile: "/etc/kubernetes/pki/ca.crt" },
    },
    authorization: { mode: "Webhook" },
    cgroupDriver: "systemd",
    clusterDNS: [dnsAddress(networking?.serviceSubnet ?? defaultServiceCidr)],
    clusterDomain: networking?.dnsDomain ?? defaultDnsDomain,
    healthzBindAddress: "127.0.0.1",
    healthzPort: 10248,
    logging,
    registerNode: true,
    // kubeadm sets this path on each node that runs systemd-resolved.
    resolvConf: "/run/systemd/resolve/resolv.conf",
    rotateCertificates: true,
    staticPodPath: "/etc/kubernetes/manifests",
  };
  // A grace period of 0s is a real value.
  return withoutEmpty({
    ...withoutDefaults(fields, defaults, unset),
    evictionSoftGracePeriod: fields.evictionSoftGracePeriod,
  });
}

/** Returns `cluster.kubelet`, plus `serverTLSBootstrap`. The nodes' files take precedence over the ConfigMap. */
export function kubeletOptions(
  { kubelet, configuration }: ClusterFacts,
  nodes: InspectedNode[],
  warn: Warn,
): KubeletConfiguration {
  const own = (fields: KubeletConfiguration): KubeletConfiguration => ownKubeletFields(fields, configuration);
  const byNode = nodes.map(
    ({ node, documents: { kubelet: file = kubelet }, kubeletFlags }): [string, KubeletConfiguration] => [
      node,
      own({ ...file, resolvConf: kubeletFlags["resolv-conf"] ?? file.resolvConf }),
    ],
  );
  const { healthzBindAddress, healthzPort, ...fields }: KubeletConfiguration = agreed(
    byNode,
    own(kubelet),
    (key) => `kubelet: ${key}`,
    warn,
  );
  for (const name of Object.keys(withoutEmpty({ healthzBindAddress, healthzPort })))
    warn(`kubelet: ${name} is not carried over, because the health checks need its default value`);
  if (omitsEvictionDefaults(fields.evictionHard)) fields.mergeDefaultEvictionSettings ??= false;
  for (const flag of new Set(nodes.flatMap(localFlags))) {
    const names = nodes.filter((node) => localFlags(node).includes(flag)).map(({ node }) => node);
    warn(`kubelet: --${flag} stays on ${names.join(", ")}, but new nodes do not get it`);
  }
  return fields;
}

/** The kubelet flags that kubeadm-ha neither manages nor removes, such as the flags in /etc/default/kubelet. */
function localFlags({ documents, kubeletFlags }: InspectedNode): string[] {
  const registration = ["node-labels", "register-with-taints", "provider-id"];
  const managed = ["bootstrap-kubeconfig", "kubeconfig", "config", ...Object.keys(kubeletFlags)];
  const running = documents["kubelet-flags"] ?? [];
  return running.filter((flag) => registration.includes(flag) || !managed.includes(flag));
}

export function kubeProxyOptions(
  { kubeProxy, kubeProxyPod, configuration }: ClusterFacts,
  warn: Warn,
): KubeProxyConfiguration {
  if (kubeProxyPod === undefined) return { enabled: false };
  const { apiVersion, kind, featureGates, clusterCIDR, mode, ...fields } = kubeProxy;
  if (clusterCIDR && clusterCIDR !== configuration.networking?.podSubnet)
    warn("kube-proxy: clusterCIDR is not carried over, because it always equals podCidr");
  for (const edit of kubeProxyEdits(kubeProxyPod))
    warn(`kube-proxy: ${edit} is not carried over, because kubeadm replaces the DaemonSet`);
  const defaults = {
    bindAddress: "0.0.0.0",
    clientConnection: { kubeconfig: "/var/lib/kube-proxy/kubeconfig.conf", burst: 0, qps: 0 },
    iptables: { localhostNodePorts: true },
    logging,
  };
  return withoutEmpty({
    ...withoutDefaults(fields, defaults, [...unset, false]),
    featureGates,
    mode: mode || "iptables",
  });
}

function kubeProxyEdits({ containers: [container], nodeSelector = {}, affinity }: PodSpec): string[] {
  const { command = [], args = [], env = [], resources } = container;
  const { config, "hostname-override": _, ...flags } = parseFlags([...command, ...args], () => {});
  const { "kubernetes.io/os": __, ...selector } = nodeSelector;
  return [
    ...Object.keys(flags).map((flag) => `--${flag}`),
    ...env.flatMap(({ name }) => (name === "NODE_NAME" ? [] : [`the variable ${name}`])),
    ...Object.keys(withoutEmpty({ resources, affinity, nodeSelector: selector })),
  ];
}
