import * as pulumi from "@pulumi/pulumi";
import type { BackupOptions } from "../backup/options";
import { InstallMode, type InstallOptions } from "../host/options";
import type { CustomCa, SigningOptions } from "../kubeadm/certificate-options";
import type { EtcdOptions } from "../kubeadm/etcd-options";
import type { TlsVersion } from "../kubeadm/security-options";
import { placeProblems, reachProblems, sshProblems } from "../machines/checks";
import type { MachineArgs } from "../machines/machine";
import { listProblems, withPaths } from "../machines/machine-lists";
import { addressesOf, derived, type NamedComponent, nameConflicts, namesOf, reserveNames } from "../machines/names";
import { deferredProblems, plainValues } from "../machines/plain-values";
import { machineShapeProblems } from "../machines/schema";
import { giveUpSchema } from "../membership/members";
import { customCa } from "../pki/authority";
import { customCaProblems, signingProblems } from "../pki/checks";
import { customCaSchema } from "../pki/schema";
import { agentProblems } from "../remote/agent";
import { lifecycleOptions } from "../remote/lifecycle";
import { childOptions } from "../remote/run-on";
import { Rollout } from "../rollout/rollout";
import { refuseProblems } from "../util/errors";
import type { Problem } from "../util/problems";
import { shapeProblems } from "../util/schema-errors";
import { backupFiles, withoutSecretOptions } from "./backup";
import { etcdOnMachines } from "./etcd";
import { Guard } from "./guard";
import { backupProblems } from "./validation/backup";
import { etcdProblems } from "./validation/etcd";
import { flagProblems } from "./validation/flags";
import { installProblems } from "./validation/install";
import { clusterSchema, deferredOptions } from "./validation/schema";
import { checkDeferredOptions, type WithPlainOptions, withoutDeferredOptions } from "./validation/secret-options";
import { securitySchema } from "./validation/security-schema";

/** The arguments of {@link ExternalEtcd}. */
export interface ExternalEtcdArgs {
  /** The machines, which have nothing else to do: 3, 5 or 7. */
  machines: MachineArgs[];
  /**
   * How they get etcd and etcdctl: a bundle has them; with packages they come from `etcdArchive`.
   * @default nothing is installed: mode preinstalled
   */
  install?: InstallOptions;
  /**
   * Settings of etcd.
   * @default as etcd has them
   */
  etcd?: EtcdOptions;
  /**
   * Backups of etcd.
   * @default none are taken
   */
  backup?: BackupOptions;
  /**
   * How certificates are made.
   * @default ECDSA on P-256; valid for 365 days, the CA for 3650
   */
  certificates?: SigningOptions;
  /**
   * A CA of your own.
   * @default one that is made
   */
  authority?: CustomCa;
  /**
   * The lowest version of TLS that members speak.
   * @default TlsVersion.Tls12
   */
  tlsMinVersion?: TlsVersion;
  /**
   * Whether the CA refuses to be deleted or replaced; `pulumi destroy` does, too, as long as it does.
   * @default true
   */
  protect?: boolean;
  /**
   * Names the generation of what is in etcd: a new value says that all machines of the former one are gone, and makes
   * a new, empty one.
   * @default "1"
   */
  generation?: string;
  /**
   * Machines that are permanently lost, each as `name address`, such as `cp-2 10.0.0.12`. Allows one update to remove
   * or replace them although no majority stays. The machines still check etcd's quorum.
   * @default none
   */
  giveUp?: string[];
}

/**
 * An etcd on machines of its own for the API servers of any cluster, as kubeadm's `etcd.external` takes it. A list that
 * changes adds and removes members; options that change restart one after the other.
 */
export class ExternalEtcd extends pulumi.ComponentResource {
  /** Where API servers reach the members, as URLs. Whoever uses them thereby waits for every member. */
  readonly endpoints: pulumi.Output<string[]>;
  /** The CA's certificate in PEM: kubeadm's `caFile`. */
  readonly caCertificate: pulumi.Output<string>;
  /**
   * The API servers' client certificate in PEM: kubeadm's `certFile`. Any `pulumi up` in the last quarter of its
   * validity makes a new one, with the same key.
   */
  readonly clientCertificate: pulumi.Output<string>;
  /** Its key in PEM: kubeadm's `keyFile`. A secret. */
  readonly clientKey: pulumi.Output<string>;

  constructor(name: string, args: ExternalEtcdArgs, opts?: pulumi.ComponentResourceOptions) {
    const title = `ExternalEtcd "${name}"`;
    const problemsOf = (given: WithPlainOptions<ExternalEtcdArgs>) =>
      argumentProblems(given, () => named(name, given, opts));
    const problems = problemsOf(withoutDeferredOptions(args));
    refuseProblems(problems, title);
    reserveNames(named(name, args, opts));
    const { machines, install = preinstalled, authority, generation = "1" } = args;
    super(
      "kubeadm-ha:index:ExternalEtcd",
      name,
      {
        machines: machines.map((machine) => machine.name),
        ...withoutSecretOptions({ etcd: args.etcd, install, backup: args.backup }),
      },
      lifecycleOptions(opts),
    );
    const paths = { controlPlanes: "", etcd: "machines" };
    const wanted = { generation, controlPlanes: [], etcd: machines, giveUp: args.giveUp };
    const validated = checkDeferredOptions(title, args, problemsOf);
    const guard = new Guard(`${name}-etcd`, { ...wanted, title, paths, validated }, this);
    const parent = pulumi.mergeOptions(childOptions(this, opts), { dependsOn: guard.passed });
    const { cluster, certificates, members, rollout } = etcdOnMachines(
      name,
      {
        ...args,
        install,
        generation,
        options: args.etcd,
        authority: authority && customCa(authority),
        backup: backupFiles(args.backup, install),
        removals: guard.removals,
      },
      parent,
    );
    guard.recordAfter(cluster.joined);
    new Rollout(
      `${name}-rollout`,
      { etcd: rollout, pki: {}, encryptionKeys: [], namespaces: [] },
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

/** Options that outputs may be given for; machines are judged by themselves. */
const inputs = [/^machines\[/, ...deferredOptions, /^authority\.(certificate|privateKey)$/];

const optionsSchema = clusterSchema
  .pick({ install: true, etcd: true, backup: true, certificates: true, protect: true, generation: true })
  .extend({
    tlsMinVersion: securitySchema.shape.tlsMinVersion,
    authority: customCaSchema.optional(),
    giveUp: giveUpSchema.optional(),
  });

function named(name: string, args: ExternalEtcdArgs, opts?: pulumi.ComponentResourceOptions): NamedComponent {
  const machines = withPaths(plainValues(args.machines), "machines");
  const names = namesOf(machines);
  return {
    word: "external etcd",
    name,
    parent: opts?.parent,
    names: [
      ...derived("Host", name, names),
      ...derived("Rollout", `${name}-rollout`, names),
      ...derived("EtcdCertificates", `${name}-etcd-pki`, names),
    ],
    addresses: addressesOf(machines),
  };
}

function argumentProblems(args: WithPlainOptions<ExternalEtcdArgs>, component: () => NamedComponent): Problem[] {
  const { machines, authority, ...options } = plainValues(args);
  const { etcd, install, backup, certificates } = options;
  const paths = { machines: "", options: "" };
  const noList = listProblems({ machines });
  if (noList.length > 0) return noList;
  const list = withPaths(machines, "machines");
  const shape = [...shapeProblems(optionsSchema, { ...options, authority }, inputs), ...machineShapeProblems(list)];
  if (shape.length > 0) return shape;
  const ofEtcd = etcdProblems({ etcd: machines, options: { etcd } }, paths);
  const none = { path: "machines", message: "0 machines of etcd; allowed: 3, 5 or 7" };
  return [
    ...sshProblems(list),
    ...placeProblems(list),
    ...reachProblems(list),
    // The list has another name in a cluster.
    ...ofEtcd.map(({ path, message }) => ({ path: path === "etcd" ? "machines" : path, message })),
    ...flagProblems({ options: { etcd } }, paths),
    ...(machines.length === 0 ? [none] : []),
    ...installProblems({ etcd: machines, options: { install } }, paths),
    ...backupProblems({ options: { backup } }, paths),
    ...signingProblems(certificates, "certificates."),
    ...customCaProblems(authority, "authority"),
    ...deferredProblems(args, inputs),
    ...agentProblems(),
    ...nameConflicts(component()),
  ];
}
