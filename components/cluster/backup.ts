import * as pulumi from "@pulumi/pulumi";
import { type Backup, renderBackupFiles } from "../backup/files";
import type { BackupOptions } from "../backup/options";
import { InstallMode, type InstallOptions } from "../host/options";
import { withoutPasswords } from "../host/registries";
import { CertificateMode, type CertificateOptions } from "../kubeadm/certificate-options";
import { plainValues } from "../machines/plain-values";
import { hideConfigSecrets } from "../remote/secrets";
import { refuseProblems } from "../util/errors";
import { backupProblems } from "./validation/backup";

/** What machines with a member of etcd are told of backups: text by path, none where none are taken. */
export function backupFiles(
  options: BackupOptions | undefined,
  { mode, source = "", sha256 = "" }: InstallOptions,
  certificates: CertificateOptions = {},
): pulumi.Input<{ [path: string]: string }> {
  if (options === undefined) return {};
  const values = {
    withPki: certificates.mode === CertificateMode.Kubeadm,
    way: mode === InstallMode.Bundle ? [mode, source.replace(/\/$/, ""), sha256] : [mode],
  };
  return pulumi.output(options).apply((settled) => {
    validateResolvedBackup(options, settled);
    return renderBackupFiles(settled, values);
  });
}

/**
 * What comes from other resources is judged when it is known, and before a machine is told: backups for nobody's key
 * are not encrypted.
 */
export function validateResolvedBackup(options: BackupOptions, settled: Backup): void {
  const problems = backupProblems({ options: { backup: plainValues(settled) } }, { machines: "", options: "" });
  if (options.recipients !== undefined && settled.recipients === undefined)
    problems.push({ path: "backup.recipients", message: "came to nothing; expected: public keys of age" });
  refuseProblems(problems);
}

/** The options as everybody may see them. */
function withoutKeys(options: BackupOptions): BackupOptions {
  if (options.copyTo === undefined) return options;
  const { privateKey, secretAccessKey, ...copyTo } = options.copyTo;
  return { ...options, copyTo };
}

/** The arguments of a component as everybody may see them. */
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
