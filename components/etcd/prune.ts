import * as pulumi from "@pulumi/pulumi";
import { defaultDataDir } from "../kubeadm/etcd-flags";
import { addressLines } from "../machine-spec/machine";
import { childOptions } from "../remote/run-on";
import { runOnAny } from "../remote/run-on-any";
import type { ManagedMachine } from "../remote/takeovers";

export interface EtcdMembersArgs {
  machines: ManagedMachine[];
  dataDir?: string;
  /**
   * A trigger that changes whenever `machines` changes, even if that update fails. A member that joined in a failed
   * update must still be removed if the user then reverts the change.
   */
  listed: pulumi.Input<string>;
}

/** Removes the members of an external etcd that are no longer configured. Any healthy member can run the script. */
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
