// The phases that prepare the cluster for a recovery without the Pulumi state.

import * as pulumi from "@pulumi/pulumi";
import { encryptionConfiguration } from "../../kubeadm/security";
import { fingerprintLines } from "../../pki/encryption-history";
import { Recovery } from "../../recovery/recovery";
import type { Files } from "../../remote/step-kinds";
import { proxyFiles } from "../../util/proxy";
import { prefixPaths } from "../../util/shell-words";
import { savedSettings } from "../saved-settings";
import type { Cluster } from "./check";
import { type Earlier, listSteps, type Results } from "./results";

/** Gives the machines of an external etcd the keys that their backups must contain. */
export function storeBackupKeys(
  cluster: Cluster,
  earlier: Earlier<"pki" | "etcd" | "controlPlane">,
): Results["recovery"] {
  const { name, controlPlanes, etcdMachines, install, generation, opts } = cluster;
  const sealing = pulumi.output(earlier.controlPlane.args.backup).apply(
    (files = {}): Files<"recipients" | "way"> => ({
      ...proxyFiles(install.proxy),
      recipients: files["snapshots/recipients"] ?? "",
      way: files["snapshots/way"] ?? "",
    }),
  );
  const recovery = new Recovery(`${name}-recovery`, { controlPlanes, etcdMachines, generation, sealing }, opts);
  return { component: recovery, keySteps: storeKeys(recovery, cluster, earlier) };
}

/** Stores a copy of the cluster's settings on the machines. */
export function storeSettings(
  { options, stack }: Cluster,
  { recovery, changes }: Earlier<"recovery" | "changes">,
): void {
  recovery.component.storeSettings(savedSettings(options, stack?.isSecret, stack?.aws), listSteps(changes));
}

/** With stacked etcd, a backup reads the keys from its own node instead. */
function storeKeys(
  recovery: Recovery,
  { options: { backup, importedKeys }, encryptionKeys: names, etcdKeyIsLost }: Cluster,
  { pki, etcd, controlPlane: { args, init } }: Earlier<"pki" | "etcd" | "controlPlane">,
): pulumi.Resource[] {
  const { recipients = [] } = backup ?? {};
  if (etcd === undefined) return [];
  // Unencrypted backups contain only the fingerprints of the encryption keys.
  if (Array.isArray(recipients) && recipients.length === 0) {
    const files = pulumi.output(args.encryptionKeys).apply(
      (secrets): Record<"plain" | "secret", Files> => ({
        plain: { fingerprints: fingerprintLines(secrets) },
        secret: {},
      }),
    );
    return [recovery.storeKeys(files, [init, etcd.cluster])];
  }
  const { certPem, privateKeyPem } = etcd.certificates.authority;
  const nodeKeys = pki.signer ? undefined : recovery.nodeKeys(pki.caCertificate, init);
  const files = pulumi.all([pki.files, certPem, privateKeyPem, args.encryptionKeys, nodeKeys]).apply(
    ([shared, certificate, key, secrets, sealed]): Record<"plain" | "secret", Files> => ({
      plain: {
        names: names.join("\n"),
        fingerprints: fingerprintLines(secrets),
        "ca.crt": shared["ca.crt"],
        ...(sealed !== undefined && { "nodes.age": sealed }),
        ...(etcdKeyIsLost && { "etcd-key-lost": "" }),
      },
      secret: {
        ...prefixPaths("pki", { ...shared, "etcd/ca.crt": certificate, ...(key && { "etcd/ca.key": key }) }),
        "encryption.yaml": encryptionConfiguration(names, secrets, importedKeys?.encryption),
      },
    }),
  );
  return [recovery.storeKeys(files, [init, etcd.cluster])];
}
