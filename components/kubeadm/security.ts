import { stringify } from "yaml";
import { fingerprint } from "../util/fingerprint";
import { unixLines } from "../util/text";
import { auditPolicy } from "./audit-policy";
import { EncryptionProvider, type ImportedEncryptionKey } from "./imported-keys";
import { type ExtraVolume, HostPathType } from "./options";
import type { ResolvedSecurity } from "./resolved-options";
import { PodSecurityLevel, type SecurityOptions, TlsVersion } from "./security-options";

/** The directory on control-plane nodes for the files that this module renders. Only root can read it. */
export const securityDirectory = "/etc/kubernetes/security";
const auditDirectory = "/var/log/kubernetes/audit";
/** `kubeadm join --token` reads this ConfigMap before it has credentials. */
export const clusterInfo = "/api/v1/namespaces/kube-public/configmaps/cluster-info";
/** The paths that always allow anonymous requests. They precede `security.anonymousPaths`. */
export const healthPaths = ["/livez", "/readyz", "/healthz"];
/** The namespaces that Pod Security admission always skips. They precede `podSecurity.exemptNamespaces`. */
export const alwaysExemptNamespaces = ["kube-system"];
/** The reserved name in `security.encryption.keys` that means no encryption. */
export const identity = "identity";

/** The defaults of the features that are active; see {@link activeFeatures}. */
export const securityDefaults = {
  audit: { maxAge: 30, maxBackups: 10, maxSize: 100 },
  podSecurity: {
    enforce: PodSecurityLevel.Privileged,
    audit: PodSecurityLevel.Baseline,
    warn: PodSecurityLevel.Baseline,
  },
  tlsMinVersion: TlsVersion.Tls12,
  kubeletServingCertificates: true,
} satisfies SecurityOptions;

/** TLS 1.2 cipher suites with forward secrecy and authenticated encryption. TLS 1.3 suites are not configurable. */
const cipherSuites = [
  "TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256",
  "TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256",
  "TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384",
  "TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384",
  "TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256",
  "TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305_SHA256",
];

/** The names of the encryption keys. The first key encrypts new data. */
export function encryptionKeys(security: Pick<SecurityOptions, "encryption"> = {}): string[] {
  return security.encryption?.keys ?? ["key-1"];
}

/** Which security features kubeadm-ha configures. Without hardening, a feature is used only if its option is set. */
export function activeFeatures(
  security: Omit<SecurityOptions, "oidc"> & { oidc?: object } = {},
): Record<Feature, boolean> {
  const hardening = security.hardening !== false;
  const anonymousPaths = hardening || security.anonymousPaths !== undefined;
  return {
    hardening,
    anonymousPaths,
    authentication: anonymousPaths || security.oidc !== undefined,
    podSecurity: hardening || security.podSecurity !== undefined,
    audit: security.audit?.enabled ?? (hardening || security.audit !== undefined),
    tls: hardening || security.tlsMinVersion !== undefined,
  };
}

type KeyProviders = Pick<ImportedEncryptionKey, "name" | "provider">[];

type Feature = "hardening" | "anonymousPaths" | "authentication" | "podSecurity" | "audit" | "tls";

export function apiServerFlags(security: ResolvedSecurity = {}): Record<string, string> {
  const audit = security.audit ?? {};
  const active = activeFeatures(security);
  const files = contentFiles(security);
  const path = (kind: string) => `${securityDirectory}/${files.find(({ name }) => name.startsWith(kind))?.name}`;
  return {
    ...(active.podSecurity && { "admission-control-config-file": path("admission") }),
    ...(active.authentication && { "authentication-config": path("authentication") }),
    "encryption-provider-config": `${securityDirectory}/encryption.yaml`,
    "encryption-provider-config-automatic-reload": "true",
    ...(active.hardening && { "service-account-extend-token-expiration": "false" }),
    ...componentFlags(security),
    ...(active.audit && {
      "audit-policy-file": path("audit-policy"),
      "audit-log-path": `${auditDirectory}/audit.log`,
      "audit-log-maxage": String(audit.maxAge ?? securityDefaults.audit.maxAge),
      "audit-log-maxbackup": String(audit.maxBackups ?? securityDefaults.audit.maxBackups),
      "audit-log-maxsize": String(audit.maxSize ?? securityDefaults.audit.maxSize),
    }),
    ...(active.hardening &&
      kubeletsSigned(security) && { "kubelet-certificate-authority": "/etc/kubernetes/pki/ca.crt" }),
  };
}

/** The security flags that kube-apiserver, kube-controller-manager and kube-scheduler have in common. */
export function componentFlags(security: SecurityOptions = {}): Record<string, string> {
  const { hardening, tls } = activeFeatures(security);
  return { ...(hardening && { profiling: "false" }), ...(tls && componentTls(security)) };
}

/** The TLS flags of etcd, which uses different names than the Kubernetes components. */
export function etcdFlags(security: SecurityOptions = {}): Record<string, string> {
  if (!activeFeatures(security).tls) return {};
  const { tlsMinVersion = securityDefaults.tlsMinVersion } = security;
  // etcd does not start if cipher suites are set and the minimum version is TLS 1.3.
  const version = { "tls-min-version": tlsMinVersion };
  return tlsMinVersion === TlsVersion.Tls12 ? { ...version, "cipher-suites": cipherSuites.join(",") } : version;
}

/** The security fields of the KubeletConfiguration. */
export function kubeletFields(security: SecurityOptions = {}): object {
  const { tlsMinVersion = securityDefaults.tlsMinVersion } = security;
  return {
    serverTLSBootstrap: kubeletsSigned(security),
    ...(activeFeatures(security).tls && {
      tlsMinVersion: goTlsName(tlsMinVersion),
      tlsCipherSuites: tlsMinVersion === TlsVersion.Tls12 ? cipherSuites : undefined,
    }),
  };
}

/** The API server volumes for the security files and the audit log. */
export function apiServerVolumes(security: Pick<SecurityOptions, "audit" | "hardening"> = {}): ExtraVolume[] {
  const volume = (name: string, path: string, readOnly: boolean) => ({
    name,
    hostPath: path,
    mountPath: path,
    readOnly,
    pathType: HostPathType.DirectoryOrCreate,
  });
  return [
    volume("security", securityDirectory, true),
    ...(activeFeatures(security).audit ? [volume("audit", auditDirectory, false)] : []),
  ];
}

/**
 * Renders the API server's files in {@link securityDirectory}, keyed by file name. `keys` maps each encryption key name
 * to 32 bytes in base64.
 *
 * API servers reload encryption.yaml automatically. The names of the admission, authentication and audit files contain
 * a hash of their content. New content therefore changes an API server flag, which restarts the API server. The
 * previous file remains available for a rollback.
 */
export function securityFiles(
  security: ResolvedSecurity | undefined,
  keys: Record<string, string>,
  imported: KeyProviders = [],
): Record<string, string> {
  const [first, second, ...rest] = encryptionKeys(security);
  return {
    ...Object.fromEntries(contentFiles(security ?? {}).map(({ name, text }) => [name, text])),
    "encryption.yaml": encryptionConfiguration(encryptionKeys(security), keys, imported),
    // A key rotation applies this file first. It lists the new key second, so that every API server can decrypt with
    // the new key before any API server encrypts with it.
    ...(second ? { "encryption-before.yaml": encryptionConfiguration([second, first, ...rest], keys, imported) } : {}),
  };
}

/**
 * Renders the EncryptionConfiguration. Each key gets its own provider entry, so that the `identity` provider (no
 * encryption) can be at any position in the list.
 */
export function encryptionConfiguration(
  names: string[],
  keys: Record<string, string>,
  imported: KeyProviders = [],
): string {
  const providerOf = (name: string): string =>
    imported.find((key) => key.name === name)?.provider ?? EncryptionProvider.Secretbox;
  return yaml({
    apiVersion: "apiserver.config.k8s.io/v1",
    kind: "EncryptionConfiguration",
    resources: [
      {
        resources: ["secrets"],
        providers: names.map((name) =>
          name === identity ? { identity: {} } : { [providerOf(name)]: { keys: [{ name, secret: keys[name] }] } },
        ),
      },
    ],
  });
}

function contentFiles(security: ResolvedSecurity): { name: string; text: string }[] {
  const file = (kind: string, text: string) => ({ name: `${kind}-${fingerprint(text)}.yaml`, text });
  const active = activeFeatures(security);
  return [
    ...(active.podSecurity ? [file("admission", renderAdmissionConfig(security))] : []),
    ...(active.authentication ? [file("authentication", renderAuthenticationConfig(security))] : []),
    ...(active.audit ? [file("audit-policy", unixLines(security.audit?.policy ?? auditPolicy()))] : []),
  ];
}

/** https://kubernetes.io/docs/tasks/configure-pod-container/enforce-standards-admission-controller/ */
function renderAdmissionConfig({ podSecurity = {} }: SecurityOptions): string {
  const level = (mode: "enforce" | "audit" | "warn") => ({
    [mode]: podSecurity[mode] ?? securityDefaults.podSecurity[mode],
    [`${mode}-version`]: "latest",
  });
  return yaml({
    apiVersion: "apiserver.config.k8s.io/v1",
    kind: "AdmissionConfiguration",
    plugins: [
      {
        name: "PodSecurity",
        configuration: {
          apiVersion: "pod-security.admission.config.k8s.io/v1",
          kind: "PodSecurityConfiguration",
          defaults: { ...level("enforce"), ...level("audit"), ...level("warn") },
          exemptions: { namespaces: [...alwaysExemptNamespaces, ...(podSecurity.exemptNamespaces ?? [])] },
        },
      },
    ],
  });
}

/**
 * Limits anonymous requests to the listed paths, and configures the OIDC provider.
 * https://kubernetes.io/docs/reference/access-authn-authz/authentication/#using-authentication-configuration
 */
function renderAuthenticationConfig(security: ResolvedSecurity): string {
  const { anonymousPaths = [], oidc, tokenJoin } = security;
  const paths = [...healthPaths, ...anonymousPaths];
  if (tokenJoin && !paths.includes(clusterInfo)) paths.push(clusterInfo);
  return yaml({
    apiVersion: "apiserver.config.k8s.io/v1",
    kind: "AuthenticationConfiguration",
    anonymous: {
      enabled: true,
      conditions: activeFeatures(security).anonymousPaths ? paths.map((path) => ({ path })) : undefined,
    },
    jwt: oidc && [
      {
        issuer: {
          url: oidc.issuerUrl,
          audiences: [oidc.clientId],
          certificateAuthority: oidc.caCertificate && unixLines(oidc.caCertificate),
        },
        claimValidationRules: Object.entries(oidc.requiredClaims ?? {}).map(([claim, requiredValue]) => ({
          claim,
          requiredValue,
        })),
        claimMappings: {
          username: { claim: oidc.usernameClaim ?? "sub", prefix: oidc.usernamePrefix ?? "oidc:" },
          groups: oidc.groupsClaim ? { claim: oidc.groupsClaim, prefix: oidc.groupsPrefix ?? "oidc:" } : undefined,
        },
      },
    ],
  });
}

/** Uses YAML 1.1 as Kubernetes does, so a claim value or key name such as `yes` is quoted. */
function yaml(value: object): string {
  return stringify(value, { version: "1.1", lineWidth: 0 });
}

function componentTls({ tlsMinVersion = securityDefaults.tlsMinVersion }: SecurityOptions): Record<string, string> {
  const version = { "tls-min-version": goTlsName(tlsMinVersion) };
  return tlsMinVersion === TlsVersion.Tls12 ? { ...version, "tls-cipher-suites": cipherSuites.join(",") } : version;
}

function kubeletsSigned(security: SecurityOptions): boolean {
  return security.kubeletServingCertificates ?? securityDefaults.kubeletServingCertificates;
}

/** The name of a TLS version in Go and in Kubernetes flags, such as `VersionTLS12`. */
export function goTlsName(version: TlsVersion): string {
  return `Version${version.replace(".", "")}`;
}
