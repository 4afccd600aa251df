import * as pulumi from "@pulumi/pulumi";
import { EtcdCluster, type EtcdClusterArgs, etcdFiles } from "../etcd/etcd";
import { EtcdMembers } from "../etcd/prune";
import type { InstallOptions } from "../host/options";
import { etcdSoftwareFiles } from "../host/software";
import type { SigningOptions } from "../kubeadm/certificate-options";
import { etcdFlags } from "../kubeadm/security";
import type { TlsVersion } from "../kubeadm/security-options";
import { addressLines } from "../machines/machine";
import { teardown } from "../membership/teardown";
import type { Authority } from "../pki/authority";
import { EtcdCertificates } from "../pki/etcd";
import { changeToken } from "../remote/change-token";
import type { Removal } from "../remote/run-on-delete";
import type { RolloutRole } from "../rollout/rollout";
import { prepareEtcd } from "./hosts";

/** The arguments of {@link etcdOnMachines}. */
export interface EtcdOnMachinesArgs extends Pick<EtcdClusterArgs, "machines" | "options" | "generation" | "removals"> {
  install: InstallOptions;
  tlsMinVersion?: TlsVersion;
  certificates?: SigningOptions;
  /** Without it, a CA is created. */
  authority?: Authority;
  protect?: boolean;
  /** The input files for backups. */
  backup: pulumi.Input<{ [path: string]: string }>;
  /** The URNs of the certificates in version 0.1. */
  former?: pulumi.Input<string>[];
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
