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

export interface EtcdClusterArgs {
  /** 3, 5 or 7 machines. The lists below have the same order. */
  machines: MachineArgs[];
  /** The first step on each machine. The removal depends on it, so an unreachable machine never replaces a member. */
  hosts: pulumi.Resource[];
  /** The step that installs etcd on each machine. */
  software: pulumi.Resource[];
  /** Given the removals of the members, creates the resource that must exist before the first member starts. */
  first: (leaves: Removal[]) => pulumi.Resource;
  removals: Removals;
  /** The files in `/etc/kubernetes/pki/etcd` on each machine, in PEM, by file name. They are secrets. */
  certificates: pulumi.Input<{ [file: string]: string }>[];
  options?: EtcdOptions;
  /** Flags for every member. `options` takes precedence over them. */
  flags?: { [flag: string]: string };
  /**
   * Changing this reruns the step that creates the etcd cluster, as it reruns `kubeadm init`.
   * @default "1"
   */
  generation?: string;
}

/**
 * An etcd cluster on dedicated machines. One step creates the cluster by starting the first member. Then all machines
 * run the same join step in parallel, until every member is a healthy voting member. The rollout applies later changes,
 * and prune.ts removes the members that are no longer listed.
 */
export class EtcdCluster extends pulumi.ComponentResource {
  /** The client URLs of the members, in the order of the machines. */
  readonly endpoints: pulumi.Output<string[]>;
  /**
   * One value per member. It is known in a preview. In an update, it resolves when the member is healthy and voting.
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
        // Only a new generation reruns this step, so a member that is added later never creates a cluster.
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
          // Only a different machine reruns the join. The rollout applies configuration changes.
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

/** The input files of the removal, which identify the member and its cluster. */
function leaveFiles(files: Record<string, string>): Record<string, string> {
  return Object.fromEntries(["members", "data-dir", "pki/ca.crt"].map((path) => [path, files[path]]));
}

/** The input files of the join: the member's own files, and the list of all members. */
function joinFiles({ machines }: EtcdClusterArgs, files: pulumi.Output<Record<string, string>>) {
  return pulumi.all([files, addressLines(machines)]).apply(([files, members]) => ({ ...files, members }));
}
