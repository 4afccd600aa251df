import * as pulumi from "@pulumi/pulumi";
import { type Backup, renderBackupFiles } from "../backup/files";
import type { BackupOptions } from "../backup/options";
import { InstallMode, type InstallOptions } from "../host/options";
import { withoutPasswords } from "../host/registries";
import { CertificateMode, type CertificateOptions } from "../kubeadm/certificate-options";
import { plainValues } from "../machine-spec/plain-values";
import { hideConfigSecrets } from "../remote/secrets";
import { refuseProblems } from "../util/errors";
import { backupProblems } from "./validation/backup";
import { argumentPaths } from "./validation/plan";

/**
 * Renders the backup files for the machines that run etcd, as a map from file path to content. The map is empty if
 * backups are disabled.
 */
export function backupFiles(
  options: BackupOptions | undefined,
  { mode, source = "", sha256 = "" }: InstallOptions,
  certificates: CertificateOptions = {},
): pulumi.Input<{ [path: string]: string }> {
  if (options === undefined) return {};
  const values = {
    withPki: certificates.mode === CertificateMode.Kubeadm,
    installArgs: mode === InstallMode.Bundle ? [mode, source.replace(/\/$/, ""), sha256] : [mode],
  };
  return pulumi.output(options).apply((resolved) => {
    validateResolvedBackup(options, resolved);
    return renderBackupFiles(resolved, values);
  });
}

/**
 * Validates the backup options again after their Outputs resolve, before they are sent to a machine. It rejects a
 * `recipients` Output that resolves to undefined, because the backups would then not be encrypted.
 */
export function validateResolvedBackup(options: BackupOptions, resolved: Backup): void {
  const problems = backupProblems({ options: { backup: plainValues(resolved) } }, argumentPaths);
  if (options.recipients !== undefined && resolved.recipients === undefined)
    problems.push({ path: "backup.recipients", message: "resolved to no value; expected: a list of age public keys" });
  refuseProblems(problems);
}

function withoutKeys(options: BackupOptions): BackupOptions {
  if (options.copyTo === undefined) return options;
  const { privateKey, secretAccessKey, ...copyTo } = options.copyTo;
  return { ...options, copyTo };
}

/**
 * Returns a component's arguments in a form that is safe to store as its inputs. Passwords and keys are removed, and
 * values that are secrets in the stack configuration are marked as secrets.
 */
export function withoutSecretOptions<Args extends { install?: InstallOptions; backup?: BackupOptions }>(
  args: Args,
): Args {
  const { install, backup } = args;
  return hideConfigSecrets({
    ...args,
    ...(install ? { install: withoutPasswords(install) } : {}),
    ...(backup ? { backup: withoutKeys(backup) } : {}),
  });
}
