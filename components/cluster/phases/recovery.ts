import * as pulumi from "@pulumi/pulumi";
import { encryptionConfiguration } from "../../kubeadm/security";
import { fingerprintLines } from "../../pki/encryption-history";
import { Recovery } from "../../recovery/recovery";
import type { Files } from "../../remote/step-kinds";
import { proxyFiles } from "../../util/proxy";
import { prefixPaths } from "../../util/shell-words";
import { savedSettings } from "../saved-settings";
import type { Created } from "./create";
import type { Cluster } from "./prepare";

export interface StartedRecovery {
  /** The rollout waits for these steps, so that backups have a new encryption key before any Secret uses it. */
  keys: pulumi.Resource[];
  /** Stores the settings on the machines, after the given steps have applied them. */
  finish(after: Promise<pulumi.Resource[]>): void;
}

/** Prepares the cluster for a recovery without the Pulumi state. */
export function startRecovery(
  cluster: Cluster,
  created: Pick<Created, "pki" | "etcd" | "controlPlane">,
): StartedRecovery {
  const { name, options, controlPlanes, etcdMachines, install, generation, opts } = cluster;
  const sealing = pulumi.output(created.controlPlane.args.backup).apply(
    (files = {}): Files<"recipients" | "way"> => ({
      ...proxyFiles(install.proxy),
      recipients: files["snapshots/recipients"] ?? "",
      way: files["snapshots/way"] ?? "",
    }),
  );
  const recovery = new Recovery(`${name}-recovery`, { controlPlanes, etcdMachines, generation, sealing }, opts);
  return {
    keys: storeKeys(recovery, cluster, created),
    finish: (after) => recovery.storeSettings(savedSettings(options), after),
  };
}

/** With stacked etcd, a backup reads the keys from its own node instead. */
function storeKeys(
  recovery: Recovery,
  { options: { backup, importedKeys }, encryptionKeys: names, etcdKeyIsLost }: Cluster,
  { pki, etcd, controlPlane: { args, init } }: Pick<Created, "pki" | "etcd" | "controlPlane">,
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
