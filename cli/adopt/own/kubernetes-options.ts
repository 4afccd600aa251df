// Reads the options of Kubernetes and etcd back from a running cluster, by subtracting what kubeadm-ha adds itself.
import { parse } from "yaml";
import { etcdUnit } from "../../../components/etcd/unit";
import { auditPolicy } from "../../../components/kubeadm/audit-policy";
import { sharedConfiguration } from "../../../components/kubeadm/cluster-configuration";
import { controlPlanePatches } from "../../../components/kubeadm/patches";
import { etcdFlags, kubeletFields } from "../../../components/kubeadm/security";
import { withSharedPort } from "../../../components/kubeadm/shared-port";
import { chainFile } from "../../../components/util/certificates";
import type { Texts } from "../../lib/backups/archive";
import type { NodeFacts } from "../../lib/facts/node";
import type { Json } from "../../lib/json";
import { withoutEmpty } from "../../lib/json";
import { clusterOptions } from "../cluster-options";
import { withoutDefaults } from "../compare";
import type { ClusterFacts } from "../facts";
import { listNodeMachines } from "../machines";
import { assignments } from "./host-options";
import { clusterAddress } from "./machine-list";
import type { Survey, Surveyed } from "./survey";

const securityFile = /^\/etc\/kubernetes\/(security\/.*)/;

export function kubernetesOptions(
  cluster: ClusterFacts,
  { files, machines }: Pick<Survey, "files" | "machines">,
  node: NodeFacts,
): Json {
  const { configuration, kubelet, documents = {} } = cluster;
  const security = securityOptions(cluster, files);
  const certificates = certificateOptions(configuration, files);
  const base = { kubernetesVersion: "", security, certificates };
  const colocated = "haproxy.service.d/kubeadm-ha.conf" in files;
  const rootCa = `pki/${chainFile}` in files ? chainFile : undefined;
  const [ours]: Json[] = sharedConfiguration("", colocated ? withSharedPort(base) : base, { rootCa });
  const member = machines.find(({ role, absent }) => role === "etcd" && !absent);
  const { local, external } = configuration.etcd;
  const own = {
    ...configuration,
    ...Object.fromEntries(
      ["apiServer", "controllerManager", "scheduler"].map((key) => [key, subtract(configuration[key], ours[key])]),
    ),
    etcd: member ? { local: memberSettings(member, security) } : { external, local: subtract(local, ours.etcd.local) },
  };
  const nodes = listNodeMachines(cluster).filter(({ controlPlane }) => controlPlane);
  const inspected = Object.fromEntries(nodes.map(({ name }) => [name, node]));
  const fields = Object.entries(kubelet).filter(
    ([key]) => withoutDefaults(kubelet[key], (kubeletFields(security) as Json)[key]) !== undefined,
  );
  // The warnings are about manual edits of a hand-made cluster. Here, `repair` deals with such edits.
  const options = clusterOptions(
    { ...cluster, configuration: own, kubelet: Object.fromEntries(fields) },
    nodes,
    inspected,
    () => {},
  );
  return {
    ...options,
    ...{ security, certificates, patches: readPatches(files, local !== undefined) },
    cni: documents.flannel ? undefined : "none",
    dnsOnEveryNode: documents.dns !== undefined,
  };
}

function subtract({ extraArgs = [], extraVolumes = [], ...rest }: Json = {}, ours: Json): Json {
  const has = (list: Json[] = [], { name, value }: Json): boolean =>
    list.some((each) => each.name === name && each.value === value);
  return {
    ...rest,
    extraArgs: extraArgs.filter((flag: Json) => !has(ours.extraArgs, flag) && !securityFile.test(flag.value)),
    extraVolumes: extraVolumes.filter((volume: Json) => !has(ours.extraVolumes, volume)),
  };
}

/** Returns the unit of an external etcd member in the form of kubeadm's `etcd.local`. */
function memberSettings(member: Surveyed, { tlsMinVersion }: Json): Json {
  const read = (unit: string, pattern: RegExp): Json[] =>
    [...unit.matchAll(pattern)].map(([, name, value]) => ({
      name,
      value: value.replaceAll(/\\(.)|([%$])\2/g, "$1$2"),
    }));
  const flag = /^ {2}"?--([\w-]+)=(.*?)"?(?: \\)?$/gm;
  const unit = member.files["etcd.service"] ?? "";
  const extraArgs = read(unit, flag);
  const dataDir = extraArgs.find(({ name }) => name === "data-dir")?.value;
  const ours = etcdUnit(
    { name: member.entry.name, address: clusterAddress(member) },
    { dataDir },
    etcdFlags({ tlsMinVersion }),
  );
  return subtract(
    { dataDir, extraArgs, extraEnvs: read(unit, /^Environment="(\w+)=(.*)"$/gm) },
    { extraArgs: read(ours, flag) },
  );
}

function certificateOptions(configuration: Json, files: Texts): Json {
  const days = (hours?: string): number | undefined =>
    hours === undefined ? undefined : Number.parseInt(hours, 10) / 24;
  const options = {
    mode: "authority" in files || "downloaded" in files ? "kubeadm" : undefined,
    keyAlgorithm: configuration.encryptionAlgorithm,
    validityDays: days(configuration.certificateValidityPeriod),
    authorityValidityDays: days(configuration.caCertificateValidityPeriod),
    autoRenew: assignments(files.renewal).AUTOMATIC !== "false",
  };
  return withoutDefaults(options, {
    keyAlgorithm: "ECDSA-P256",
    validityDays: 365,
    authorityValidityDays: 3650,
    autoRenew: true,
  });
}

function readPatches(files: Texts, stacked: boolean): Json[] {
  const builtIn = controlPlanePatches({}, stacked).map(({ patch }) => patch);
  return Object.entries(files)
    .flatMap(([path, patch = ""]) => {
      const [, target, index, type] = /^patches\/(\D+)(\d+)\+(\w+)\.yaml$/.exec(path) ?? [];
      return target === undefined || builtIn.includes(patch) ? [] : [{ index: Number(index), target, type, patch }];
    })
    .sort((a, b) => a.index - b.index)
    .map(({ index, ...patch }) => withoutDefaults(patch, { type: "strategic" }));
}

function securityOptions({ configuration, kubelet }: ClusterFacts, files: Texts): Json {
  const flags: Texts = Object.fromEntries(
    (configuration.apiServer?.extraArgs ?? []).map(({ name, value }: Json) => [name, value]),
  );
  const textOf = (flag: string): string | undefined => files[securityFile.exec(flags[flag] ?? "")?.[1] ?? ""];
  const admission = parse(textOf("admission-control-config-file") ?? "")?.plugins[0].configuration;
  const { anonymous, jwt: [jwt] = [] } = parse(textOf("authentication-config") ?? "") ?? {};
  const paths: string[] | undefined = anonymous?.conditions?.slice(3).map(({ path }: Json) => path);
  const tokenJoin = paths?.at(-1)?.endsWith("/cluster-info") || undefined;
  const hardening =
    admission !== undefined && paths !== undefined && "service-account-extend-token-expiration" in flags;
  const policy = textOf("audit-policy-file");
  const [maxAge, maxBackups, maxSize] = ["age", "backup", "size"].map((name) => Number(flags[`audit-log-max${name}`]));
  const { enforce, audit, warn } = admission?.defaults ?? {};
  const options = {
    hardening,
    audit: policy === undefined ? { enabled: false } : { enabled: true, policy, maxAge, maxBackups, maxSize },
    podSecurity: { enforce, audit, warn, exemptNamespaces: admission?.exemptions.namespaces.slice(1) },
    anonymousPaths: tokenJoin ? paths?.slice(0, -1) : paths,
    tokenJoin,
    tlsMinVersion: kubelet.tlsMinVersion && flags["tls-min-version"]?.replace("VersionTLS1", "TLS1."),
    kubeletServingCertificates: kubelet.serverTLSBootstrap === true,
    oidc: jwt && oidcOptions(jwt),
  };
  return withoutDefaults(options, {
    hardening: true,
    audit: { enabled: hardening, policy: auditPolicy(), maxAge: 30, maxBackups: 10, maxSize: 100 },
    kubeletServingCertificates: true,
    ...(hardening && {
      podSecurity: { enforce: "privileged", audit: "baseline", warn: "baseline" },
      tlsMinVersion: "TLS1.2",
    }),
  });
}

function oidcOptions({ issuer, claimValidationRules = [], claimMappings: { username, groups } }: Json): Json {
  return withoutEmpty({
    ...{ issuerUrl: issuer.url, clientId: issuer.audiences[0], caCertificate: issuer.certificateAuthority },
    ...{ usernameClaim: username.claim, usernamePrefix: username.prefix },
    ...{ groupsClaim: groups?.claim, groupsPrefix: groups?.prefix },
    requiredClaims: Object.fromEntries(
      claimValidationRules.map(({ claim, requiredValue }: Json) => [claim, requiredValue]),
    ),
  });
}
