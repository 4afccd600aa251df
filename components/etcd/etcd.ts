import * as pulumi from "@pulumi/pulumi";
import { defaultDataDir } from "../kubeadm/etcd-flags";
import type { EtcdOptions } from "../kubeadm/etcd-options";
import { addressLines, clusterAddress, clusterAddresses, instanceOf } from "../machine-spec/machine";
import { updateScripts } from "../remote/installed-scripts";
import { runOn } from "../remote/run-on";
import { type Removal, type Removals, removalArgs } from "../remote/run-on-delete";
import { hideConfigSecrets, resolveOptions } from "../remote/secrets";
import { dataDeadline, type Files, type InputFiles } from "../remote/step-kinds";
import type { ManagedMachine } from "../remote/takeovers";
import { withOldType } from "../util/aliases";
import { pkiFiles } from "../util/shell-words";
import { clientUrl, etcdUnit } from "./unit";

export interface EtcdClusterArgs {
  /** 3, 5 or 7 machines. `hosts`, `software` and `certificates` have one entry per machine, in the same order. */
  machines: ManagedMachine[];
  /**
   * The first resource that connects to each machine. The resource that removes the member depends on it, so an
   * existing member is not removed if its replacement machine is unreachable.
   */
  hosts: pulumi.Resource[];
  /** The resource that installs etcd on each machine. */
  software: pulumi.Resource[];
  /**
   * Creates the teardown resource, which must exist before the first member starts. `leaves` are the resources whose
   * deletion removes each member.
   */
  first: (leaves: Removal[]) => pulumi.Resource;
  removals: Removals;
  /** The files in `/etc/kubernetes/pki/etcd` on each machine, in PEM, by file name. They are secrets. */
  certificates: pulumi.Input<{ [file: string]: string }>[];
  options?: EtcdOptions;
  /** Flags for every member. `options` takes precedence over them. */
  flags?: { [flag: string]: string };
  /**
   * Changing this reruns the script that creates the etcd cluster. It also reruns `kubeadm init`.
   * @default "1"
   */
  generation?: string;
}

/**
 * An etcd cluster on dedicated machines. init.sh creates the cluster by starting the first member. Then all machines
 * run join.sh in parallel, until every member is a healthy voting member. The `Rollout` component applies later
 * changes, and prune.ts removes the members that are no longer configured.
 */
export class EtcdCluster extends pulumi.ComponentResource {
  /** The client URLs of the members, in the order of the machines. */
  readonly endpoints: pulumi.Output<string[]>;
  /**
   * One output per member, which resolves when the member is a healthy voting member. It is also known in a preview.
   */
  readonly joined: pulumi.Output<string>[];

  constructor(name: string, args: EtcdClusterArgs, opts?: pulumi.ComponentResourceOptions) {
    const { machines, hosts, software, options, generation = "1" } = args;
    const names = machines.map((machine) => machine.name);
    super(
      "kubeadm-ha:index:EtcdCluster",
      name,
      { members: names, options: hideConfigSecrets(options) },
      withOldType(opts, "kubeadm-ha:etcd:EtcdCluster"),
    );
    this.endpoints = clusterAddresses(machines).apply((list) => list.map(clientUrl));
    const files = machines.map((_, i) => etcdFiles(args, i));
    const leaves = machines.map((machine, i) =>
      args.removals.runOnDelete(
        "removeEtcd",
        name,
        {
          machine,
          args: removalArgs(machine),
          input: files[i].apply((all) => leaveFiles(all)),
          deadline: 1500,
          insists: true,
          fix: "power it off. The remaining machines remove its etcd member",
        },
        { parent: this, dependsOn: hosts[i] },
      ),
    );
    const init = runOn(
      "initEtcd",
      name,
      {
        machine: machines[0],
        args: [names[0]],
        input: joinFiles(args, files[0]),
        deadline: 300,
        // Only a new `generation` reruns init.sh, so a member that is added later never creates a new etcd cluster.
        replaceOn: [generation],
      },
      { parent: this, dependsOn: [software[0], args.first(leaves)] },
    );
    this.joined = machines.map((machine, i) => {
      const join = runOn(
        "joinEtcd",
        name,
        {
          machine,
          args: [machine.name],
          input: joinFiles(args, files[i]),
          deadline: dataDeadline,
          // Only a different machine reruns the join. The `Rollout` component applies configuration changes.
          replaceOn: [instanceOf(machine)],
        },
        { parent: this, dependsOn: [init, software[i], leaves[i]] },
      );
      updateScripts("updateEtcdScripts", name, machine, { parent: this, dependsOn: join });
      return join.urn;
    });
    this.registerOutputs();
  }
}

type MemberFiles = InputFiles<"joinEtcd">;

/** The input files for the scripts on the etcd member at `index`. */
export function etcdFiles(args: EtcdClusterArgs, index: number): pulumi.Output<MemberFiles> {
  const { name } = args.machines[index];
  const later = [clusterAddress(args.machines[index]), args.certificates[index], resolveOptions(args.options)] as const;
  return pulumi.all([...later]).apply(
    ([address, pki, options]): MemberFiles => ({
      members: `${name} ${address}\n`,
      "data-dir": `${options?.dataDir ?? defaultDataDir}\n`,
      "etcd.service": etcdUnit({ name, address }, options, args.flags),
      ...pkiFiles(pki),
    }),
  );
}

/** The content of the input files that is the same for all members. */
export function sharedEtcdFiles(args: EtcdClusterArgs): pulumi.Output<Files> {
  return resolveOptions(args.options).apply(
    (options): Files => ({
      "data-dir": `${options?.dataDir ?? defaultDataDir}\n`,
      "etcd.service": etcdUnit(undefined, options, args.flags),
    }),
  );
}

/** Selects the input files for leave.sh, which identify the etcd member and its cluster. */
function leaveFiles(files: MemberFiles): InputFiles<"removeEtcd"> {
  return { members: files.members, "data-dir": files["data-dir"], "pki/ca.crt": files["pki/ca.crt"] };
}

/** The input files for init.sh and join.sh: the etcd member's own files, and the list of all members. */
function joinFiles({ machines }: EtcdClusterArgs, files: pulumi.Output<MemberFiles>) {
  return pulumi.all([files, addressLines(machines)]).apply(([files, members]) => ({ ...files, members }));
}
