import * as pulumi from "@pulumi/pulumi";
import type { BackupOptions } from "../backup/options";
import { InstallMode, type InstallOptions } from "../host/options";
import type { CustomCa, SigningOptions } from "../kubeadm/certificate-options";
import type { EtcdOptions } from "../kubeadm/etcd-options";
import type { TlsVersion } from "../kubeadm/security-options";
import { placeProblems, reachProblems, sshProblems } from "../machine-spec/checks";
import { warnOfMissingIds } from "../machine-spec/identity-warning";
import type { MachineArgs } from "../machine-spec/machine";
import { listProblems, withPaths } from "../machine-spec/machine-lists";
import {
  derived,
  listAddresses,
  listNames,
  type NamedComponent,
  nameConflicts,
  reserveNames,
} from "../machine-spec/names";
import { deferredProblems, plainValues } from "../machine-spec/plain-values";
import { machineShapeProblems } from "../machine-spec/schema";
import { giveUpSchema } from "../membership/members";
import { customCa } from "../pki/authority";
import { customCaProblems, signingProblems } from "../pki/checks";
import { customCaSchema } from "../pki/schema";
import { agentProblems } from "../remote/agent";
import { announceDisruptions } from "../remote/disruptions";
import { isProtected, lifecycleOptions } from "../remote/lifecycle";
import { withRenameCheck } from "../remote/renames";
import { childOptions } from "../remote/run-on";
import { anyTakeovers, withTakeovers } from "../remote/takeovers";
import { Rollout } from "../rollout/rollout";
import { refuseProblems } from "../util/errors";
import type { Problem } from "../util/problems";
import { shapeProblems } from "../util/schema-errors";
import { backupFiles, withoutSecretOptions } from "./backup";
import { etcdOnMachines } from "./etcd";
import { Guard } from "./guard";
import { backupProblems } from "./validation/backup";
import { canonical } from "./validation/canonical";
import { etcdProblems } from "./validation/etcd";
import { flagProblems } from "./validation/flags";
import { installProblems } from "./validation/install";
import { argumentPaths } from "./validation/plan";
import { clusterSchema, deferredOptions } from "./validation/schema";
import { checkDeferredOptions, type WithPlainOptions, withoutDeferredOptions } from "./validation/secret-options";
import { securitySchema } from "./validation/security-schema";

/** The arguments of {@link ExternalEtcd}. */
export interface ExternalEtcdArgs {
  /** The dedicated machines that run etcd. The list must contain 3, 5 or 7 machines. */
  machines: MachineArgs[];
  /**
   * How etcd and etcdctl are installed. In mode `bundle` they come from the bundle, and in mode `packages` from
   * `etcdArchive`.
   * @default Nothing is installed (mode `preinstalled`).
   */
  install?: InstallOptions;
  /**
   * etcd settings, such as timeouts, the storage quota and extra flags.
   * @default Every setting has its default value.
   */
  etcd?: EtcdOptions;
  /**
   * The schedule, retention and destination of etcd backups.
   * @default No backups are taken.
   */
  backup?: BackupOptions;
  /**
   * The key algorithm and validity periods of the certificates.
   * @default ECDSA P-256 keys. Certificates are valid for 365 days, and the CA for 3650 days.
   */
  certificates?: SigningOptions;
  /**
   * Your own certificate authority (CA) for etcd, given as a certificate and its private key.
   * @default A CA is generated.
   */
  authority?: CustomCa;
  /**
   * The minimum TLS version that the etcd members accept.
   * @default TlsVersion.Tls12
   */
  tlsMinVersion?: TlsVersion;
  /**
   * Whether to protect the CA from deletion and replacement. While this is `true`, `pulumi destroy` fails. The
   * resource option `protect: true` overrides `false`.
   * @default true
   */
  protect?: boolean;
  /**
   * An identifier that you change to recreate etcd after a total loss. Changing it creates a new, empty etcd cluster.
   * Change it only when all previous machines are gone.
   * @default "1"
   */
  generation?: string;
  /**
   * Machines that are permanently lost, each as `name address`, such as `etcd-2 10.0.0.22`. One update can then remove
   * or replace all of them, even if fewer than a majority of the current machines remain. etcd's quorum is still
   * checked before a member is removed.
   * @default No machine is treated as lost.
   */
  giveUp?: string[];
}

/**
 * Creates and operates an etcd cluster on dedicated machines. Its outputs match kubeadm's `etcd.external` settings, so
 * any Kubernetes cluster can use it. Changing `machines` adds and removes members. Changing etcd's settings restarts
 * the members one at a time.
 */
export class ExternalEtcd extends pulumi.ComponentResource {
  /** The client URLs of the members, for kubeadm's `endpoints`. This output resolves after all members have joined. */
  readonly endpoints: pulumi.Output<string[]>;
  /** The PEM-encoded certificate of the etcd CA, for kubeadm's `caFile`. */
  readonly caCertificate: pulumi.Output<string>;
  /**
   * The PEM-encoded client certificate of the API servers, for kubeadm's `certFile`. Any `pulumi up` in the last
   * quarter of its validity period renews it with the same key.
   */
  readonly clientCertificate: pulumi.Output<string>;
  /** The PEM-encoded private key of the client certificate, for kubeadm's `keyFile`. It is a secret. */
  readonly clientKey: pulumi.Output<string>;

  constructor(name: string, args: ExternalEtcdArgs, opts?: pulumi.ComponentResourceOptions) {
    const options = canonical(args);
    const title = `ExternalEtcd "${name}"`;
    const findProblems = (given: WithPlainOptions<ExternalEtcdArgs>) =>
      argumentProblems(given, () => named(name, given, opts));
    refuseProblems(findProblems(withoutDeferredOptions(options)), title);
    reserveNames(named(name, options, opts));
    const { install = preinstalled, authority, generation = "1" } = options;
    const machines = withTakeovers(options.machines, anyTakeovers);
    super(
      "kubeadm-ha:index:ExternalEtcd",
      name,
      {
        machines: machines.map((machine) => machine.name),
        ...withoutSecretOptions({ etcd: options.etcd, install, backup: options.backup }),
      },
      withRenameCheck(lifecycleOptions(opts), "ExternalEtcd", named(name, options, opts)),
    );
    void warnOfMissingIds(machines, opts);
    const paths = { controlPlanes: "", etcd: "machines" };
    const wanted = { generation, controlPlanes: [], etcd: machines, giveUp: options.giveUp };
    const validated = checkDeferredOptions(title, options, findProblems);
    const protect = isProtected(title, options.protect, opts);
    const guard = new Guard(`${name}-etcd`, { ...wanted, title, paths, validated, protect }, this);
    const passed = guard.passed.then(async (resources) => {
      await announceDisruptions({ name, etcdMachines: machines }, this);
      return resources;
    });
    const parent = pulumi.mergeOptions(childOptions(this, opts), { dependsOn: passed });
    const { cluster, certificates, members, rollout } = etcdOnMachines(
      name,
      {
        ...options,
        machines,
        install,
        generation,
        options: options.etcd,
        protect,
        authority: authority && customCa(authority),
        backup: backupFiles(options.backup, install),
        removals: guard.removals,
      },
      parent,
    );
    guard.recordAfter(cluster.joined);
    new Rollout(
      `${name}-rollout`,
      {
        etcd: rollout,
        etcdQuota: options.etcd?.quotaBackendBytes,
        pki: {},
        encryptionKeys: [],
        namespaces: [],
        protect,
      },
      { ...parent, dependsOn: [cluster, members] },
    );

    const file = (path: string) => certificates.client.apply((files) => files[path]);
    this.endpoints = pulumi.all([cluster.endpoints, pulumi.all(cluster.joined)]).apply(([endpoints]) => endpoints);
    this.caCertificate = pulumi.unsecret(file("etcd/ca.crt"));
    this.clientCertificate = pulumi.unsecret(file("apiserver-etcd-client.crt"));
    this.clientKey = file("apiserver-etcd-client.key");
    const { endpoints, caCertificate, clientCertificate, clientKey } = this;
    this.registerOutputs({ endpoints, caCertificate, clientCertificate, clientKey });
  }
}

const preinstalled: InstallOptions = { mode: InstallMode.Preinstalled };

/** Patterns for the arguments that may be Pulumi Outputs. The fields of each machine are validated separately. */
const inputs = [/^machines\[/, ...deferredOptions, /^authority\.(certificate|privateKey)$/];

const optionsSchema = clusterSchema
  .pick({ install: true, etcd: true, backup: true, protect: true, generation: true })
  .extend({
    certificates: clusterSchema.shape.certificates.unwrap().omit({ keySets: true }).optional(),
    tlsMinVersion: securitySchema.shape.tlsMinVersion,
    authority: customCaSchema.optional(),
    giveUp: giveUpSchema.optional(),
  });

function named(name: string, args: ExternalEtcdArgs, opts?: pulumi.ComponentResourceOptions): NamedComponent {
  const machines = withPaths(plainValues(args.machines), "machines");
  const names = listNames(machines);
  return {
    word: "external etcd",
    name,
    parent: opts?.parent,
    names: [
      ...derived("Host", name, names),
      ...derived("Rollout", `${name}-rollout`, names),
      ...derived("EtcdCertificates", `${name}-etcd-pki`, names),
    ],
    addresses: listAddresses(machines),
  };
}

function argumentProblems(args: WithPlainOptions<ExternalEtcdArgs>, component: () => NamedComponent): Problem[] {
  const { machines, authority, ...options } = plainValues(args);
  const { etcd, install, backup, certificates } = options;
  const notList = listProblems({ machines });
  if (notList.length > 0) return notList;
  const list = withPaths(machines, "machines");
  const shape = [...shapeProblems(optionsSchema, { ...options, authority }, inputs), ...machineShapeProblems(list)];
  if (shape.length > 0) return shape;
  const etcdErrors = etcdProblems({ etcd: machines, options: { etcd } }, argumentPaths);
  const none = { path: "machines", message: "0 etcd machines; allowed: 3, 5 or 7" };
  return [
    ...sshProblems(list),
    ...placeProblems(list),
    ...reachProblems(list),
    // Errors from `etcdProblems` call the machine list `etcd`. Rename it to this component's argument, `machines`.
    ...etcdErrors.map(({ path, message }) => ({ path: path === "etcd" ? "machines" : path, message })),
    ...flagProblems({ options: { etcd } }, argumentPaths),
    ...(machines.length === 0 ? [none] : []),
    ...installProblems({ etcd: machines, options: { install } }, argumentPaths),
    ...backupProblems({ options: { backup } }, argumentPaths),
    ...signingProblems(certificates, "certificates."),
    ...customCaProblems(authority, "authority"),
    ...deferredProblems(args, inputs),
    ...agentProblems(),
    ...nameConflicts(component()),
  ];
}
