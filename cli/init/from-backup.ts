// `kubeadm-ha init --backup`: a stack for new machines, with the keys and the settings of a lost cluster.

import { basename } from "node:path";
import { CertificateMode } from "../../components/kubeadm/certificate-options";
import { clusterRanges } from "../../components/kubeadm/ranges";
import type { SavedSettings } from "../../components/recovery/format";
import { docs } from "../../components/util/manual";
import { pkiFiles, quote } from "../../components/util/shell-words";
import { aboutValue, parseSettings, readBackup, type Texts } from "../lib/backups/archive";
import { isUrl, localBackup } from "../lib/backups/locate";
import { newRecoveredFolder, withoutTrailingSlash } from "../lib/backups/recovered";
import type { Target } from "../lib/check/target";
import type { Json } from "../lib/json";
import type { Flags, Settings } from "../lib/new-stack/chosen-settings";
import type { StackConfig } from "../lib/new-stack/config";
import { ownEncryption } from "../lib/new-stack/encryption";
import { requireKeyFile, withKeys } from "../lib/new-stack/keys";
import { type Machines, machinesConfig } from "../lib/new-stack/settings";
import { say } from "../lib/output";
import { runOrThrow } from "../lib/ssh/run-step";

export interface OpenedBackup {
  files: Texts;
  settings: SavedSettings;
  restoreCommand: string;
}

/** Reads the backup, and throws if it cannot rebuild the cluster on the machines that `flags` lists. */
export async function openBackup(source: string, flags: Flags): Promise<OpenedBackup> {
  const { "backup-key": identity } = flags;
  if (identity === undefined) throw new Error("--backup needs --backup-key, the file with the age private key");
  const path = await localBackup(source);
  const name = basename(path);
  const files = await readBackup(path, identity);
  if (!files["settings.json"] || !files["pki/ca.key"] || !files["encryption.yaml"])
    throw new Error(
      `${name} lacks the cluster's keys or settings; expected: an encrypted backup from kubeadm-ha 0.4 or later; ` +
        `with the Pulumi state, you can still restore it (${docs}/recovery.md); nothing was changed`,
    );
  const { names } = ownEncryption(files["encryption.yaml"]);
  const lost = aboutValue(files, "encryptionKeys")
    .split(",")
    .filter((key) => key !== "" && !names.includes(key));
  if (lost.length > 0)
    throw new Error(`${name} lacks the encryption key ${lost}; choose the backup of a different machine`);
  if (aboutValue(files, "leader") === "no")
    say(`warning: ${name} was taken without an etcd leader, so it may lack recent writes`);
  const settings = parseSettings(files["settings.json"], name);
  if (flags.ssh !== undefined) requireSameRoles(settings, flags);
  const exact = isUrl(source) && basename(source) !== name ? `${withoutTrailingSlash(source)}/${name}` : source;
  return {
    files,
    settings,
    restoreCommand: `kubeadm-ha restore ${quote(exact)} --backup-key ${quote(identity)} --yes`,
  };
}

function requireSameRoles(settings: SavedSettings, flags: Flags): void {
  const { etcd = [], loadBalancers = [] } = settings.config.machines;
  if (etcd.length > 0 !== (flags.etcd !== undefined))
    throw new Error(
      etcd.length > 0
        ? "the cluster had an external etcd; list its new machines with --etcd"
        : "the cluster had no external etcd; omit --etcd",
    );
  if (loadBalancers.length > 0 && flags["load-balancers"] === undefined && flags["virtual-ip"] === undefined)
    throw new Error(
      "the cluster had load balancer machines; list their replacements with --load-balancers, or pass --virtual-ip " +
        "to run the load balancers on the control-plane nodes",
    );
}

/** Returns the `cluster` key of the new stack. `given` has the settings of the backup, with the user's changes. */
export function recoverClusterSettings({ files, settings }: OpenedBackup, given: Settings): Settings {
  const old = settings.config.cluster;
  refuseUnrestorable({ ...old, kubernetesVersion: aboutValue(files, "kubernetes") || old.kubernetesVersion }, given);
  return { ...withOwnCopies(given, old), takeovers: (given.takeovers ?? 0) + 1 };
}

/** Returns the configuration for existing machines. */
export function recoveredConfig(backup: OpenedBackup, found: Machines, given: Settings): StackConfig {
  const { aws, ...old } = backup.settings.config;
  const cluster = recoverClusterSettings(backup, given);
  const listed: Json = machinesConfig(found, given);
  const machines = {
    ...listed,
    controlPlanes: withLabels(listed.controlPlanes, old.machines.controlPlanes),
    workerPools: listed.workerPools && inPools(listed.workerPools[0].machines, old.machines.workerPools ?? []),
  };
  if (listed.workerPools === undefined && !given.schedulable)
    say("warning: no node will run workloads; add workers, or set cluster.schedulable");
  const config = { ...old, machines, cluster };
  if (endpointOf(config) !== endpointOf(old))
    say(
      `warning: the API endpoint changes to ${endpointOf(config)}, so existing kubeconfigs need a new server address`,
    );
  return withKeys(config, backup.files);
}

/** The backups of a rehearsal, or of a failed attempt, must not become the newest backups of the original cluster. */
function withOwnCopies(given: Settings, old: Settings): Settings {
  const copyTo = given.backup?.copyTo;
  if (!copyTo || withoutTrailingSlash(`${copyTo.url}`) !== withoutTrailingSlash(`${old.backup?.copyTo?.url}`))
    return given;
  const url = newRecoveredFolder(`${copyTo.url}`);
  say(`The new cluster copies its backups to ${url}, apart from those of the original cluster.`);
  return { ...given, backup: { ...given.backup, copyTo: { ...copyTo, url } } };
}

function refuseUnrestorable(old: Settings, given: Settings): void {
  const fixed = (settings: Settings): Record<string, string | undefined> => ({
    ...clusterRanges(settings),
    dnsDomain: settings.dnsDomain ?? "cluster.local",
    kubernetesVersion: settings.kubernetesVersion?.replace(/^v|\.\d+$/g, ""),
  });
  for (const [key, value] of Object.entries(fixed(old)))
    if (fixed(given)[key] !== value)
      throw new Error(
        `cluster.${key} is ${fixed(given)[key]}, but the backup needs ${value}; correct it in a --settings file`,
      );
}

function endpointOf({ cluster, machines }: SavedSettings["config"]): string {
  if (cluster.loadBalancer?.nodeLocal) return cluster.kubeconfigEndpoint ?? machines.controlPlanes[0].address;
  const [{ address, privateAddress = address } = {} as Json] = machines.loadBalancers ?? [];
  return cluster.controlPlaneEndpoint ?? cluster.endpointName ?? cluster.loadBalancer?.virtualAddress ?? privateAddress;
}

/** Workloads may select their nodes by these labels. */
function withLabels(machines: Json[], old: Json[]): Json[] {
  return machines.map((machine) => {
    const { labels, zone, region } = old.find(({ name }) => name === machine.name) ?? {};
    return { ...machine, labels, zone, region };
  });
}

/** A worker returns to the pool that had its name. The others fill the remaining places, and then the first pool. */
export function inPools(workers: Json[], old: Json[]): Json[] {
  const places = old.flatMap((pool) => pool.machines.map(({ name }: Json) => ({ name, pool })));
  const vacant = places.filter(({ name }) => !workers.some((worker) => worker.name === name));
  const pools = old.length > 0 ? old : [{ name: "general", machines: [] }];
  const chosen = workers.map(
    ({ name }) => (places.find((place) => place.name === name) ?? vacant.shift())?.pool ?? pools[0],
  );
  return pools.map((pool) => ({
    ...pool,
    machines: withLabels(
      workers.filter((_, i) => chosen[i] === pool),
      pool.machines,
    ),
  }));
}

/** The certificate mode `kubeadm` keeps the CA keys out of the stack, so they go straight to the new machines. */
export async function placeKeys({ files }: OpenedBackup, { machines, options }: Target): Promise<void> {
  if (options.certificates?.mode !== CertificateMode.Kubeadm) return;
  const cas = ["ca", "front-proxy-ca", ...(machines.some(({ role }) => role === "etcd") ? [] : ["etcd/ca"])];
  const names = ["sa.key", "sa.pub", ...cas.flatMap((ca) => [`${ca}.crt`, `${ca}.key`])];
  const input = pkiFiles(Object.fromEntries(names.map((name) => [name, requireKeyFile(files, name)])));
  const nodes = machines.filter(({ role }) => role === "control-plane");
  await runOrThrow(nodes, { kind: "placeKeys", input: () => input, deadline: 120 });
  say("Copied the CA keys to the control-plane nodes, because certificates.mode is kubeadm.");
}
