import * as pulumi from "@pulumi/pulumi";
import * as tls from "@pulumi/tls";
import type { CustomCas, SigningOptions } from "../kubeadm/certificate-options";
import { keySetNames } from "../kubeadm/key-sets";
import { kubeconfig } from "../kubeadm/kubeconfig";
import { leafHours } from "../kubeadm/validity";
import { type NamedComponent, nameConflicts, reserveNames } from "../machines/names";
import { deferredProblems, plainValues } from "../machines/plain-values";
import { isProtected, lifecycleOptions } from "../remote/lifecycle";
import { withRenameCheck } from "../remote/renames";
import { isSocketAddress, normalizeEndpoint } from "../util/addresses";
import { withOldType } from "../util/aliases";
import { refuseProblems } from "../util/errors";
import { apiPort } from "../util/ports";
import type { Problem } from "../util/problems";
import { shapeProblems } from "../util/schema-errors";
import { type Authority, type LeafKeyOptions, newLeafKey } from "./authority";
import { authorityProblems, signingProblems } from "./checks";
import { caSuffixes, joinKeySets, type KeySet, type KeySetArgs, newKeySet, sharedFiles } from "./key-set";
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
   * stops working if they are lost, so set this to false only for a cluster that you intend to destroy. The resource
   * option `protect: true` overrides `false`.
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
export const pkiContexts = new WeakMap<PkiArgs, KeySetArgs & LeafKeyOptions & { keySets?: string[] }>();

/** The key sets of each `Pki`, which are not part of its public outputs. */
export const pkiKeySets = new WeakMap<Pki, KeySet[]>();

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
    const context = pkiContexts.get(args) ?? {};
    const component = named(name, args, opts);
    const problems = [...pkiProblems(args), ...nameConflicts(component)];
    refuseProblems(problems, `Pki "${name}"`);
    reserveNames(component);
    const ownOpts = withOldType(lifecycleOptions(opts), "kubeadm-ha:pki:Pki");
    super(
      "kubeadm-ha:index:Pki",
      name,
      { algorithm: args.keyAlgorithm },
      // A cluster checks its own name, and its children inherit its aliases.
      pkiContexts.has(args) ? ownOpts : withRenameCheck(ownOpts, "Pki", component),
    );
    const { keyAlgorithm } = args;
    const protect = isProtected(`Pki "${name}"`, args.protect, opts);
    const leaf = { parent: this };
    // A set that does not sign is unprotected, so that the next update can retire it.
    const sets = keySetNames(context).map((set, i) =>
      newKeySet(name, set, { ...args, ...context, protect: protect && i === 0 }, this),
    );
    pkiKeySets.set(this, sets);
    const [{ cluster: ca, etcd }] = sets;

    this.caCertificate = joinKeySets(sets, ({ cluster }) => cluster.certPem);
    this.trusted = joinKeySets(sets, ({ cluster }) => cluster.chainPem);
    this.caKey = pulumi.secret(ca.privateKeyPem);
    this.etcd = etcd;
    this.files = sharedFiles(sets, args.externalEtcd);

    const adminKey = newLeafKey(`${name}-admin`, { keyAlgorithm, signerChanges: context.signerChanges }, this);
    // `kubeadm init` binds the group `kubeadm:cluster-admins` to the role cluster-admin. That binding can be revoked.
    // The group `system:masters` is not used, because it bypasses authorization and cannot be revoked.
    const request = new tls.CertRequest(
      `${name}-admin`,
      {
        privateKeyPem: adminKey,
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
        .all([pulumi.output(args.endpoint).apply(normalizeEndpoint), this.trusted, admin.certPem, adminKey])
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

function named(name: string, args: PkiArgs, opts?: pulumi.ComponentResourceOptions): NamedComponent {
  const own = Object.keys(plainValues(args).authorities ?? {});
  const made = Object.entries(caSuffixes).filter(([which]) => !own.includes(which));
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
