import { z } from "zod";
import { ContainerdSource, InstallMode } from "../../host/options";
import { CertificateMode, KeyAlgorithm } from "../../kubeadm/certificate-options";
import { AutoCompactionMode } from "../../kubeadm/etcd-options";
import { CloudProvider, HostPathType, PatchType } from "../../kubeadm/options";
import { loadBalancerSchema } from "../../load-balancer/schema";
import { Cni } from "../../network/network";
import { proxySchema } from "../../util/proxy-schema";
import { securitySchema } from "./security-schema";

const text = z.string();
const texts = z.record(text, text).optional();
const volume = z.strictObject({
  name: text,
  hostPath: text,
  mountPath: text,
  readOnly: z.boolean().optional(),
  pathType: z.enum(HostPathType).optional(),
});
const component = z
  .strictObject({ extraArgs: texts, extraVolumes: z.array(volume).optional(), extraEnvs: texts })
  .optional();
const anyFields = z.record(text, z.any()).optional();

/** Patterns for the options in {@link clusterSchema} that may be Pulumi Outputs. Several components share this list. */
export const deferredOptions = [
  /^install\.registries\[\d+\]\.(ca|username|password)$/,
  /^backup\.(copyTo\.\w+|recipients(\[\d+\])?)$/,
  /^addons\[\d+\]\.manifest$/,
  /^extraSans(\[\d+\])?$/,
  /^(endpointName|kubeconfigEndpoint)$/,
  /^security\.oidc\.(issuerUrl|clientId|caCertificate)$/,
];

/**
 * The schema of {@link KubeadmClusterArgs}, without the machine lists and the CAs. It also validates the `cluster` key
 * in the stack configuration.
 */
export const clusterSchema = z.strictObject({
  kubernetesVersion: text,
  allowUntestedKubernetesVersion: z.boolean().optional(),
  loadBalancer: loadBalancerSchema.extend({ nodeLocal: z.boolean().optional() }).optional(),
  etcdEndpoints: z.array(text).optional(),
  controlPlaneEndpoint: text.optional(),
  endpointName: text.optional(),
  kubeconfigEndpoint: text.optional(),
  install: z
    .strictObject({
      mode: z.enum(InstallMode),
      source: text.optional(),
      sha256: text.optional(),
      restrictOomScoreAdj: z.boolean().optional(),
      swapInContainers: z.boolean().optional(),
      repository: text.optional(),
      keyFingerprint: text.optional(),
      keyUrl: text.optional(),
      containerd: z.enum(ContainerdSource).optional(),
      containerdVersion: text.optional(),
      containerdRepository: text.optional(),
      containerdKeyFingerprint: text.optional(),
      containerdKeyUrl: text.optional(),
      proxy: proxySchema.optional(),
      registryMirrors: z.record(text, text).optional(),
      registries: z
        .array(
          z.strictObject({
            host: text,
            ca: text.optional(),
            username: text.optional(),
            password: text.optional(),
            skipVerify: z.boolean().optional(),
          }),
        )
        .optional(),
      extraPackages: z.array(text).optional(),
      timeSync: z.boolean().optional(),
      selinuxPermissive: z.boolean().optional(),
      etcdArchive: text.optional(),
      etcdArchiveSha256: text.optional(),
    })
    .optional(),
  backup: z
    .strictObject({
      schedule: text.optional(),
      keep: z.int().optional(),
      keepDays: z.int().optional(),
      directory: text.optional(),
      recipients: z.array(text).optional(),
      copyTo: z
        .strictObject({
          url: text,
          hostKey: text.optional(),
          privateKey: text.optional(),
          endpoint: text.optional(),
          region: text.optional(),
          accessKeyId: text.optional(),
          secretAccessKey: text.optional(),
          caCertificate: text.optional(),
          writeOnly: z.boolean().optional(),
        })
        .optional(),
      metricsDirectory: text.optional(),
    })
    .optional(),
  upgrade: z.strictObject({ maxUnavailable: z.int().min(1).optional(), drainTimeout: text.optional() }).optional(),
  podCidr: text.optional(),
  serviceCidr: text.optional(),
  dnsDomain: text.optional(),
  extraSans: z.array(text).optional(),
  apiServer: component,
  controllerManager: component,
  scheduler: component,
  etcd: z
    .strictObject({
      heartbeatInterval: z.int().optional(),
      electionTimeout: z.int().optional(),
      quotaBackendBytes: z.int().optional(),
      autoCompactionMode: z.enum(AutoCompactionMode).optional(),
      autoCompactionRetention: text.optional(),
      snapshotCount: z.int().optional(),
      dataDir: text.optional(),
      extraArgs: texts,
      extraEnvs: texts,
    })
    .optional(),
  security: securitySchema.optional(),
  leaderElection: z
    .strictObject({ leaseDuration: text.optional(), renewDeadline: text.optional(), retryPeriod: text.optional() })
    .optional(),
  featureGates: z.record(text, z.boolean()).optional(),
  patches: z.array(z.strictObject({ target: text, type: z.enum(PatchType).optional(), patch: text })).optional(),
  imageRepository: text.optional(),
  kubelet: anyFields,
  kubeProxy: anyFields,
  ignorePreflightErrors: z.array(text).optional(),
  schedulable: z.boolean().optional(),
  cloudProvider: z.enum(CloudProvider).optional(),
  cni: z.enum(Cni).optional(),
  flannelMtu: z.int().min(1000).max(65535).optional(),
  networkPolicy: z.boolean().optional(),
  dnsOnEveryNode: z.boolean().optional(),
  addons: z
    .array(
      z.strictObject({
        name: text,
        namespace: text.optional(),
        manifest: text.optional(),
        file: text.optional(),
        url: text.optional(),
        sha256: text.optional(),
        cni: z.boolean().optional(),
        checkImage: text.optional(),
        prune: z.boolean().optional(),
        wait: z.boolean().optional(),
        timeoutSeconds: z.int().min(10).optional(),
      }),
    )
    .optional(),
  certificates: z
    .strictObject({
      mode: z.enum(CertificateMode).optional(),
      autoRenew: z.boolean().optional(),
      keySets: z.array(text).optional(),
      keyAlgorithm: z.enum(KeyAlgorithm).optional(),
      validityDays: z.int().optional(),
      authorityValidityDays: z.int().optional(),
    })
    .optional(),
  protect: z.boolean().optional(),
  generation: text.optional(),
  takeovers: z.int().min(0).optional(),
});
