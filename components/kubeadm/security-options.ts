import type * as pulumi from "@pulumi/pulumi";
/** A TLS version that servers can require as their minimum. */
export const TlsVersion = { Tls12: "TLS1.2", Tls13: "TLS1.3" } as const;
export type TlsVersion = (typeof TlsVersion)[keyof typeof TlsVersion];

/** A level of the Pod Security Standards. See https://kubernetes.io/docs/concepts/security/pod-security-standards/ */
export const PodSecurityLevel = { Privileged: "privileged", Baseline: "baseline", Restricted: "restricted" } as const;
export type PodSecurityLevel = (typeof PodSecurityLevel)[keyof typeof PodSecurityLevel];

/** Encryption at rest for Kubernetes Secrets in etcd. */
export interface EncryptionOptions {
  /**
   * The names of the encryption keys. Pulumi generates one key for each name. The first key encrypts new data, and all
   * keys can decrypt. To rotate keys, add a new name at the start of the list and run `pulumi up`, then remove the old
   * name and run `pulumi up` again. Removing a key makes the Secrets in backups that were encrypted with it unreadable.
   * The reserved name `identity` means no encryption.
   * @default ["key-1"]
   */
  keys?: string[];
}

/** Audit logging for the API servers. Each control-plane node writes `/var/log/kubernetes/audit/audit.log`. */
export interface AuditOptions {
  /**
   * Whether the API servers write an audit log.
   * @default true
   */
  enabled?: boolean;
  /**
   * The audit policy (audit.k8s.io/v1), as a YAML string. It replaces the default policy.
   * @default A policy that logs request metadata, but no bodies and no routine requests from system components.
   */
  policy?: string;
  /**
   * The number of days to keep rotated audit log files.
   * @default 30
   */
  maxAge?: number;
  /**
   * The maximum number of rotated audit log files to keep.
   * @default 10
   */
  maxBackups?: number;
  /**
   * The size in megabytes at which the audit log file is rotated.
   * @default 100
   */
  maxSize?: number;
}

/** An OpenID Connect (OIDC) provider whose ID tokens the API servers accept for authentication. */
export interface OidcOptions {
  /** The provider's issuer URL. It must start with `https://` and match the `iss` claim of the tokens. */
  issuerUrl: pulumi.Input<string>;
  /** The client ID that tokens must be issued for. It must be in their `aud` claim. */
  clientId: pulumi.Input<string>;
  /**
   * The token claim to use as the user name.
   * @default "sub"
   */
  usernameClaim?: string;
  /**
   * The prefix that is added to user names, so that an OIDC user cannot impersonate a built-in cluster user.
   * @default "oidc:"
   */
  usernamePrefix?: string;
  /**
   * The token claim that lists the user's groups.
   * @default Groups are not read from the token.
   */
  groupsClaim?: string;
  /**
   * The prefix that is added to the group names from `groupsClaim`.
   * @default "oidc:"
   */
  groupsPrefix?: string;
  /**
   * Claims that every token must contain, as a map from the claim name to the exact value required.
   * @default No additional claims are required.
   */
  requiredClaims?: { [claim: string]: string };
  /**
   * The CA certificate that is used to verify the provider's TLS certificate, in PEM format.
   * @default The system's trusted CAs are used.
   */
  caCertificate?: pulumi.Input<string>;
}

/**
 * The default Pod Security admission levels for namespaces without `pod-security.kubernetes.io` labels. The
 * `kube-system` namespace is always exempt.
 */
export interface PodSecurityOptions {
  /**
   * The Pod Security level to enforce. Pods that violate it are rejected.
   * @default PodSecurityLevel.Privileged
   */
  enforce?: PodSecurityLevel;
  /**
   * The Pod Security level to audit. Violations are allowed, but are recorded in the audit log.
   * @default PodSecurityLevel.Baseline
   */
  audit?: PodSecurityLevel;
  /**
   * The Pod Security level to warn about. Violations are allowed, but the client receives a warning.
   * @default PodSecurityLevel.Baseline
   */
  warn?: PodSecurityLevel;
  /**
   * Namespaces that are exempt from Pod Security admission, in addition to `kube-system`.
   * @default Only `kube-system` is exempt.
   */
  exemptNamespaces?: string[];
}

/** Security settings for the cluster. The defaults harden the control plane without blocking ordinary workloads. */
export interface SecurityOptions {
  /**
   * Set to false to keep kubeadm's defaults for audit logging, anonymous requests, Pod Security, TLS, profiling, the
   * lifetime of pod tokens and the verification of kubelet certificates. The options that you set here still apply, and
   * you can configure the other features with `extraArgs`. This does not affect `encryption` or an external etcd.
   * @default true
   */
  hardening?: boolean;
  /** Encryption at rest for Kubernetes Secrets in etcd. It is enabled by default. */
  encryption?: EncryptionOptions;
  /**
   * Audit logging for the API servers. It is enabled by default, and each control-plane node writes
   * `/var/log/kubernetes/audit/audit.log`.
   */
  audit?: AuditOptions;
  /**
   * An OpenID Connect (OIDC) provider for authenticating users.
   * @default OIDC authentication is disabled.
   */
  oidc?: OidcOptions;
  /** The default Pod Security admission levels for namespaces without `pod-security.kubernetes.io` labels. */
  podSecurity?: PodSecurityOptions;
  /**
   * API server paths that accept anonymous requests, in addition to `/livez`, `/readyz` and `/healthz`. Each path must
   * match exactly; wildcards are not supported.
   * @default Only the three health endpoints accept anonymous requests.
   */
  anonymousPaths?: string[];
  /**
   * Whether workers that are not in the configuration can join with `kubeadm join --token`. This allows anonymous reads
   * of the `cluster-info` ConfigMap, which contains the endpoint and the CA certificate. kubeadm-ha does not upgrade or
   * remove such workers, and does not approve their kubelet serving certificates.
   * @default false
   */
  tokenJoin?: boolean;
  /**
   * The minimum TLS version that the control-plane components, etcd and the kubelets accept.
   * @default TlsVersion.Tls12
   */
  tlsMinVersion?: TlsVersion;
  /**
   * Whether the cluster CA signs the kubelets' serving certificates and the API servers verify those certificates. A
   * service on the control-plane nodes approves the certificate signing requests. It approves a request only if it
   * comes from a configured node and contains only that node's names and addresses. With `hardening: false`, the
   * certificates are signed but not verified.
   * @default true
   */
  kubeletServingCertificates?: boolean;
}
