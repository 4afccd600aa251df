import * as pulumi from "@pulumi/pulumi";
import { defaultDataDir } from "../kubeadm/etcd-flags";
import type { EtcdOptions } from "../kubeadm/etcd-options";
import { addressLines, clusterAddress, clusterAddresses, instanceOf, type MachineArgs } from "../machines/machine";
import { runOn } from "../remote/run-on";
import { type Removal, type Removals, removalArgs } from "../remote/run-on-delete";
import { hideConfigSecrets, resolveOptions } from "../remote/secrets";
import { withOldType } from "../util/aliases";
import { prefixPaths } from "../util/shell-words";
import { clientUrl, etcdUnit } from "./unit";

/** The arguments of {@link EtcdCluster}. */
export interface EtcdClusterArgs {
  /** The machines: 3, 5 or 7. */
  machines: MachineArgs[];
  /** What is done first on each of them, in the same order: one that cannot be reached takes nobody's place. */
  hosts: pulumi.Resource[];
  /** What brings etcd to each of them, in the same order. */
  software: pulumi.Resource[];
  /** What is to be there before the first of them is a member, given how they leave. */
  first: (leaves: Removal[]) => pulumi.Resource;
  /** Registers the removal of each machine. */
  removals: Removals;
  /** The files of `/etc/kubernetes/pki/etcd` on each of them, in the same order: PEM by file name. Secrets. */
  certificates: pulumi.Input<{ [file: string]: string }>[];
  /** What can be tuned. */
  options?: EtcdOptions;
  /**
   * Flags that every etcd of the cluster gets; options go before them.
   * @default none
   */
  flags?: { [flag: string]: string };
  /**
   * Names the cluster's generation, as for the control plane.
   * @default "1"
   */
  generation?: string;
}

/**
 * etcd on machines of its own. Its first member is started once in the cluster's life; from then on all are alike, and
 * join at the same time. Through when every member is a healthy voter. What changes later is the roll-out's, and who
 * leaves is removed by prune.ts.
 */
export class EtcdCluster extends pulumi.ComponentResource {
  /** Where clients reach the members, in the order of the machines. */
  readonly endpoints: pulumi.Output<string[]>;
  /** One of each member: known in a preview, and yet only there once it is a healthy voter. */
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
          fix: "shut it down; whoever takes its place removes its member",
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
        // Done is done, as for `kubeadm init`: no member that comes later ever begins a cluster.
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
          deadline: 900,
          // A join only joins, and is done again for another machine in its place.
          replaceOn: [instanceOf(machine)],
        },
        { parent: this, dependsOn: [init, software[i], leaves[i]] },
      );
      return join.urn;
    });
    this.registerOutputs();
  }
}

/** The input files of the scripts of the member at `index`. Without an index: the part that all members share. */
export function etcdFiles(args: EtcdClusterArgs, index?: number): pulumi.Output<Record<string, string>> {
  const member =
    index === undefined
      ? undefined
      : {
          name: args.machines[index].name,
          address: clusterAddress(args.machines[index]),
          pki: args.certificates[index],
        };
  return pulumi.all([member, resolveOptions(args.options)]).apply(
    ([member, options]): Record<string, string> => ({
      ...(member && { members: `${member.name} ${member.address}\n` }),
      "data-dir": `${options?.dataDir ?? defaultDataDir}\n`,
      "etcd.service": etcdUnit(member, options, args.flags),
      ...prefixPaths("pki", member?.pki ?? {}),
    }),
  );
}

/** What tells whose member it is. */
function leaveFiles(files: Record<string, string>): Record<string, string> {
  return Object.fromEntries(["members", "data-dir", "pki/ca.crt"].map((path) => [path, files[path]]));
}

/** The same, and who the others are that it joins. */
function joinFiles({ machines }: EtcdClusterArgs, files: pulumi.Output<Record<string, string>>) {
  return pulumi.all([files, addressLines(machines)]).apply(([files, members]) => ({ ...files, members }));
}
