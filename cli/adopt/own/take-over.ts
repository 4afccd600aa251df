// Rebuilds the stack of a running cluster that kubeadm-ha created, without its Pulumi state.

import { CertificateMode } from "../../../components/kubeadm/certificate-options";
import { readCertificates } from "../../../components/util/certificates";
import { docs } from "../../../components/util/manual";
import { visible } from "../../../components/util/problems";
import { parseSettings, readBackup, type Texts, unseal } from "../../lib/backups/archive";
import { localBackup } from "../../lib/backups/locate";
import type { Connected } from "../../lib/login/connect";
import type { Flags } from "../../lib/new-stack/chosen-settings";
import { ownEncryption } from "../../lib/new-stack/encryption";
import { isSameCertificate, withKeys } from "../../lib/new-stack/keys";
import { printNextSteps, saveStack } from "../../lib/new-stack/new-stack";
import { proxyConfig } from "../../lib/new-stack/settings";
import { approveKeys } from "../../lib/new-stack/stored-keys";
import { configProblems } from "../../lib/new-stack/validate";
import { say } from "../../lib/output";
import { runOrThrow } from "../../lib/ssh/run-step";
import type { Warn } from "../compare";
import { displayName, machineLists } from "./machine-list";
import { rotationWarnings } from "./rotation";
import { machineSecrets, recoverSettings } from "./settings";
import { type Contact, newestFirst, type Survey, type Surveyed, survey } from "./survey";

export async function takeOver(connected: Connected<Contact>, flags: Flags): Promise<number> {
  const [first] = connected.inspected;
  const found = await survey(connected.inspected, flags);
  const warnings: string[] = [];
  const warn: Warn = (message) => void warnings.push(visible(message));
  const sealed = await sealedFiles(found, flags);
  const complete =
    sealed["settings.json"] === undefined ? undefined : parseSettings(sealed["settings.json"], "sealed.age");
  const { cluster, secrets } = recoverSettings(found, first.facts, complete, warn);
  const counts = found.machines.map(({ files }) => Number.parseInt(files.takeovers ?? "", 10) || 0);
  const takeovers = 1 + Math.max(cluster.takeovers ?? 0, ...counts);

  // The first update reads the cluster's CA from the first control-plane node.
  const isLast = ({ role, absent }: Surveyed): number => Number(role === "control-plane" && absent !== undefined);
  const machines = {
    source: "static",
    ssh: { user: first.ssh.login.user, proxy: proxyConfig(connected.proxy) },
    ...machineLists([...found.machines].sort((a, b) => isLast(a) - isLast(b))),
  };
  const keys = {
    "pki/etcd/ca.key": sealed["pki/etcd/ca.key"],
    ...found.files,
    "encryption.yaml": encryptionFile(found),
  };
  const config = withKeys({ ...found.copy?.config, machines, cluster: { ...cluster, takeovers } }, keys);
  secrets.push(...machineSecrets(found.copy, machines));

  if (machines.etcd && keys["pki/etcd/ca.key"] === undefined) warn(keylessEtcd(found.files));
  for (const warning of rotationWarnings(found)) warn(warning);
  for (const machine of found.machines)
    if (machine.absent)
      warn(
        `${displayName(machine)} was not taken over (${machine.absent}); ` +
          "repair, replace or remove it before 'pulumi up'",
      );
  const problems = configProblems(config, secrets);
  warnings.push(...problems);
  for (const warning of warnings) say(`warning: ${warning}`);

  const present = found.machines
    .filter(({ absent }) => !absent)
    .map((each) => ({ ...each, name: displayName(each), takeovers }));
  const mode = cluster.certificates?.mode === CertificateMode.Kubeadm && { "kubeadm-mode": "" };
  const sshKeys = await approveKeys(connected, flags.identity);
  await saveStack({ name: flags.stack, config, secrets, warnings, ...sshKeys }, () =>
    runOrThrow(present, { kind: "takeOver", input: ({ role }) => ({ role, ...mode }), deadline: 60 }),
  );
  say(`Took over ${present.length} machines. They now refuse the previous stack.`);
  printNextSteps(
    problems.length > 0 ? "Correct the settings that the warnings name" : "Review the stack configuration",
    ["pulumi up"],
  );
  return 0;
}

/** During a key rotation, some nodes have a key that the others lack. */
function encryptionFile({ machines }: Survey): string | undefined {
  const texts = machines.flatMap(({ files }) => files["security/encryption.yaml"] ?? []);
  return texts.sort((a, b) => ownEncryption(b).names.length - ownEncryption(a).names.length)[0];
}

/** Returns the secrets that only the key of the backups can read. */
async function sealedFiles({ machines, files }: Survey, { backup, "backup-key": identity }: Flags): Promise<Texts> {
  if (identity === undefined) return {};
  const [newest] = newestFirst(machines.map((each) => each.files)).filter((each) =>
    Object.keys(each).some((name) => name.endsWith("/sealed.age")),
  );
  if (backup === undefined) {
    if (newest === undefined)
      say("note: --backup-key has no effect, because the machines have no encrypted copy of the secrets");
    return unseal(newest ?? {}, identity);
  }
  const archive = await readBackup(await localBackup(backup), identity);
  if (archive["pki/ca.crt"] === undefined)
    throw new Error(
      `${backup} has no keys; expected: an encrypted backup from kubeadm-ha 0.4 or later; nothing was changed`,
    );
  if (!["pki/ca.crt", "pki/etcd/ca.crt"].every((ca) => isSameCertificate(archive[ca], files[ca])))
    throw new Error(
      `${backup} belongs to another cluster, or is older than the last rotation; ` +
        "choose a different backup; nothing was changed",
    );
  // The settings of a backup may be outdated, and the machines may have a newer age key.
  const current = await unseal(newest ?? {}, identity).catch((error: Error): Texts => {
    say(`note: skipping the secrets on the machines: ${error.message}`);
    return {};
  });
  return { "pki/etcd/ca.key": archive["pki/etcd/ca.key"], ...current };
}

function keylessEtcd(files: Texts): string {
  const [certificate] = readCertificates(files["pki/apiserver-etcd-client.crt"] ?? "") ?? [];
  return (
    "the key of the etcd CA was not recovered. Until that CA is replaced, no etcd member can be added or replaced, " +
    `and the etcd certificates cannot be renewed; the API servers' certificate expires on ${certificate?.validTo}. ` +
    `If you have encrypted backups, adopt the cluster again with --backup-key. Otherwise see ${docs}/recovery.md`
  );
}
