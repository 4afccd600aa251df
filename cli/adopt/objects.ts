// The fields of Kubernetes and kubeadm objects that `adopt` reads. The real objects have more fields.
import type { KeyAlgorithm } from "../../components/kubeadm/certificate-options";
import type { ExtraVolume, HostPathType } from "../../components/kubeadm/options";

/** A flag or an environment variable. */
export interface NamedValue {
  name: string;
  value?: string;
  valueFrom?: object;
}

/** In kubeadm's configuration, `extraArgs` is a map up to v1beta3 and a list in later versions. */
export type NamedValues = NamedValue[] | Record<string, string>;

export function toList(values: NamedValues = []): NamedValue[] {
  return Array.isArray(values) ? values : Object.entries(values).map(([name, value]) => ({ name, value }));
}

/** Omits the variables that use `valueFrom`. */
export function valuesByName(values: NamedValues = []): Record<string, string> {
  if (!Array.isArray(values)) return values;
  return Object.fromEntries(values.filter(({ valueFrom }) => !valueFrom).map(({ name, value = "" }) => [name, value]));
}

/** The section of one static pod in the ClusterConfiguration. */
export interface ComponentSection {
  extraArgs?: NamedValues;
  extraEnvs?: NamedValue[];
  extraVolumes?: ExtraVolume[];
}

export interface LocalEtcd extends ComponentSection {
  dataDir?: string;
}

export interface ClusterConfiguration {
  kubernetesVersion: string;
  clusterName?: string;
  controlPlaneEndpoint?: string;
  imageRepository?: string;
  encryptionAlgorithm?: KeyAlgorithm;
  certificateValidityPeriod?: string;
  caCertificateValidityPeriod?: string;
  networking?: { podSubnet?: string; serviceSubnet?: string; dnsDomain?: string };
  apiServer?: ComponentSection & { certSANs?: string[] };
  controllerManager?: ComponentSection;
  scheduler?: ComponentSection;
  etcd?: { local?: LocalEtcd; external?: { endpoints: string[] } };
}

export interface KubeletConfiguration {
  [field: string]: unknown;
  serverTLSBootstrap?: boolean;
  evictionHard?: Record<string, string>;
}

export interface KubeProxyConfiguration {
  [field: string]: unknown;
}

export interface NodeObject {
  metadata: { name: string; labels?: Record<string, string> };
  spec: { providerID?: string; taints?: { key: string }[] };
  status: { addresses?: { type: string; address: string }[]; conditions?: { type: string; status: string }[] };
}

export interface Container {
  command?: string[];
  args?: string[];
  env?: NamedValue[];
  volumeMounts?: { name: string; mountPath: string; readOnly?: boolean }[];
  resources?: object;
}

export interface PodSpec {
  containers: Container[];
  volumes?: { name: string; hostPath?: { path: string; type?: HostPathType | "" } }[];
  nodeSelector?: Record<string, string>;
  affinity?: object;
}

export interface Pod {
  metadata?: object;
  spec?: PodSpec;
}

export interface ConfigMap {
  data?: Partial<Record<string, string>>;
}
