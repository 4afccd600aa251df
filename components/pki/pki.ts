import * as pulumi from "@pulumi/pulumi";
import * as tls from "@pulumi/tls";
import type { CustomCas, SigningOptions } from "../kubeadm/certificate-options";
import type { ImportedKeys } from "../kubeadm/imported-keys";
import { kubeconfig } from "../kubeadm/kubeconfig";
import { leafHours } from "../kubeadm/validity";
import { type NamedComponent, nameConflicts, reserveNames } from "../machines/names";
import { deferredProblems, plainValues } from "../machines/plain-values";
import { lifecycleOptions } from "../remote/lifecycle";
import { isSocketAddress, normalizeEndpoint } from "../util/addresses";
import { withOldType } from "../util/aliases";
import { certificatesIn, chainFile } from "../util/certificates";
import { refuseProblems } from "../util/errors";
import { apiPort } from "../util/ports";
import type { Problem } from "../util/problems";
import { shapeProblems } from "../util/schema-errors";
import { type Authority, customCa, existingKey, keylessCa, newAuthority, newKey } from "./authority";
import { authorityProblems, signingProblems } from "./checks";
import { pkiSchema } from "./schema";

/** The arguments of {@link Pki}. */
export interface PkiArgs extends SigningOptions {
  /** The API server endpoint for the generated kubeconfig, as `host:port`. */
  endpoint: pulumi.Input<string>;
  /**
   * The name of the cluster in the generated kubeconfig.
   * @default The name of the component.
   */
  clusterName?: string;
  /**
   * Whether Pulumi protects the generated CAs and the service account key from deletion and replacement. A cluster
   * stops working if they are lost, so set this to false only for a cluster that you intend to destroy.
   * @default true
   */
  protect?: boolean;
  /**
   * Whether etcd runs on dedicated machines. If true, `files` omits the key of the etcd CA, so the control-plane nodes
   * do not receive it.
   * @default false
   */
  externalEtcd?: boolean;
  /**
   * Your own CAs, each with its certificate and private key. Any CA that you omit is generated.
   * @default All CAs are generated.
   */
  authorities?: CustomCas;
}

/** Maps the arguments of a `Pki` to the settings that only `KubeadmCluster` can pass. */
export const pkiContexts = new WeakMap<PkiArgs, { importedKeys?: ImportedKeys }>();

/**
 * Creates the certificate authorities (CAs) and the service account key that all control-plane nodes share, and an
 * administrator kubeconfig. kubeadm uses these CAs to sign each node's certificates on the node itself, so Pulumi does
 * not have to read any keys back from a machine. See https://kubernetes.io/docs/setup/best-practices/certificates/
 */
export class Pki extends pulumi.ComponentResource {
  /** The certificate of the cluster CA in PEM format. */
  readonly caCertificate: pulumi.Output<string>;
  /**
   * The CA bundle for clients in PEM format: the certificate of the cluster CA and, for an intermediate CA, its issuers
   * up to the root. Clients that trust only root CAs need the full chain.
   */
  readonly trusted: pulumi.Output<string>;
  /** The private key of the cluster CA in PEM format. This value is a secret. */
  readonly caKey: pulumi.Output<string>;
  /**
   * The PEM files that all control-plane nodes share, keyed by path relative to `/etc/kubernetes/pki`. Write them to
   * each node before you run `kubeadm init` or `kubeadm join --control-plane`. This value is a secret.
   */
  readonly files: pulumi.Output<Record<string, string>>;
  /** The etcd CA, with its certificate and private key. */
  readonly etcd: Authority;
  /** An administrator kubeconfig for a user in the group `kubeadm:cluster-admins`. This value is a secret. */
  readonly kubeconfig: pulumi.Output<string>;

  constructor(name: string, args: PkiArgs, opts?: pulumi.ComponentResourceOptions) {
    const { importedKeys } = pkiContexts.get(args) ?? {};
    const component = named(name, args, opts);
    const problems = [...pkiProblems(args), ...nameConflicts(component)];
    refuseProblems(problems, `Pki "${name}"`);
    reserveNames(component);
    super(
      "kubeadm-ha:index:Pki",
      name,
      { algorithm: args.keyAlgorithm },
      withOldType(lifecycleOptions(opts), "kubeadm-ha:pki:Pki"),
    );
    const { keyAlgorithm, protect = true, authorities = {} } = args;
    const leaf = { parent: this };
    const authority = (which: keyof CustomCas, commonName: string) => {
      const own = authorities[which];
      return own ? customCa(own) : newAuthority(`${name}-${suffixes[which]}`, commonName, args, this);
    };
    const ca = authority("cluster", "kubernetes");
    const frontProxy = authority("frontProxy", "front-proxy-ca");
    const etcd = importedKeys?.etcdClient ? keylessCa(importedKeys.etcdClient) : authority("etcd", "etcd-ca");
    const serviceAccount = importedKeys?.serviceAccount
      ? existingKey(importedKeys.serviceAccount)
      : newKey(`${name}-service-account`, keyAlgorithm, { parent: this, protect });
    this.caCertificate = ca.certPem;
    this.trusted = ca.chainPem;
    this.caKey = pulumi.secret(ca.privateKeyPem);
    this.etcd = etcd;
    this.files = pulumi.secret(
      pulumi
        .all({
          "ca.crt": ca.certPem,
          "ca.key": ca.privateKeyPem,
          [chainFile]: ca.chainPem,
          "front-proxy-ca.crt": frontProxy.certPem,
          "front-proxy-ca.key": frontProxy.privateKeyPem,
          "etcd/ca.crt": etcd.certPem,
          ...(args.externalEtcd ? {} : { "etcd/ca.key": etcd.privateKeyPem }),
          "sa.key": serviceAccount.privateKeyPem,
          "sa.pub": serviceAccount.publicKeyPem,
        })
        // Only an intermediate CA needs the chain file. For a root CA, it would be the same as ca.crt.
        .apply(
          ({ [chainFile]: chain, ...files }): Record<string, string> =>
            certificatesIn(chain).length > 1 ? { ...files, [chainFile]: chain } : files,
        ),
    );

    const adminKey = newKey(`${name}-admin`, keyAlgorithm, leaf);
    // `kubeadm init` binds the group `kubeadm:cluster-admins` to the role cluster-admin. That binding can be revoked.
    // The group `system:masters` is not used, because it bypasses authorization and cannot be revoked.
    const request = new tls.CertRequest(
      `${name}-admin`,
      {
        privateKeyPem: adminKey.privateKeyPem,
        subject: { commonName: "kubeadm-ha-admin", organization: "kubeadm:cluster-admins" },
      },
      leaf,
    );
    const admin = new tls.LocallySignedCert(
      `${name}-admin`,
      {
        certRequestPem: request.certRequestPem,
        caCertPem: ca.certPem,
        caPrivateKeyPem: ca.privateKeyPem,
        allowedUses: ["digital_signature", "key_encipherment", "client_auth"],
        validityPeriodHours: leafHours(args),
        earlyRenewalHours: leafHours(args) / 12,
      },
      leaf,
    );
    this.kubeconfig = pulumi.secret(
      pulumi
        .all([
          pulumi.output(args.endpoint).apply(normalizeEndpoint),
          ca.chainPem,
          admin.certPem,
          adminKey.privateKeyPem,
        ])
        .apply(([endpoint, caCertificate, certificate, privateKey]) =>
          kubeconfig({
            clusterName: args.clusterName ?? name,
            endpoint,
            caCertificate,
            user: "kubeadm-ha-admin",
            certificate,
            privateKey,
          }),
        ),
    );
    this.registerOutputs();
  }
}

/** The resources of each CA are named `<component name>-<suffix>`. */
const suffixes = { cluster: "ca", frontProxy: "front-proxy-ca", etcd: "etcd-ca" };

function named(name: string, args: PkiArgs, opts?: pulumi.ComponentResourceOptions): NamedComponent {
  const own = Object.keys(plainValues(args).authorities ?? {});
  const made = Object.entries(suffixes).filter(([which]) => !own.includes(which));
  const names = made.map(([, suffix]) => ({ kind: "Ca", name: `${name}-${suffix}`, path: "name", given: name }));
  return { word: "PKI", name, parent: opts?.parent, names };
}

function pkiProblems(args: PkiArgs): Problem[] {
  const options = plainValues(args);
  const later = deferredProblems(args, [/^endpoint$/, /^authorities\.\w+\.(certificate|privateKey)$/]);
  if (later.length > 0) return later;
  const shape = shapeProblems(pkiSchema, options);
  if (shape.length > 0) return shape;
  const { endpoint, authorities } = options;
  const problems = [...signingProblems(options, ""), ...authorityProblems(authorities, "authorities")];
  if (!("endpoint" in options))
    return [...problems, { path: "endpoint", message: "missing; expected: the API server endpoint, as host:port" }];
  if (endpoint === undefined || isSocketAddress(endpoint.toLowerCase())) return problems;
  const message = `"${endpoint}" is not in the form host:port; example: api.example.com:${apiPort}`;
  return [...problems, { path: "endpoint", message }];
}
