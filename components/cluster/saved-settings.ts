// Converts a cluster's arguments into the stack configuration that a recovery starts from.

import * as pulumi from "@pulumi/pulumi";
import { hasSecretObject } from "../addons/manifest";
import type { CustomCa } from "../kubeadm/certificate-options";
import { keySetNames } from "../kubeadm/key-sets";
import type { MachineArgs } from "../machine-spec/machine";
import { isDeferred } from "../machine-spec/plain-values";
import { isManifest, type SavedSettings } from "../recovery/format";
import { copyTree, hideConfigSecrets } from "../remote/secrets";
import { requireText } from "../util/files";
import { secretKeys } from "../util/problems";
import { unixLines } from "../util/text";
import { type Keys, leavesOf, replaceAt } from "../util/tree";
import type { KubeadmClusterArgs } from "./args";

/** `isSecretText` recognizes the secrets that are plain strings, as they are in a stack configuration. */
export function savedSettings(
  args: KubeadmClusterArgs,
  isSecretText?: (text: string) => boolean,
  aws?: object,
): pulumi.Output<SavedSettings> {
  const given = { ...toStackConfig(args), ...(aws && { aws: copyTree(aws) }) };
  const deferred = leavesOf(given).filter(({ value }) => isDeferred(value));
  const outputs = deferred.map(({ value }) => pulumi.output(value));
  // `pulumi.output(given)` would be slow for hundreds of machines, and would not show which values are secret.
  return pulumi
    .all([pulumi.all(outputs), Promise.all(outputs.map(pulumi.isSecret))])
    .apply(([values, areSecret]): SavedSettings => {
      for (const [i, { keys }] of deferred.entries()) replaceAt(given, keys, values[i]);
      const secretOutputs = deferred.flatMap(({ keys }, i) => (areSecret[i] ? leavesOf(values[i], keys) : []));
      const known = new Set(
        [...secretOutputs.map(({ keys }) => keys), ...secretKeys(given).filter((keys) => !isManifest(keys))].map(
          String,
        ),
      );
      const isSecret = (keys: Keys, text: string): boolean =>
        known.has(`${keys}`) || isSecretText?.(text) || (isManifest(keys) && hasSecretObject(text));
      const secrets = leavesOf(given)
        .filter(({ keys, value }) => typeof value === "string" && !isName(keys) && isSecret(keys, value))
        .map(({ keys }) => keys);
      // Convert only now, because secrets are recognized by their original text.
      convertLineEndings(given);
      return { format: 1, config: given, secrets };
    });
}

/** The fields that contain a PEM or YAML file. Machines get these files with LF line endings. */
const fileFields: Keys = ["ca", "caCertificate", "certificate", "manifest", "patch", "policy"];

/** Keeps a checkout with CRLF line endings from showing a change in the preview. */
function convertLineEndings(config: SavedSettings["config"]): void {
  for (const { keys, value } of leavesOf(config))
    if (typeof value === "string" && fileFields.includes(keys[keys.length - 1]))
      replaceAt(config, keys, unixLines(value));
}

/** Names are part of URNs, so a stack configuration cannot have them as secrets. */
function isName(keys: Keys): boolean {
  return keys.at(-1) === "name" || keys[2] === "encryption" || keys[2] === "keySets";
}

/** Returns a copy that shares no object with `args`. */
function toStackConfig(args: KubeadmClusterArgs): SavedSettings["config"] {
  const { controlPlanes, loadBalancers, etcdMachines, workerPools, authorities, importedKeys, giveUp, ...options } =
    args;
  const addons = options.addons?.map(({ file, ...addon }) =>
    file === undefined ? addon : { ...addon, manifest: requireText(`add-on ${addon.name}:`, file) },
  );
  // A recovery imports the signing key set as `initial`.
  const [signer] = keySetNames(options.certificates);
  const { name, ...imported } = importedKeys?.keySets?.find((each) => each.name === signer) ?? {};
  const chains = Object.entries<CustomCa | undefined>({ ...authorities, ...imported }).map(([name, ca]) => [
    name,
    { certificate: ca?.certificate },
  ]);
  return copyTree({
    machines: {
      controlPlanes: controlPlanes.map(staticMachine),
      loadBalancers: loadBalancers?.map(staticMachine),
      etcd: etcdMachines?.map(staticMachine),
      workerPools: workerPools?.map((pool) => ({ ...pool, machines: pool.machines.map(staticMachine) })),
    },
    cluster: hideConfigSecrets({ ...options, addons }),
    authorities: Object.fromEntries(chains),
  });
}

function staticMachine({ instanceId, incarnation, disposable, aws, ssh, ...machine }: MachineArgs): object {
  return { ...machine, user: ssh.user, port: ssh.port, hostKey: ssh.hostKey };
}
