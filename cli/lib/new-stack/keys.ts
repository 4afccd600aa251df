// Converts the key files of a cluster into `authorities` and `importedKeys`.

import { CertificateMode } from "../../../components/kubeadm/certificate-options";
import { identityFile } from "../../../components/kubeadm/key-sets";
import type { SavedSettings } from "../../../components/recovery/format";
import { certificatesIn, chainFile, readCertificates } from "../../../components/util/certificates";
import type { Texts } from "../backups/archive";
import { withoutEmpty } from "../json";
import type { StackConfig } from "./config";
import { ownEncryption } from "./encryption";

/**
 * The signing key set becomes `initial`. Without the CA key of an external etcd, the result has the API servers' etcd
 * credentials if `files` has them.
 */
export function withKeys({ machines, cluster, authorities }: SavedSettings["config"], files: Texts): StackConfig {
  const file = (name: string): string => requireKeyFile(files, name);
  const authority = (key: string, name: string): object => ({
    certificate: buildChain(file(`${name}.crt`), `${authorities?.[key]?.certificate}${files[`pki/${chainFile}`]}`),
    privateKey: file(`${name}.key`),
  });
  const inState = cluster.certificates?.mode !== CertificateMode.Kubeadm;
  const external = machines.etcd?.length > 0 || (inState && cluster.etcdEndpoints !== undefined);
  const hasEtcdKey = files["pki/etcd/ca.key"] !== undefined;
  const client = "apiserver-etcd-client";
  const { keySets, ...certificates } = cluster.certificates ?? {};
  const { names, keys } = ownEncryption(files["encryption.yaml"]);
  return withoutEmpty({
    machines,
    cluster: {
      ...cluster,
      ...(keySets && { certificates }),
      security: { ...cluster.security, encryption: { keys: names } },
    },
    authorities: {
      ...(inState && { cluster: authority("cluster", "ca"), frontProxy: authority("frontProxy", "front-proxy-ca") }),
      ...((external ? hasEtcdKey : inState) && { etcd: authority("etcd", "etcd/ca") }),
    },
    importedKeys: withoutEmpty({
      serviceAccount: inState ? file("sa.key") : undefined,
      encryption: keys,
      identity: files[`pki/${identityFile}`],
      etcdClient:
        external && !hasEtcdKey && files[`pki/${client}.key`]
          ? {
              caCertificate: file("etcd/ca.crt"),
              certificate: file(`${client}.crt`),
              privateKey: file(`${client}.key`),
            }
          : undefined,
    }),
  });
}

export function requireKeyFile(files: Texts, name: string): string {
  const text = files[`pki/${name}`];
  if (!text) throw new Error(`the recovery needs pki/${name}, which was not found; nothing was changed`);
  return text;
}

export function isSameCertificate(a = "", b = ""): boolean {
  return certificatesIn(a).length > 0 && certificatesIn(a)[0] === certificatesIn(b)[0];
}

/** A node's CA file lacks the issuers of an intermediate CA. Appends those that `candidates` has. */
function buildChain(own: string, candidates: string): string {
  const chain = readCertificates(own)?.slice(0, 1) ?? [];
  for (const next of readCertificates(candidates) ?? [])
    if (chain.at(-1)?.verify(next.publicKey) && !chain.some(({ raw }) => raw.equals(next.raw))) chain.push(next);
  return [certificatesIn(own)[0], ...chain.slice(1)].join("");
}
