import * as pulumi from "@pulumi/pulumi";
import type { CustomCas } from "../kubeadm/certificate-options";
import type { ImportedKeys } from "../kubeadm/imported-keys";
import { initialKeySet, signerFile } from "../kubeadm/key-sets";
import { chainFile } from "../util/certificates";
import { type Authority, type CaOptions, customCa, existingKey, keylessCa, newAuthority, newKey } from "./authority";

/** The CAs and the service account key that a rotation replaces together. */
export interface KeySet extends Record<keyof CustomCas, Authority> {
  name: string;
  serviceAccount: ReturnType<typeof existingKey>;
}

export interface KeySetArgs extends CaOptions {
  authorities?: CustomCas;
  importedKeys?: ImportedKeys;
  /** Whether the user manages etcd. All key sets then share its CA. */
  existingEtcd?: boolean;
}

/** The resources of each CA are named `<component name>-<suffix>`. */
export const caSuffixes = { cluster: "ca", frontProxy: "front-proxy-ca", etcd: "etcd-ca" };

/** `args.elsewhere` applies to the etcd CA of the initial set. */
export function newKeySet(component: string, name: string, args: KeySetArgs, parent: pulumi.Resource): KeySet {
  const { elsewhere, importedKeys: { etcdClient, serviceAccount, keySets } = {}, ...options } = args;
  const isInitial = name === initialKeySet;
  // No component name has an underscore in this place, so the names of two clusters cannot collide.
  const prefix = isInitial ? component : `${component}-set_${name}`;
  const own = isInitial ? args.authorities : keySets?.find((each) => each.name === name);
  const authority = (which: keyof CustomCas, subject: string): Authority => {
    if (own?.[which]) return customCa(own[which]);
    const caOptions = isInitial && which === "etcd" ? { ...options, elsewhere } : options;
    // Some TLS clients look up an issuer only by its name.
    return newAuthority(
      `${prefix}-${caSuffixes[which]}`,
      isInitial ? subject : `${subject}-${name}`,
      caOptions,
      parent,
    );
  };
  return {
    name,
    cluster: authority("cluster", "kubernetes"),
    frontProxy: authority("frontProxy", "front-proxy-ca"),
    etcd: etcdClient && (isInitial || args.existingEtcd) ? keylessCa(etcdClient) : authority("etcd", "etcd-ca"),
    serviceAccount:
      isInitial && serviceAccount
        ? existingKey(serviceAccount)
        : newKey(`${prefix}-service-account`, args.keyAlgorithm, { parent, protect: args.protect }),
  };
}

/** Joins one PEM text of each set. kubeadm signs with the first certificate of a file. */
export function joinKeySets(sets: KeySet[], part: (set: KeySet) => pulumi.Output<string>): pulumi.Output<string> {
  return pulumi.all(sets.map(part)).apply((texts) => [...new Set(texts)].join(""));
}

/** The files below `/etc/kubernetes/pki`. They trust all sets, and have the private keys of only the first set. */
export function sharedFiles(sets: KeySet[], externalEtcd = false): pulumi.Output<Record<string, string>> {
  const [signer] = sets;
  const files = pulumi.all<string>({
    "ca.crt": joinKeySets(sets, ({ cluster }) => cluster.certPem),
    "ca.key": signer.cluster.privateKeyPem,
    [chainFile]: joinKeySets(sets, ({ cluster }) => cluster.chainPem),
    "front-proxy-ca.crt": joinKeySets(sets, ({ frontProxy }) => frontProxy.certPem),
    "front-proxy-ca.key": signer.frontProxy.privateKeyPem,
    "etcd/ca.crt": joinKeySets(sets, ({ etcd }) => etcd.certPem),
    ...(!externalEtcd && { "etcd/ca.key": signer.etcd.privateKeyPem }),
    "sa.key": signer.serviceAccount.privateKeyPem,
    "sa.pub": joinKeySets(sets, ({ serviceAccount }) => serviceAccount.publicKeyPem),
    ...(sets.length > 1 && { [signerFile]: signer.cluster.certPem }),
  });
  // Only an intermediate CA needs the chain file.
  return pulumi.secret(
    files.apply(({ [chainFile]: chain, ...rest }) =>
      chain === rest["ca.crt"] ? rest : { ...rest, [chainFile]: chain },
    ),
  );
}
