// Reads the options of Kubernetes and etcd back from a running cluster, by subtracting what kubeadm-ha adds itself.
import { isDeepStrictEqual } from "node:util";
import { etcdUnit } from "../../../components/etcd/unit";
import type { CertificateOptions } from "../../../components/kubeadm/certificate-options";
import { defaultKeyAlgorithm, sharedConfiguration } from "../../../components/kubeadm/cluster-configuration";
import type { PatchType } from "../../../components/kubeadm/options";
import { controlPlanePatches, defaultPatchType } from "../../../components/kubeadm/patches";
import type { ResolvedPatch } from "../../../components/kubeadm/resolved-options";
import { etcdFlags, kubeletFields } from "../../../components/kubeadm/security";
import type { SecurityOptions } from "../../../components/kubeadm/security-options";
import { withSharedPort } from "../../../components/kubeadm/shared-port";
import { validity } from "../../../components/kubeadm/validity";
import { chainFile } from "../../../components/util/certificates";
import type { Texts } from "../../lib/backups/archive";
import type { NodeFacts } from "../../lib/facts/node";
import { withoutEmpty } from "../../lib/json";
import { unless } from "../../lib/new-stack/settings";
import { buildClusterConfig, type ClusterConfig } from "../cluster-options";
import { withoutDefaults } from "../compare";
import type { ClusterFacts } from "../facts";
import { listNodeMachines } from "../machines";
import {
  type ClusterConfiguration,
  type ComponentSection,
  type KubeletConfiguration,
  type LocalEtcd,
  type NamedValue,
  toList,
} from "../objects";
import { assignments } from "./host-options";
import { clusterAddress, displayName } from "./machine-list";
import { isSecurityFile, securityOptions } from "./security-options";
import type { Survey, Surveyed } from "./survey";

export function kubernetesOptions(
  cluster: ClusterFacts,
  { files, machines }: Pick<Survey, "files" | "machines">,
  node: NodeFacts,
): ClusterConfig {
  const { configuration, kubelet, documents = {} } = cluster;
  const security = securityOptions(cluster, files);
  const certificates = certificateOptions(configuration, files);
  const base = { kubernetesVersion: "", security, certificates };
  const colocated = "haproxy.service.d/kubeadm-ha.conf" in files;
  const rootCa = `pki/${chainFile}` in files ? chainFile : undefined;
  const ours = sharedConfiguration("", colocated ? withSharedPort(base) : base, { rootCa })[0] as ClusterConfiguration;
  const member = machines.find(({ role, absent }) => role === "etcd" && !absent);
  const { local, external } = configuration.etcd ?? {};
  const own: ClusterConfiguration = {
    ...configuration,
    apiServer: subtract(configuration.apiServer, ours.apiServer),
    controllerManager: subtract(configuration.controllerManager, ours.controllerManager),
    scheduler: subtract(configuration.scheduler, ours.scheduler),
    etcd: member ? { local: memberSettings(member, security) } : { external, local: subtract(local, ours.etcd?.local) },
  };
  const nodes = listNodeMachines(cluster).filter(({ controlPlane }) => controlPlane);
  const inspected = Object.fromEntries(nodes.map(({ name }) => [name, node]));
  // The warnings are about manual edits of a hand-made cluster. Here, `repair` deals with such edits.
  const options = buildClusterConfig(
    { ...cluster, configuration: own, kubelet: subtractKubelet(kubelet, security) },
    nodes,
    inspected,
    () => {},
  );
  return {
    ...options,
    security,
    certificates,
    patches: readPatches(files, local !== undefined),
    cni: documents.flannel ? undefined : "none",
    flannelMtu: documents.flannel ? documents["flannel-config"]?.Backend?.MTU : undefined,
    networkPolicy: documents.flannel && documents["policy-engine"] ? true : undefined,
    dnsOnEveryNode: documents.dns !== undefined,
  };
}

/** Removes the flags and volumes that kubeadm-ha adds itself. */
function subtract<Section extends ComponentSection>(
  section: Section | undefined,
  ours: ComponentSection = {},
): Section | undefined {
  const isOurFlag = ({ name, value }: NamedValue): boolean =>
    isSecurityFile(value) || toList(ours.extraArgs).some((flag) => flag.name === name && flag.value === value);
  const ourVolumes = (ours.extraVolumes ?? []).map(({ name }) => name);
  return (
    section && {
      ...section,
      extraArgs: toList(section.extraArgs).filter((flag) => !isOurFlag(flag)),
      extraVolumes: section.extraVolumes?.filter(({ name }) => !ourVolumes.includes(name)),
    }
  );
}

function subtractKubelet(kubelet: KubeletConfiguration, security: SecurityOptions): KubeletConfiguration {
  const ours: KubeletConfiguration = { ...kubeletFields(security) };
  return Object.fromEntries(Object.entries(kubelet).filter(([key, value]) => !isDeepStrictEqual(value, ours[key])));
}

/** Returns the unit of an external etcd member in the form of kubeadm's `etcd.local`. */
function memberSettings(member: Surveyed, { tlsMinVersion }: SecurityOptions): LocalEtcd | undefined {
  const running = parseEtcdUnit(member.files["etcd.service"] ?? "");
  const ours = etcdUnit(
    { name: displayName(member), address: clusterAddress(member) },
    { dataDir: running.dataDir },
    etcdFlags({ tlsMinVersion }),
  );
  return subtract(running, parseEtcdUnit(ours));
}

function parseEtcdUnit(unit: string): LocalEtcd {
  const read = (line: RegExp, escaped: RegExp): NamedValue[] =>
    [...unit.matchAll(line)].map(([, name, value]) => ({ name, value: value.replaceAll(escaped, "$1$2") }));
  const extraArgs = read(/^ {2}"?--([\w-]+)=(.*?)"?(?: \\)?$/gm, /\\(.)|([%$])\2/g);
  // systemd expands no variables in `Environment=`, so a dollar sign is not doubled there.
  const extraEnvs = read(/^Environment="(\w+)=(.*)"$/gm, /\\(.)|(%)%/g);
  return { dataDir: extraArgs.find(({ name }) => name === "data-dir")?.value, extraArgs, extraEnvs };
}

function certificateOptions(configuration: ClusterConfiguration, files: Texts): CertificateOptions | undefined {
  const days = (hours?: string): number | undefined =>
    hours === undefined ? undefined : Number.parseInt(hours, 10) / 24;
  const options: CertificateOptions = {
    mode: "authority" in files || "downloaded" in files ? "kubeadm" : undefined,
    keyAlgorithm: configuration.encryptionAlgorithm,
    validityDays: days(configuration.certificateValidityPeriod),
    authorityValidityDays: days(configuration.caCertificateValidityPeriod),
    // Nodes of release 0.2 have no such file, and get the default.
    autoRenew: assignments(files.renewal).AUTOMATIC === "false" ? false : undefined,
  };
  return withoutDefaults(options, { keyAlgorithm: defaultKeyAlgorithm, ...validity() });
}

function readPatches(files: Texts, stacked: boolean): ResolvedPatch[] {
  const builtIn = controlPlanePatches({}, stacked).map(({ patch }) => patch);
  return Object.entries(files)
    .flatMap(([path, patch = ""]) => {
      const [, target, index, type] = /^patches\/(\D+)(\d+)\+(\w+)\.yaml$/.exec(path) ?? [];
      return target === undefined || builtIn.includes(patch) ? [] : [{ index: Number(index), target, type, patch }];
    })
    .sort((a, b) => a.index - b.index)
    .map(({ target, type, patch }) =>
      withoutEmpty({ target, type: unless(type as PatchType, defaultPatchType), patch }),
    );
}
