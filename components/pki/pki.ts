import * as pulumi from "@pulumi/pulumi";
import * as tls from "@pulumi/tls";
import type { CustomCas, SigningOptions } from "../kubeadm/certificate-options";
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
import { type Authority, customCa, newAuthority, newKey } from "./authority";
import { authorityProblems, signingProblems } from "./checks";
import { pkiSchema } from "./schema";

/** The arguments of {@link Pki}. */
export interface PkiArgs extends SigningOptions {
  /** Where clients reach the API server, as `host:port`. */
  endpoint: pulumi.Input<string>;
  /**
   * The cluster's name in the kubeconfig.
   * @default the component's name
   */
  clusterName?: string;
  /**
   * Whether CAs and the service-account key refuse to be deleted or replaced. A cluster does not survive the
   * loss of these: unprotect only what is to be thrown away.
   * @default true
   */
  protect?: boolean;
  /**
   * Whether etcd has machines of its own. Then no control plane gets the key of its CA.
   * @default false
   */
  externalEtcd?: boolean;
  /**
   * Custom CAs, each a certificate with its key.
   * @default none: all are made
   */
  authorities?: CustomCas;
}

/**
 * The certificate authorities and the service-account key that every control plane shares, and the administrator's
 * kubeconfig. kubeadm takes what it finds and signs the leaves on the machines itself
 * (https://kubernetes.io/docs/setup/best-practices/certificates/), so nothing has to be read back from one.
 */
export class Pki extends pulumi.ComponentResource {
  /** The cluster CA's certificate in PEM. */
  readonly caCertificate: pulumi.Output<string>;
  /** That, and its issuers up to the root where it is an intermediate: what clients trust that know roots only. */
  readonly trusted: pulumi.Output<string>;
  /** The key of that CA in PEM. A secret. */
  readonly caKey: pulumi.Output<string>;
  /**
   * The files that control planes share, PEM by path below `/etc/kubernetes/pki`: put there before `kubeadm init`, and
   * before `kubeadm join --control-plane`. A secret.
   */
  readonly files: pulumi.Output<Record<string, string>>;
  /** The CA of etcd. */
  readonly etcd: Authority;
  /** A kubeconfig for a user of the group `kubeadm:cluster-admins`. A secret. */
  readonly kubeconfig: pulumi.Output<string>;

  constructor(name: string, args: PkiArgs, opts?: pulumi.ComponentResourceOptions) {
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
    const etcd = authority("etcd", "etcd-ca");
    const serviceAccount = newKey(`${name}-service-account`, keyAlgorithm, { parent: this, protect });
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
        // Only of an intermediate: a root is its own.
        .apply(
          ({ [chainFile]: chain, ...files }): Record<string, string> =>
            certificatesIn(chain).length > 1 ? { ...files, [chainFile]: chain } : files,
        ),
    );

    const adminKey = newKey(`${name}-admin`, keyAlgorithm, leaf);
    // The group is the one that `kubeadm init` binds to cluster-admin for its own admin.conf; unlike system:masters,
    // which bypasses authorization, the binding can be taken away.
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

/** What the resources of each CA are called, behind the component's name. */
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
    return [...problems, { path: "endpoint", message: "missing; expected: where clients reach the API, as host:port" }];
  if (endpoint === undefined || isSocketAddress(endpoint.toLowerCase())) return problems;
  const message = `"${endpoint}" is not of the form host:port; example: api.example.com:${apiPort}`;
  return [...problems, { path: "endpoint", message }];
}
