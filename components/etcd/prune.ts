import * as pulumi from "@pulumi/pulumi";
import { defaultDataDir } from "../kubeadm/etcd-flags";
import { addressLines, type MachineArgs } from "../machines/machine";
import { childOptions } from "../remote/run-on";
import { runOnAny } from "../remote/run-on-any";

/** The arguments of {@link EtcdMembers}. */
export interface EtcdMembersArgs {
  /** The machines of the external etcd. */
  machines: MachineArgs[];
  /**
   * The directory of its data.
   * @default "/var/lib/etcd"
   */
  dataDir?: string;
  /**
   * Another value each time that the list was another one, whatever became of that run: who joined in one that failed
   * is in neither the former list nor the present one.
   */
  listed: pulumi.Input<string>;
}

/**
 * The members of an external etcd: those of the list, and no others. Any member that is alive removes those who left.
 */
export class EtcdMembers extends pulumi.ComponentResource {
  constructor(name: string, args: EtcdMembersArgs, opts?: pulumi.ComponentResourceOptions) {
    const { machines, dataDir = defaultDataDir, listed } = args;
    const names = machines.map((machine) => machine.name);
    super("kubeadm-ha:index:Members", name, { members: names }, opts);
    const lines = addressLines(machines);
    runOnAny(
      "pruneEtcd",
      name,
      {
        machines,
        args: [names.join(",")],
        input: { members: lines, "data-dir": `${dataDir}\n` },
        deadline: 300,
        replaceOn: [lines, listed],
      },
      childOptions(this, opts),
    );
    this.registerOutputs();
  }
}
