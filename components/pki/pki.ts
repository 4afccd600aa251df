import * as pulumi from "@pulumi/pulumi";
import type { CustomCas, SigningOptions } from "../kubeadm/certificate-options";
import { type NamedComponent, nameConflicts, reserveNames } from "../machine-spec/names";
import { deferredProblems, plainValues } from "../machine-spec/plain-values";
import { isProtected, lifecycleOptions } from "../remote/lifecycle";
import { withRenameCheck } from "../remote/renames";
import { isSocketAddress } from "../util/addresses";
import { withOldType } from "../util/aliases";
import { refuseProblems } from "../util/errors";
import { apiPort } from "../util/ports";
import type { Problem } from "../util/problems";
import { shapeProblems } from "../util/schema-errors";
import type { Authority } from "./authority";
import { authorityProblems, signingProblems } from "./checks";
import { caSuffixes } from "./key-set";
import { createKeys, type Keys, type KeysArgs } from "./keys";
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
    const component = validatePki(name, args, opts?.parent);
    super(pkiType, name, { algorithm: args.keyAlgorithm }, withRenameCheck(pkiOptions(opts), "Pki", component));
    const protect = isProtected(`Pki "${name}"`, args.protect, opts);
    const keys = createKeys(name, { ...args, protect }, this);

    this.caCertificate = keys.caCertificate;
    this.trusted = keys.trusted;
    this.caKey = keys.caKey;
    this.etcd = keys.etcd;
    this.files = keys.files;
    this.kubeconfig = keys.kubeconfig;
    this.registerOutputs();
  }
}

/** The settings of a PKI that only `KubeadmCluster` has. */
type ClusterSettings = Omit<KeysArgs, keyof PkiArgs>;

/** The `Pki` of a `KubeadmCluster`. It can import and rotate key sets, which the public component cannot. */
export class RotatablePki extends pulumi.ComponentResource {
  readonly keys: Keys;

  constructor(name: string, args: PkiArgs, settings: ClusterSettings, opts: pulumi.ComponentResourceOptions) {
    validatePki(name, args, opts.parent);
    // No rename check is needed, because the cluster checks its own name, and its children inherit its aliases.
    super(pkiType, name, { algorithm: args.keyAlgorithm }, pkiOptions(opts));
    const protect = isProtected(`Pki "${name}"`, args.protect, opts);
    this.keys = createKeys(name, { ...args, ...settings, protect }, this);
    this.registerOutputs();
  }
}

const pkiType = "kubeadm-ha:index:Pki";

function pkiOptions(opts?: pulumi.ComponentResourceOptions): pulumi.ComponentResourceOptions {
  return withOldType(lifecycleOptions(opts), "kubeadm-ha:pki:Pki");
}

/** Throws one error that lists every problem. Otherwise, reserves the names of the component's resources. */
function validatePki(name: string, args: PkiArgs, parent?: pulumi.Resource): NamedComponent {
  const own = Object.keys(plainValues(args).authorities ?? {});
  const generated = Object.entries(caSuffixes).filter(([which]) => !own.includes(which));
  const names = generated.map(([, suffix]) => ({ kind: "Ca", name: `${name}-${suffix}`, path: "name", given: name }));
  const component = { word: "PKI", name, parent, names };
  refuseProblems([...pkiProblems(args), ...nameConflicts(component)], `Pki "${name}"`);
  reserveNames(component);
  return component;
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
