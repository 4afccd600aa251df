import { defaultDnsDomain } from "../../components/cluster/validation/plan";
import { hostOf } from "../../components/kubeadm/cluster-configuration";
import { clusterRanges } from "../../components/kubeadm/ranges";
import { defaultImageRepository } from "../../components/kubeadm/versions/supported";
import { contains, isSameHost, parseCidr, plainHost } from "../../components/util/addresses";
import type { Config } from "../../stacks/program/schema";
import { withoutEmpty } from "../lib/json";
import { differences, type Warn, withoutDefaults } from "./compare";
import { controlPlaneOptions } from "./control-plane";
import type { ClusterFacts, InspectedNode } from "./facts";
import type { Machine } from "./machines";
import { defaultServiceCidr, kubeletOptions, kubeProxyOptions } from "./node-settings";
import type { ClusterConfiguration } from "./objects";

/** The `cluster` key of a stack configuration. */
export type ClusterConfig = Config["cluster"];

/** Builds the `kubeadm-ha:cluster` section of the stack configuration. Settings with default values are omitted. */
export function buildClusterConfig(
  cluster: ClusterFacts,
  machines: Machine[],
  inspected: Record<string, InspectedNode>,
  warn: Warn,
): ClusterConfig {
  const { configuration } = cluster;
  const { networking = {}, etcd = {}, imageRepository, encryptionAlgorithm } = configuration;
  const controlPlanes = machines.filter(({ controlPlane }) => controlPlane);
  const [nodes, servers] = [machines, controlPlanes].map((list) => list.map(({ name }) => inspected[name]));
  const { serverTLSBootstrap = false, ...kubelet } = kubeletOptions(cluster, nodes, warn);
  for (const path of unsupportedFields(configuration)) warn(`kubeadm-config: ${path} is not carried over`);
  const ranges = clusterRanges({});
  return withoutEmpty({
    kubernetesVersion: configuration.kubernetesVersion.replace(/^v/, ""),
    controlPlaneEndpoint: configuration.controlPlaneEndpoint,
    etcdEndpoints: etcd.external?.endpoints,
    podCidr: withoutDefaults(networking.podSubnet, ranges.podCidr),
    serviceCidr: withoutDefaults(networking.serviceSubnet, ranges.serviceCidr),
    dnsDomain: withoutDefaults(networking.dnsDomain, defaultDnsDomain),
    imageRepository: withoutDefaults(imageRepository, defaultImageRepository),
    extraSans: extraSans(configuration, controlPlanes, servers),
    // The CA keys stay on the control-plane nodes, and the user continues to manage the CNI plugin.
    certificates: { mode: "kubeadm", keyAlgorithm: encryptionAlgorithm ?? "RSA-2048" },
    cni: "none",
    install: { mode: "preinstalled" },
    security: { hardening: false, encryption: { keys: ["identity"] }, kubeletServingCertificates: serverTLSBootstrap },
    schedulable: controlPlanes.some(({ tainted }) => tainted) ? undefined : true,
    ...controlPlaneOptions(configuration, servers, warn),
    kubelet,
    kubeProxy: kubeProxyOptions(cluster, warn),
    cloudProvider: nodes.some(({ kubeletFlags }) => kubeletFlags["cloud-provider"] === "external")
      ? "external"
      : undefined,
  });
}

/** Includes the names that were added to a certificate but not to the ClusterConfiguration. */
function extraSans(configuration: ClusterConfiguration, controlPlanes: Machine[], servers: InspectedNode[]): string[] {
  const { dnsDomain = defaultDnsDomain, serviceSubnet = defaultServiceCidr } = configuration.networking ?? {};
  const services = parseCidr(serviceSubnet.split(",")[0]);
  const automatic = [
    hostOf(configuration.controlPlaneEndpoint ?? ""),
    ...["", ".default", ".default.svc", `.default.svc.${dnsDomain}`].map((suffix) => `kubernetes${suffix}`),
    ...controlPlanes.map(({ name }) => name),
  ];
  const signed = servers.flatMap(({ documents }, i) =>
    (documents.sans ?? []).filter(
      (san) => !isSameHost(san, controlPlanes[i].address) && !(services && contains(services, san)),
    ),
  );
  const all = new Set([...(configuration.apiServer?.certSANs ?? []), ...signed].map(plainHost));
  return [...all].filter((san) => !automatic.some((each) => isSameHost(each, san)));
}

const carriedOver = [
  /^(apiVersion|kind|kubernetesVersion|controlPlaneEndpoint|imageRepository|encryptionAlgorithm|clusterName)$/,
  /^(networking|proxy)\./,
  /\.(extraArgs|extraEnvs|extraVolumes|certSANs|dataDir|endpoints)\b/,
];

/** The paths of the ClusterConfiguration's fields that are not carried over, unless they have their default value. */
function unsupportedFields(configuration: ClusterConfiguration): string[] {
  const pki = "/etc/kubernetes/pki";
  const client = `${pki}/apiserver-etcd-client`;
  const httpEndpoints = configuration.etcd?.external?.endpoints;
  const defaults = {
    certificatesDir: pki,
    caCertificateValidityPeriod: "87600h0m0s",
    certificateValidityPeriod: "8760h0m0s",
    etcd: {
      external: { httpEndpoints, caFile: `${pki}/etcd/ca.crt`, certFile: `${client}.crt`, keyFile: `${client}.key` },
    },
  };
  return differences(withoutDefaults<object>(configuration, defaults), {}).filter(
    (path) => !carriedOver.some((pattern) => pattern.test(path)),
  );
}
