import type { Declaration } from "../lib/command";
import { clusterFlags, outputFlags } from "../lib/flags";
import { machineFlags } from "../lib/login/flags";

export const check = {
  name: "check",
  summary: "check whether the machines are suitable, without changing them",
  description: [
    "Checks whether a stack's machines are suitable for the cluster, and reports every problem with its fix. " +
      "The machines are checked in parallel and are not changed. An error would make 'pulumi up' fail; a " +
      "warning would not.",
    "Static machines are read from the stack configuration, so you can check them before the first 'pulumi " +
      "up'. Other machines, and those of your own Pulumi program, are read from the stack's state. To check " +
      "them before the first 'pulumi up', list them with --ssh instead of a stack. The flags after --ssh need " +
      "that flag. A key that --settings lacks has the default of KubeadmCluster.",
  ],
  flags: { ...clusterFlags, ...outputFlags, ...machineFlags },
  examples: [
    "kubeadm-ha check --stack prod",
    "kubeadm-ha check --ssh admin@192.0.2.11,192.0.2.12,192.0.2.13 --virtual-ip 192.0.2.10",
  ],
  exitStatus:
    "0 if no error was found, 1 if a machine has an error, 2 if the command failed, or if a login with --ssh " + "did.",
} as const satisfies Declaration;
