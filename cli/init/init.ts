import { docs } from "../../components/util/manual";
import { compressionCommand, readBackend } from "../lib/backend";
import { checkMachines, reportText } from "../lib/check/report";
import { ignoreInGit } from "../lib/git-ignore";
import { connect } from "../lib/login/connect";
import { byRole, resolveDestinations } from "../lib/login/destinations";
import { type Flags, readChosenSettings } from "../lib/new-stack/chosen-settings";
import { exists } from "../lib/new-stack/config";
import { type NewStack, printNextSteps, requireNewStack, saveStack } from "../lib/new-stack/new-stack";
import { chooseConfig } from "../lib/new-stack/settings";
import { approveKeys } from "../lib/new-stack/stored-keys";
import { targetOfNewStack } from "../lib/new-stack/target";
import { columns } from "../lib/output";
import { askForClients, chooseAwsConfig, readAwsSettings } from "./aws";
import { recoverAwsStack } from "./aws-backup";
import { withEncryptedBackups } from "./backup-key";
import { explainEndpoint } from "./endpoint";
import { openBackup, placeKeys, recoveredConfig } from "./from-backup";

/** Runs `kubeadm-ha init`, and returns its exit status. */
export async function createStack(flags: Flags): Promise<number> {
  if (flags.aws !== undefined) return createAwsStack(flags.aws, flags);
  if (flags.backup !== undefined && flags.ssh === undefined) return rebuildAwsStack(flags.backup, flags);
  const destinations = resolveDestinations(flags);
  const backup = flags.backup === undefined ? undefined : await openBackup(flags.backup, flags);
  const settings = readChosenSettings(flags, backup?.settings.config.cluster);
  await requireNewStack(flags.stack);
  const connected = await connect(destinations, flags);
  const { inspected, proxy: bastion } = connected;
  const machines = { ...byRole(destinations, inspected), bastion };
  const stack: NewStack = {
    name: flags.stack,
    ...(await approveKeys(connected, flags.identity)),
    config: backup
      ? recoveredConfig(backup, machines, settings)
      : chooseConfig(machines, await withEncryptedBackups(settings, flags)),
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
  ignoreBackupKey(flags);
  printNextSteps(report.ok ? "Review the stack configuration" : "Fix the errors above", [
    ...(report.ok ? [] : ["kubeadm-ha check"]),
    ...((await readBackend()) === "remote" ? [compressionCommand] : []),
    "pulumi up",
    ...(backup ? [backup.restoreCommand] : []),
  ]);
  return report.ok ? 0 : 1;
}

async function createAwsStack(region: string, flags: Flags): Promise<number> {
  const settings = readAwsSettings(region, flags);
  await requireNewStack(flags.stack);
  const clients = await askForClients();
  const config = chooseAwsConfig(region, clients, await withEncryptedBackups(settings, flags));
  await saveAwsStack({ name: flags.stack, config, sshKeys: {} }, flags, "kubeadm-ha kubeconfig");
  return 0;
}

async function rebuildAwsStack(source: string, flags: Flags): Promise<number> {
  const backup = await openBackup(source, flags);
  const stack = recoverAwsStack(backup, flags);
  await requireNewStack(flags.stack);
  await saveAwsStack(stack, flags, backup.restoreCommand);
  return 0;
}

async function saveAwsStack(stack: NewStack, flags: Flags, lastCommand: string): Promise<void> {
  // A new package.json lists the dependency.
  const lacksProvider = exists("package.json") && !exists("node_modules/@pulumi/aws");
  await saveStack(stack);
  ignoreBackupKey(flags);
  printNextSteps(`AWS will charge for the stack's resources (${docs}/aws.md). Review the stack configuration`, [
    ...(lacksProvider ? ["npm install @pulumi/aws@7"] : []),
    ...((await readBackend()) === "remote" ? [compressionCommand] : []),
    "pulumi up",
    lastCommand,
  ]);
}

function ignoreBackupKey({ "backup-key": file }: Flags): void {
  if (file !== undefined && exists(file)) ignoreInGit(file);
}
