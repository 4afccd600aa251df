import { dnsAddress, isSameHost } from "../../components/util/addresses";
import { renderStackConfig, staticMachinesConfig } from "../stack-config";
import type { ClusterFacts, Json, NodeFacts } from "./facts";
import type { Machine } from "./machines";

/** Renders the stack configuration file that describes the existing cluster. */
export function stackFile(
  name: string,
  cluster: ClusterFacts,
  machines: Machine[],
  inspected: Record<string, NodeFacts>,
  ssh: { user: string; port?: number },
): string {
  const listed = ({ name, address, secondAddress, zone, region }: Machine) =>
    withoutEmpty({ name, address, secondAddress, hostKey: inspected[name].hostKey, zone, region });
  const [controlPlanes, workers] = [true, false].map((is) =>
    machines.filter(({ controlPlane }) => controlPlane === is),
  );
  const external = machines.some((each) => inspected[each.name].kubeletFlags["cloud-provider"] === "external");
  const config = {
    machines: staticMachinesConfig(ssh, controlPlanes.map(listed), workers.map(listed)),
    cluster: { ...clusterOf(cluster, controlPlanes), cloudProvider: external ? "external" : undefined },
  };
  return renderStackConfig(config, `The cluster ${name} as 'kubeadm-ha adopt' found it.`);
}

/** kubeadm's default Service CIDR. */
const serviceCidr = "10.96.0.0/12";

/** Builds the `kubeadm-ha:cluster` section of the stack configuration. Settings with default values are omitted. */
function clusterOf({ configuration, kubelet, kubeProxy }: ClusterFacts, controlPlanes: Machine[]): object {
  const { networking = {}, apiServer = {}, etcd = {}, imageRepository, encryptionAlgorithm } = configuration;
  const unlessDefault = (value: string | undefined, usual: string) => (value === usual ? undefined : value);
  const named = [configuration.controlPlaneEndpoint.replace(/:\d+$/, ""), ...controlPlanes.map(({ name }) => name)];
  return withoutEmpty({
    kubernetesVersion: configuration.kubernetesVersion.replace(/^v/, ""),
    controlPlaneEndpoint: configuration.controlPlaneEndpoint,
    etcdEndpoints: etcd.external?.endpoints,
    podCidr: unlessDefault(networking.podSubnet, "10.244.0.0/16"),
    serviceCidr: unlessDefault(networking.serviceSubnet, serviceCidr),
    dnsDomain: unlessDefault(networking.dnsDomain, "cluster.local"),
    imageRepository: unlessDefault(imageRepository, "registry.k8s.io"),
    extraSans: (apiServer.certSANs ?? []).filter((each: string) => !named.includes(each)),
    // The CA keys stay on the control-plane nodes, and the user continues to manage the CNI plugin.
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
    etcd: withoutEmpty({ dataDir: unlessDefault(etcd.local?.dataDir, "/var/lib/etcd"), ...component(etcd.local) }),
    kubelet: customSettings(
      isSameHost(`${kubelet.clusterDNS}`, `${dnsAddress(networking.serviceSubnet ?? serviceCidr)}`)
        ? { ...kubelet, clusterDNS: undefined }
        : kubelet,
      omitted.kubelet,
    ),
    kubeProxy: { ...customSettings(kubeProxy, omitted.kubeProxy), mode: kubeProxy.mode || "iptables" },
  });
}

/** In kubeadm's configuration, `extraArgs` is a map up to v1beta3 and a list in later versions. */
function component({ extraArgs = [], extraVolumes, extraEnvs = [] }: Json = {}): Json {
  const byName = (list: Json) =>
    Array.isArray(list) ? Object.fromEntries(list.map(({ name, value }) => [name, value])) : list;
  return withoutEmpty({ extraArgs: byName(extraArgs), extraVolumes, extraEnvs: byName(extraEnvs) });
}

/**
 * The kubelet and kube-proxy settings that are not copied to the stack configuration. `fields` lists the settings that
 * kubeadm sets or that have their own stack option. `unsaid` lists the values that mean "not set".
 */
const omitted = {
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

function customSettings(configuration: Json, { fields, unsaid }: { fields: string[]; unsaid: Json[] }): Json {
  const withoutUnset = (value: Json): Json => {
    if (unsaid.includes(value)) return undefined;
    if (typeof value !== "object" || Array.isArray(value)) return value;
    return withoutEmpty(Object.fromEntries(Object.entries(value).map(([key, each]) => [key, withoutUnset(each)])));
  };
  const set = withoutUnset(
    Object.fromEntries(Object.entries(configuration).filter(([field]) => !fields.includes(field))),
  );
  return set.cgroupDriver === "systemd" ? withoutEmpty({ ...set, cgroupDriver: undefined }) : set;
}

/** Drops the properties that are undefined, empty objects or empty arrays. */
function withoutEmpty(values: Json): Json {
  return Object.fromEntries(
    Object.entries(values).filter(
      ([, value]) => value !== undefined && !(typeof value === "object" && Object.keys(value as object).length === 0),
    ),
  );
}
