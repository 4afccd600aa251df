import { Document } from "yaml";
import { dnsAddress, isSameHost } from "../../components/util/addresses";
import type { ClusterFacts, Json, NodeFacts } from "./facts";
import type { Machine } from "./machines";

const heading = (name: string) => ` yaml-language-server: $schema=schema.json
 The cluster ${name} as it was found. What it was made with never changes; docs/adopt.md says what may, and how.`;

/** The file of a stack that has a cluster as it is. Pure. */
export function stackFile(
  name: string,
  cluster: ClusterFacts,
  machines: Machine[],
  looked: Record<string, NodeFacts>,
  ssh: { user: string; port?: number },
): string {
  const listed = ({ name, address, secondAddress, zone, region }: Machine) =>
    given({ name, address, secondAddress, hostKey: looked[name].hostKey, zone, region });
  const [controlPlanes, workers] = [true, false].map((is) =>
    machines.filter(({ controlPlane }) => controlPlane === is),
  );
  const document = new Document({
    config: {
      "kubeadm-ha:machines": given({
        source: "static",
        ssh: given(ssh),
        controlPlanes: controlPlanes.map(listed),
        workerPools: workers.length > 0 ? [{ name: "general", machines: workers.map(listed) }] : undefined,
      }),
      "kubeadm-ha:cluster": given({
        ...clusterOf(cluster, controlPlanes),
        cloudProvider: machines.some((each) => looked[each.name].kubeletFlags["cloud-provider"] === "external")
          ? "external"
          : undefined,
      }),
    },
  });
  document.commentBefore = heading(name);
  return document.toString({ lineWidth: 0 });
}

/** That of a cluster for which nobody has named another. */
const serviceCidr = "10.96.0.0/12";

/** What is configured of a cluster: all that would be otherwise, if it were not said. */
function clusterOf({ configuration, kubelet, kubeProxy }: ClusterFacts, controlPlanes: Machine[]): object {
  const { networking = {}, apiServer = {}, etcd = {}, imageRepository, encryptionAlgorithm } = configuration;
  const other = (value: string | undefined, usual: string) => (value === usual ? undefined : value);
  const named = [configuration.controlPlaneEndpoint.replace(/:\d+$/, ""), ...controlPlanes.map(({ name }) => name)];
  return given({
    kubernetesVersion: configuration.kubernetesVersion.replace(/^v/, ""),
    controlPlaneEndpoint: configuration.controlPlaneEndpoint,
    etcdEndpoints: etcd.external?.endpoints,
    podCidr: other(networking.podSubnet, "10.244.0.0/16"),
    serviceCidr: other(networking.serviceSubnet, serviceCidr),
    dnsDomain: other(networking.dnsDomain, "cluster.local"),
    imageRepository: other(imageRepository, "registry.k8s.io"),
    extraSans: (apiServer.certSANs ?? []).filter((each: string) => !named.includes(each)),
    // Its CAs stay on its control planes, and its pod network is whose it was.
    certificates: { mode: "kubeadm", keyAlgorithm: encryptionAlgorithm ?? "RSA-2048" },
    cni: "none",
    install: { mode: "preinstalled" },
    security: {
      encryption: { keys: ["identity"] },
      kubeletServingCertificates: kubelet.serverTLSBootstrap === true,
    },
    schedulable: controlPlanes.some(({ tainted }) => tainted) ? undefined : true,
    apiServer: component(apiServer),
    controllerManager: component(configuration.controllerManager),
    scheduler: component(configuration.scheduler),
    etcd: given({ dataDir: other(etcd.local?.dataDir, "/var/lib/etcd"), ...component(etcd.local) }),
    kubelet: chosen(
      isSameHost(`${kubelet.clusterDNS}`, `${dnsAddress(networking.serviceSubnet ?? serviceCidr)}`)
        ? { ...kubelet, clusterDNS: undefined }
        : kubelet,
      kubeadmsOwn.kubelet,
    ),
    kubeProxy: { ...chosen(kubeProxy, kubeadmsOwn.kubeProxy), mode: kubeProxy.mode || "iptables" },
  });
}

/** Flags are a map in kubeadm's configuration up to v1beta3, and a list after that. */
function component({ extraArgs = [], extraVolumes, extraEnvs = [] }: Json = {}): Json {
  const byName = (list: Json) =>
    Array.isArray(list) ? Object.fromEntries(list.map(({ name, value }) => [name, value])) : list;
  return given({ extraArgs: byName(extraArgs), extraVolumes, extraEnvs: byName(extraEnvs) });
}

/** What kubeadm writes into a configuration, or another key is for; and what stands there if nobody has said it. */
const kubeadmsOwn = {
  kubelet: {
    fields: [
      ...["apiVersion", "kind", "authentication", "authorization", "clusterDomain", "logging"],
      ...["containerRuntimeEndpoint", "healthzBindAddress", "healthzPort", "resolvConf", "rotateCertificates"],
      ...["staticPodPath", "serverTLSBootstrap"],
    ],
    unsaid: [null, "", "0s"],
  },
  kubeProxy: {
    fields: ["apiVersion", "kind", "bindAddress", "clientConnection", "clusterCIDR", "featureGates", "mode", "logging"],
    unsaid: [null, "", "0s", false],
  },
};

function chosen(configuration: Json, { fields, unsaid }: { fields: string[]; unsaid: Json[] }): Json {
  const said = (value: Json): Json => {
    if (unsaid.includes(value)) return undefined;
    if (typeof value !== "object" || Array.isArray(value)) return value;
    return given(Object.fromEntries(Object.entries(value).map(([key, each]) => [key, said(each)])));
  };
  const set = said(Object.fromEntries(Object.entries(configuration).filter(([field]) => !fields.includes(field))));
  return set.cgroupDriver === "systemd" ? given({ ...set, cgroupDriver: undefined }) : set;
}

/** Without what is not there, or empty. */
function given(values: Json): Json {
  return Object.fromEntries(
    Object.entries(values).filter(
      ([, value]) => value !== undefined && !(typeof value === "object" && Object.keys(value as object).length === 0),
    ),
  );
}
