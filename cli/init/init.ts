import { compressionCommand, readBackend } from "../lib/backend";
import { checkMachines, reportText } from "../lib/check/report";
import { ignoreInGit } from "../lib/git-ignore";
import { connect } from "../lib/login/connect";
import { byRole, resolveDestinations } from "../lib/login/destinations";
import { type Flags, readChosenSettings } from "../lib/new-stack/chosen-settings";
import { exists } from "../lib/new-stack/config";
import { type NewStack, printNextSteps, requireNewStack, saveStack, sshKeysOf } from "../lib/new-stack/new-stack";
import { chooseConfig } from "../lib/new-stack/settings";
import { targetOfNewStack } from "../lib/new-stack/target";
import { columns } from "../lib/output";
import { recoverAwsStack } from "./aws-backup";
import { withEncryptedBackups } from "./backup-key";
import { explainEndpoint } from "./endpoint";
import { openBackup, placeKeys, recoveredConfig } from "./from-backup";

/** Runs `kubeadm-ha init`, and returns its exit status. */
export async function createStack(flags: Flags): Promise<number> {
  if (flags.backup !== undefined && flags.ssh === undefined) return createAwsStack(flags.backup, flags);
  const destinations = resolveDestinations(flags);
  const backup = flags.backup === undefined ? undefined : await openBackup(flags.backup, flags);
  const settings = readChosenSettings(flags, backup?.settings.config.cluster);
  await requireNewStack(flags.stack);
  const connected = await connect(destinations, flags);
  const { inspected, proxy: bastion } = connected;
  const machines = { ...byRole(destinations, inspected), bastion };
  const stack: NewStack = {
    name: flags.stack,
    config: backup
      ? recoveredConfig(backup, machines, settings)
      : chooseConfig(machines, await withEncryptedBackups(settings, flags)),
    sshKeys: sshKeysOf(connected),
    secrets: backup?.settings.secrets.filter(([key]) => key === "cluster"),
  };
  const target = targetOfNewStack(stack);
  const rows = target.machines.map(({ name, role, address, ssh: { login } }) => {
    const system = inspected.find(({ host, port }) => host === login.host && port === login.port)?.system;
    return [name, role, address, system ?? ""];
  });
  process.stdout.write(`${columns([["NAME", "ROLE", "ADDRESS", "SYSTEM"], ...rows]).join("\n")}\n\n`);
  const report = await checkMachines(target);
  process.stdout.write(reportText(report));
  process.stdout.write(explainEndpoint(machines, settings));

  await saveStack(stack, async () => backup && placeKeys(backup, target));
  if (flags["backup-key"] !== undefined && exists(flags["backup-key"])) ignoreInGit(flags["backup-key"]);
  printNextSteps(report.ok ? "Review the stack configuration" : "Fix the errors above", [
    ...(report.ok ? [] : ["kubeadm-ha check"]),
    ...((await readBackend()) === "remote" ? [compressionCommand] : []),
    "pulumi up",
    ...(backup ? [backup.restoreCommand] : []),
  ]);
  return report.ok ? 0 : 1;
}

async function createAwsStack(source: string, flags: Flags): Promise<number> {
  const backup = await openBackup(source, flags);
  const stack = recoverAwsStack(backup, flags);
  await requireNewStack(flags.stack);
  await saveStack(stack);
  ignoreInGit(`${flags["backup-key"]}`);
  printNextSteps("Review the stack configuration", [
    ...(exists("node_modules/@pulumi/aws") ? [] : ["npm install @pulumi/aws@7"]),
    ...((await readBackend()) === "remote" ? [compressionCommand] : []),
    "pulumi up",
    backup.restoreCommand,
  ]);
  return 0;
}
