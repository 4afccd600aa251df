import * as pulumi from "@pulumi/pulumi";
import { childOptions, runOn } from "../remote/run-on";
import { hideConfigSecrets } from "../remote/secrets";
import type { InputFiles } from "../remote/step-kinds";
import type { ManagedMachine } from "../remote/takeovers";
import { proxyFiles } from "../util/proxy";
import { InstallMode, type InstallOptions } from "./options";
import { withoutPasswords } from "./registries";

export interface SoftwareArgs {
  machine: ManagedMachine;
  /** The Kubernetes version without a leading `v`, such as `1.36.3`. */
  kubernetesVersion: string;
  install: InstallOptions;
  /** The input files of the install script, as returned by `softwareFiles`. */
  files: pulumi.Input<InputFiles<"installNode">>;
}

/**
 * Installs the node software on a machine that is not yet a node. On an existing node, it only downloads the new
 * software. The rolling update of the cluster installs it later.
 */
export class Software extends pulumi.ComponentResource {
  /** The URN of the Command that installs the software. Resolves after the installation, and is known in a preview. */
  readonly staged: pulumi.Output<string>;

  constructor(name: string, args: SoftwareArgs, opts?: pulumi.ComponentResourceOptions) {
    const { machine, kubernetesVersion, install, files } = args;
    super(
      "kubeadm-ha:index:Software",
      name,
      { machine: machine.name, kubernetesVersion, install: hideConfigSecrets(withoutPasswords(install)) },
      opts,
    );
    const stage = runOn(
      "installNode",
      name,
      {
        machine,
        args: [kubernetesVersion, ...installArgs(install)],
        input: files,
        // The timeout is long, because nodes with an etcd member pull their images one at a time.
        deadline: 7200,
      },
      childOptions(this, opts),
    );
    this.staged = stage.urn;
    this.registerOutputs();
  }
}

export interface EtcdSoftwareArgs {
  machine: ManagedMachine;
  install: InstallOptions;
}

/** Installs etcd and etcdctl on a machine of an external etcd. */
export class EtcdSoftware extends pulumi.ComponentResource {
  constructor(name: string, args: EtcdSoftwareArgs, opts?: pulumi.ComponentResourceOptions) {
    const { machine, install } = args;
    super(
      "kubeadm-ha:index:EtcdSoftware",
      name,
      { machine: machine.name, install: hideConfigSecrets(withoutPasswords(install)) },
      opts,
    );
    runOn(
      "installEtcd",
      name,
      { machine, args: etcdInstallArgs(install), input: proxyFiles(install.proxy), deadline: 1200 },
      childOptions(this, opts),
    );
    this.registerOutputs();
  }
}

function installArgs({ mode, source = "", sha256 = "" }: InstallOptions): string[] {
  return mode === InstallMode.Bundle ? [mode, source, sha256] : [mode];
}

/** The input files from which the rollout installs etcd on a member of an external etcd, by path. */
export function etcdSoftwareFiles(install: InstallOptions): InputFiles<"saveEtcd"> {
  return { ...proxyFiles(install.proxy), "etcd-software": `${etcdInstallArgs(install).join("\n")}\n` };
}

/**
 * The arguments of install-etcd.sh. Mode `packages` uses a release archive, because no package repository has a recent
 * enough etcd.
 */
export function etcdInstallArgs(install: InstallOptions): string[] {
  const { etcdArchive, etcdArchiveSha256 } = install;
  if (install.mode !== InstallMode.Packages) return installArgs(install);
  return etcdArchive === undefined || etcdArchiveSha256 === undefined
    ? [InstallMode.Preinstalled]
    : ["archive", etcdArchive, etcdArchiveSha256];
}
