// The list of all commands.

import { adopt } from "./adopt/command";
import { backup, backupList } from "./backup/command";
import { bundle } from "./bundle/command";
import { certs, certsList, certsRenew } from "./certs/command";
import { check } from "./check/command";
import { completion } from "./completion/command";
import { defrag } from "./defrag/command";
import { drill } from "./drill/command";
import { help } from "./help/command";
import { init } from "./init/command";
import { kubeconfig, kubeconfigIssue, kubeconfigList, kubeconfigRevoke } from "./kubeconfig/command";
import { bind, type Command, debugFlag } from "./lib/command";
import { clusterFlags, outputFlags } from "./lib/flags";
import { runCommand } from "./lib/parser";
import { picture } from "./picture/command";
import { plan } from "./plan/command";
import { reboot } from "./reboot/command";
import { repair } from "./repair/command";
import { replace } from "./replace/command";
import { restore } from "./restore/command";
import { status } from "./status/command";
import { version } from "./version/command";

/** In the order in which the help lists them. */
const commands: Command[] = [
  bind(init, async () => (await import("./init/init.js")).createStack),
  bind(check, async () => (await import("./check/check.js")).runCheck),
  bind(bundle, async () => (await import("./bundle/bundle.js")).runBundle),
  bind(plan, async () => (await import("./plan/plan.js")).showPlan),
  bind(picture, async () => (await import("./picture/picture.js")).drawPicture),
  bind(kubeconfig, async () => (await import("./kubeconfig/kubeconfig.js")).writeAdministrator, [
    bind(kubeconfigIssue, async () => (await import("./kubeconfig/kubeconfig.js")).writeIssued),
    bind(kubeconfigList, async () => (await import("./kubeconfig/kubeconfig.js")).printList),
    bind(kubeconfigRevoke, async () => (await import("./kubeconfig/kubeconfig.js")).revokeAll),
  ]),
  bind(status, async () => (await import("./status/status.js")).showStatus),
  bind(repair, async () => (await import("./repair/repair.js")).repairMachines),
  bind(certs, async () => (await import("./certs/certs.js")).showCertificates, [
    bind(certsList, async () => (await import("./certs/certs.js")).showCertificates),
    bind(certsRenew, async () => (await import("./certs/certs.js")).renewCertificates),
  ]),
  bind(reboot, async () => (await import("./reboot/reboot.js")).rebootMachines),
  bind(replace, async () => (await import("./replace/replace.js")).replaceMachines),
  bind(backup, async () => (await import("./backup/backup.js")).runBackup, [
    bind(backupList, async () => (await import("./backup/backup.js")).listBackups),
  ]),
  bind(restore, async () => (await import("./restore/restore.js")).runRestore),
  bind(defrag, async () => (await import("./defrag/defrag.js")).defragment),
  bind(drill, async () => (await import("./drill/drill.js")).drillCluster),
  bind(adopt, async () => (await import("./adopt/adopt.js")).runAdopt),
  bind(completion, async () => (await import("./completion/completion.js")).completionHandler(kubeadmHa)),
  bind(version, async () => (await import("./version/version.js")).printVersion),
  bind(help, async () => (_, words) => runCommand(kubeadmHa, [...words, "--help"])),
];

export const kubeadmHa: Command = {
  name: "kubeadm-ha",
  summary: "create and operate highly available Kubernetes clusters",
  description: [
    "Creates the Pulumi stack for a highly available Kubernetes cluster, and operates the cluster. Run " +
      "'kubeadm-ha help COMMAND' for the details of a command.",
    "Pulumi itself creates, changes and upgrades the cluster: edit the stack configuration, and run 'pulumi up'. " +
      "'pulumi destroy' deletes the cluster.",
    "The following flags can precede any command that has them.",
  ],
  flags: { ...clusterFlags, ...outputFlags, output: { ...outputFlags.output, choices: undefined }, debug: debugFlag },
  exitStatus: "0 on success, 2 on an error. Some commands also use 1.",
  subcommands: commands,
};
