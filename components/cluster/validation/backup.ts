import { parseTarget } from "../../backup/destination";
import type { BackupCopyOptions, BackupOptions } from "../../backup/options";
import { scheduleProblem } from "../../backup/schedule";
import type { PlainValues } from "../../machine-spec/plain-values";
import { isHttpAddress } from "../../util/addresses";
import { noCertificate, readCertificates } from "../../util/certificates";
import { hostKeyProblem } from "../../util/host-key";
import { bareSshKeyProblem } from "../../util/private-key";
import { type Check, checks, type Problem } from "../../util/problems";
import type { Paths } from "./plan";

const absolutePath = /^(\/[\w.-]+)+$/;

/** The options of `copyTo` that apply to only one kind of destination. */
const kindByKey = {
  hostKey: "sftp",
  privateKey: "sftp",
  endpoint: "s3",
  region: "s3",
  accessKeyId: "s3",
  secretAccessKey: "s3",
  caCertificate: "s3",
  writeOnly: "s3",
};

export function backupProblems(plan: { options: { backup?: PlainValues<BackupOptions> } }, paths: Paths): Problem[] {
  const { backup } = plan.options;
  const { problems, check } = checks(`${paths.options}backup.`);
  if (backup === undefined) return problems;
  const { schedule, keep = 1, keepDays = 1, recipients = [], copyTo } = backup;
  const scheduleError = schedule === undefined ? undefined : scheduleProblem(schedule);
  check(scheduleError === undefined, "schedule", scheduleError ?? "");
  check(keep > 0, "keep", `${keep} must be greater than 0`);
  check(keepDays > 0, "keepDays", `${keepDays} must be greater than 0`);
  for (const key of ["directory", "metricsDirectory"] as const)
    check(
      absolutePath.test(backup[key] ?? "/a"),
      key,
      `"${backup[key]}" must be an absolute path that contains only letters, digits, dots, hyphens and ` +
        "underscores; example: /var/backups/kubeadm-ha",
    );
  recipients.forEach((key, i) => {
    if (key === undefined) return;
    const isPrivate = /^AGE-SECRET-KEY-|PRIVATE KEY/.test(key);
    check(
      /^(age1[a-z0-9]{58,}|ssh-(ed25519|rsa) [\w+/=]+( .*)?)$/.test(key),
      `recipients[${i}]`,
      isPrivate
        ? "is a private key, which must not be stored on the cluster's machines; expected: the public key (age1…)"
        : `"${key}" is not an age public key; expected: age1… (printed by 'age-keygen') or ssh-ed25519 …`,
    );
  });
  if (copyTo !== undefined) {
    check(
      "recipients" in backup && backup.recipients?.length !== 0,
      "recipients",
      "missing; backups must be encrypted when copyTo is set, so add at least one age public key",
    );
    copyProblems(copyTo, (ok, key, message) => check(ok, `copyTo.${key}`, message));
  }
  return problems;
}

/**
 * Validates `backup.copyTo`. An option that is an unresolved Pulumi Output has the value undefined here, so the `in`
 * operator is used to check whether an option is set.
 */
function copyProblems(copyTo: PlainValues<BackupCopyOptions>, check: Check): void {
  const { url, endpoint, hostKey, privateKey, caCertificate } = copyTo;
  if (url === undefined) return;
  const kind = parseTargetKind(url);
  check(
    kind !== undefined,
    "url",
    `"${url}" is not a valid backup destination; examples: /mnt/backups/prod, s3://bucket/prod, ` +
      "or an SFTP URL with a user, a host and a path",
  );
  if (kind === undefined) return;
  for (const [key, wanted] of Object.entries(kindByKey))
    check(
      kind === wanted || !(key in copyTo),
      key,
      `applies only to ${wanted}:// URLs, but url is "${url}"; remove it`,
    );
  if (kind === "sftp") {
    check("hostKey" in copyTo, "hostKey", "missing; expected: the SFTP server's public host key");
    const hostKeyError = hostKey === undefined ? undefined : hostKeyProblem(hostKey);
    check(hostKeyError === undefined, "hostKey", hostKeyError ?? "");
    check("privateKey" in copyTo, "privateKey", "missing; expected: an SSH private key that the SFTP server accepts");
    const privateKeyError = privateKey === undefined ? undefined : bareSshKeyProblem(privateKey);
    check(privateKeyError === undefined, "privateKey", privateKeyError ?? "");
  }
  if (kind === "s3") {
    check(endpoint === undefined || isHttpAddress(endpoint), "endpoint", `"${endpoint}" is not an http(s) URL`);
    if (caCertificate !== undefined)
      check(readCertificates(caCertificate) !== undefined, "caCertificate", noCertificate(caCertificate));
    const pair = ["accessKeyId", "secretAccessKey"] as const;
    check(
      pair[0] in copyTo === pair[1] in copyTo,
      pair[0] in copyTo ? pair[1] : pair[0],
      "missing; accessKeyId and secretAccessKey must be set together",
    );
    for (const key of ["region", ...pair] as const)
      check(/^\P{Cc}*$/u.test(copyTo[key] ?? ""), key, "contains a line break or another control character; remove it");
  }
}

function parseTargetKind(url: string): string | undefined {
  try {
    return parseTarget(url).kind;
  } catch {
    return undefined;
  }
}
