import { targetOf } from "../../backup/files";
import type { BackupCopyOptions, BackupOptions } from "../../backup/options";
import type { PlainValues } from "../../machines/plain-values";
import { isHttpAddress } from "../../util/addresses";
import { hostKeyProblem } from "../../util/host-key";
import { bareSshKeyProblem } from "../../util/private-key";
import { type Check, checks, type Problem } from "../../util/problems";
import type { Paths } from "./plan";

const path = /^(\/[\w.-]+)+$/;

/** What is configured of backups. */
export function backupProblems(plan: { options: { backup?: PlainValues<BackupOptions> } }, paths: Paths): Problem[] {
  const { backup } = plan.options;
  const { problems, check } = checks(`${paths.options}backup.`);
  if (backup === undefined) return problems;
  const { schedule, keep = 1, keepDays = 1, recipients = [], copyTo } = backup;
  check(
    schedule === undefined || /^[\w*.,:/~ +-]+$/.test(schedule),
    "schedule",
    `${JSON.stringify(schedule)} is not a calendar event of systemd; examples: hourly, 00/6:00, Mon..Fri 03:30`,
  );
  check(keep > 0, "keep", `${keep} is not above zero`);
  check(keepDays > 0, "keepDays", `${keepDays} is not above zero`);
  for (const key of ["directory", "metricsDirectory"] as const)
    check(
      path.test(backup[key] ?? "/a"),
      key,
      `"${backup[key]}" is not an absolute path of letters, digits, dots, hyphens and underscores; example: ` +
        "/var/backups/kubeadm-ha",
    );
  recipients.forEach((key, i) => {
    if (key === undefined) return;
    const isPrivate = /^AGE-SECRET-KEY-|PRIVATE KEY/.test(key);
    check(
      /^(age1[a-z0-9]{58,}|ssh-(ed25519|rsa) [\w+/=]+( .*)?)$/.test(key),
      `recipients[${i}]`,
      isPrivate
        ? "is a private key, which belongs on no machine of the cluster; expected: the public one, age1…"
        : `"${key}" is not a public key of age; expected: age1…, as 'age-keygen' prints it, or ssh-ed25519 …`,
    );
  });
  if (copyTo !== undefined) {
    check(
      "recipients" in backup && backup.recipients?.length !== 0,
      "recipients",
      "missing; what is copied off the machines has to be encrypted",
    );
    copyProblems(copyTo, (ok, key, message) => check(ok, `copyTo.${key}`, message));
  }
  return problems;
}

/** What is an output is there, and that is all that is known of it. */
function copyProblems(copyTo: PlainValues<BackupCopyOptions>, check: Check): void {
  const { url, endpoint, hostKey, privateKey } = copyTo;
  if (url === undefined) return;
  const kind = kindOf(url);
  check(
    kind !== undefined,
    "url",
    `"${url}" is no place for copies; examples: /mnt/backups/prod, sftp://backup@10.0.0.9/srv/prod, s3://bucket/prod`,
  );
  if (kind === undefined) return;
  const belongs = { hostKey: "sftp", privateKey: "sftp", endpoint: "s3", region: "s3", accessKeyId: "s3" } as const;
  for (const [key, wanted] of Object.entries({ ...belongs, secretAccessKey: "s3" }))
    check(kind === wanted || !(key in copyTo), key, `is for ${wanted}://…; url is "${url}"`);
  if (kind === "sftp") {
    check("hostKey" in copyTo, "hostKey", "missing; expected: the server's public key");
    const wrong = hostKey === undefined ? undefined : hostKeyProblem(hostKey);
    check(wrong === undefined, "hostKey", wrong ?? "");
    check("privateKey" in copyTo, "privateKey", "missing; expected: the key that the server accepts");
    const ofKey = privateKey === undefined ? undefined : bareSshKeyProblem(privateKey);
    check(ofKey === undefined, "privateKey", ofKey ?? "");
  }
  if (kind === "s3") {
    check(endpoint === undefined || isHttpAddress(endpoint), "endpoint", `"${endpoint}" is not an http(s) address`);
    const pair = ["accessKeyId", "secretAccessKey"] as const;
    check(
      pair[0] in copyTo === pair[1] in copyTo,
      pair[0] in copyTo ? pair[1] : pair[0],
      "missing; accessKeyId and secretAccessKey go together",
    );
    for (const key of ["region", ...pair] as const)
      check(/^\P{Cc}*$/u.test(copyTo[key] ?? ""), key, "has a line break or another control character in it");
  }
}

function kindOf(url: string): string | undefined {
  try {
    return targetOf(url).kind;
  } catch {
    return undefined;
  }
}
