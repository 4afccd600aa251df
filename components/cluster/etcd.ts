import * as pulumi from "@pulumi/pulumi";
import { EtcdCluster, etcdFiles } from "../etcd/etcd";
import { EtcdMembers } from "../etcd/prune";
import type { InstallOptions } from "../host/options";
import { etcdSoftwareFiles } from "../host/software";
import type { SigningOptions } from "../kubeadm/certificate-options";
import type { EtcdOptions } from "../kubeadm/etcd-options";
import { etcdFlags } from "../kubeadm/security";
import type { TlsVersion } from "../kubeadm/security-options";
import { addressLines, type MachineArgs } from "../machines/machine";
import { teardown } from "../membership/teardown";
import type { Authority } from "../pki/authority";
import { EtcdCertificates } from "../pki/etcd";
import { changeToken } from "../remote/change-token";
import type { Removal, Removals } from "../remote/run-on-delete";
import type { RolloutRole } from "../rollout/rollout";
import { prepareEtcd } from "./hosts";

/** What {@link etcdOnMachines} is given. */
export interface EtcdOnMachinesArgs {
  /** The machines. */
  machines: MachineArgs[];
  /** How they get etcd. */
  install: InstallOptions;
  /** What can be tuned. */
  options?: EtcdOptions;
  /** The lowest version of TLS that members speak. */
  tlsMinVersion?: TlsVersion;
  /** How certificates are made. */
  certificates?: SigningOptions;
  /** The CA, if it is not one of its own. */
  authority?: Authority;
  /** Whether a CA of its own refuses to be deleted or replaced. */
  protect?: boolean;
  /** What backups are taken with, as renderBackupFiles renders it. */
  backup: pulumi.Input<{ [path: string]: string }>;
  /** Names the generation of what is in etcd. */
  generation: string;
  /** What the certificates were known by. */
  former?: pulumi.Input<string>[];
  /** Registers the removal of each machine. */
  removals: Removals;
}

/** An etcd on machines of its own, without the turns in which living members change: the roll-out has those. */
export interface EtcdOnMachines {
  /** Its members. */
  cluster: EtcdCluster;
  /** Its certificates, and those of its clients. */
  certificates: EtcdCertificates;
  /** What sees to it that no others are members. */
  members: EtcdMembers;
  /** What is configured of each member. */
  rollout: RolloutRole;
}

/** Makes machines ready for etcd, and an etcd of them. */
export function etcdOnMachines(
  name: string,
  args: EtcdOnMachinesArgs,
  parent: pulumi.ComponentResourceOptions,
): EtcdOnMachines {
  const { machines, install, options, generation, authority, protect } = args;
  const ready = prepareEtcd(name, machines, install, parent);
  const certificates = new EtcdCertificates(
    `${name}-etcd-pki`,
    { authority, certificates: args.certificates, protect, machines },
    pulumi.mergeOptions(parent, { aliases: args.former }),
  );
  const given = {
    machines,
    hosts: ready.map(({ host }) => host),
    software: ready.map(({ software }) => software),
    first: (before: Removal[]) => teardown("teardownEtcd", name, { machines, before }, { ...parent, protect }),
    removals: args.removals,
    certificates: certificates.members,
    options,
    flags: etcdFlags({ tlsMinVersion: args.tlsMinVersion }),
    generation,
  };
  const cluster = new EtcdCluster(name, given, parent);
  const listed = changeToken("etcdList", name, [addressLines(machines)], parent);
  const members = new EtcdMembers(
    `${name}-members`,
    { machines, dataDir: options?.dataDir, listed },
    { ...parent, dependsOn: cluster },
  );
  const filesOf = (index?: number) =>
    pulumi
      .all([etcdFiles(given, index), args.backup])
      .apply(([files, backup]) => ({ ...files, ...etcdSoftwareFiles(install), ...backup }));
  const rollout = { machines: machines.map((machine, i) => ({ machine, files: filesOf(i) })), shared: filesOf() };
  return { cluster, certificates, members, rollout };
}
