import * as pulumi from "@pulumi/pulumi";
import { EtcdCluster, type EtcdClusterArgs, etcdFiles, sharedEtcdFiles } from "../etcd/etcd";
import { EtcdMembers } from "../etcd/prune";
import type { InstallOptions } from "../host/options";
import { etcdSoftwareFiles } from "../host/software";
import type { SigningOptions } from "../kubeadm/certificate-options";
import type { ImportedEtcdClient } from "../kubeadm/imported-keys";
import { keyRevisions } from "../kubeadm/key-sets";
import { etcdFlags } from "../kubeadm/security";
import type { TlsVersion } from "../kubeadm/security-options";
import { addressLines } from "../machine-spec/machine";
import { teardown } from "../membership/teardown";
import type { Authority } from "../pki/authority";
import { EtcdCertificates, type EtcdCertificatesArgs } from "../pki/etcd";
import { changeToken } from "../remote/change-token";
import type { Removal } from "../remote/run-on-delete";
import type { InputName } from "../remote/step-kinds";
import type { RolloutRole } from "../rollout/rollout";
import { prepareEtcd } from "./hosts";

export interface EtcdOnMachinesArgs
  extends Pick<EtcdClusterArgs, "machines" | "options" | "generation" | "removals">,
    Pick<EtcdCertificatesArgs, "pki" | "elsewhere" | "signerChanges"> {
  install: InstallOptions;
  tlsMinVersion?: TlsVersion;
  certificates?: SigningOptions;
  /** The etcd CA. If it is omitted, a new CA is created. */
  authority?: Authority;
  imported?: ImportedEtcdClient;
  protect?: boolean;
  /** The backup files for each etcd machine, as a map from file path to content. */
  backup: pulumi.Input<{ [path: string]: string }>;
  /** The URNs that the `EtcdCertificates` component had in kubeadm-ha 0.1, for use as Pulumi aliases. */
  former?: pulumi.Input<string>[];
}

/** The resources of an etcd cluster on dedicated machines. */
export interface EtcdOnMachines {
  cluster: EtcdCluster;
  /** The TLS certificates of the etcd members and of their clients. */
  certificates: EtcdCertificates;
  /** Removes etcd members that are not in the list of machines. */
  members: EtcdMembers;
  /** The desired configuration of each etcd member. The `Rollout` component applies it to the running members. */
  rollout: RolloutRole<InputName<"updateEtcd">>;
}

/** Prepares the machines and creates an etcd cluster on them. */
export function etcdOnMachines(
  name: string,
  args: EtcdOnMachinesArgs,
  parent: pulumi.ComponentResourceOptions,
): EtcdOnMachines {
  const { machines, install, options, generation, authority, protect, pki, elsewhere, imported, signerChanges } = args;
  const ready = prepareEtcd(name, machines, install, parent);
  const certificates = new EtcdCertificates(
    `${name}-etcd-pki`,
    { authority, pki, elsewhere, imported, signerChanges, certificates: args.certificates, protect, machines },
    pulumi.mergeOptions(parent, { aliases: args.former }),
  );
  const clusterArgs = {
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
  const cluster = new EtcdCluster(name, clusterArgs, parent);
  const listed = changeToken("etcdList", name, [addressLines(machines)], parent);
  const members = new EtcdMembers(
    `${name}-members`,
    { machines, dataDir: options?.dataDir, listed },
    { ...parent, dependsOn: cluster },
  );
  const more = pulumi.output(args.backup).apply((backup) => ({ ...etcdSoftwareFiles(install), ...backup }));
  const rollout = {
    machines: machines.map((machine, i) => ({
      machine,
      files: pulumi.all([etcdFiles(clusterArgs, i), more]).apply(([files, more]) => ({ ...files, ...more })),
    })),
    shared: pulumi
      .all([sharedEtcdFiles(clusterArgs), more, pki])
      .apply(([files, more, all = {}]) => ({ ...files, ...more, ...keyRevisions(all)?.components })),
  };
  return { cluster, certificates, members, rollout };
}
