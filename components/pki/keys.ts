import * as pulumi from "@pulumi/pulumi";
import * as tls from "@pulumi/tls";
import { keySetNames } from "../kubeadm/key-sets";
import { kubeconfig } from "../kubeadm/kubeconfig";
import { leafHours } from "../kubeadm/validity";
import { normalizeEndpoint } from "../util/addresses";
import { type Authority, type LeafKeyOptions, newLeafKey } from "./authority";
import { joinKeySets, type KeySet, type KeySetArgs, newKeySet, sharedFiles } from "./key-set";

export interface KeysArgs extends KeySetArgs, LeafKeyOptions {
  endpoint: pulumi.Input<string>;
  clusterName?: string;
  externalEtcd?: boolean;
  protect: boolean;
  /** The names of the key sets. The first set signs. */
  keySets?: string[];
}

/** The key sets of a PKI, and the values that are derived from them. The outputs of `Pki` describe these values. */
export interface Keys {
  sets: KeySet[];
  caCertificate: pulumi.Output<string>;
  trusted: pulumi.Output<string>;
  caKey: pulumi.Output<string>;
  files: pulumi.Output<Record<string, string>>;
  etcd: Authority;
  kubeconfig: pulumi.Output<string>;
}

/** Creates the child resources of a PKI: its key sets and the administrator's certificate. */
export function createKeys(name: string, args: KeysArgs, parent: pulumi.Resource): Keys {
  // A set that does not sign is unprotected, so that the next update can retire it.
  const sets = keySetNames(args).map((set, i) =>
    newKeySet(name, set, { ...args, protect: args.protect && i === 0 }, parent),
  );
  const [{ cluster: ca, etcd }] = sets;
  const trusted = joinKeySets(sets, ({ cluster }) => cluster.chainPem);
  return {
    sets,
    caCertificate: joinKeySets(sets, ({ cluster }) => cluster.certPem),
    trusted,
    caKey: pulumi.secret(ca.privateKeyPem),
    etcd,
    files: sharedFiles(sets, args.externalEtcd),
    kubeconfig: createAdminKubeconfig(name, args, { ca, trusted }, parent),
  };
}

function createAdminKubeconfig(
  name: string,
  args: KeysArgs,
  { ca, trusted }: { ca: Authority; trusted: pulumi.Output<string> },
  parent: pulumi.Resource,
): pulumi.Output<string> {
  const { keyAlgorithm, signerChanges } = args;
  const adminKey = newLeafKey(`${name}-admin`, { keyAlgorithm, signerChanges }, parent);
  // `kubeadm init` binds the group `kubeadm:cluster-admins` to the role cluster-admin. That binding can be revoked.
  // The group `system:masters` is not used, because it bypasses authorization and cannot be revoked.
  const request = new tls.CertRequest(
    `${name}-admin`,
    {
      privateKeyPem: adminKey,
      subject: { commonName: "kubeadm-ha-admin", organization: "kubeadm:cluster-admins" },
    },
    { parent },
  );
  const admin = new tls.LocallySignedCert(
    `${name}-admin`,
    {
      certRequestPem: request.certRequestPem,
      caCertPem: ca.certPem,
      caPrivateKeyPem: ca.privateKeyPem,
      allowedUses: ["digital_signature", "key_encipherment", "client_auth"],
      validityPeriodHours: leafHours(args),
      earlyRenewalHours: leafHours(args) / 12,
    },
    { parent },
  );
  return pulumi.secret(
    pulumi
      .all([pulumi.output(args.endpoint).apply(normalizeEndpoint), trusted, admin.certPem, adminKey])
      .apply(([endpoint, caCertificate, certificate, privateKey]) =>
        kubeconfig({
          clusterName: args.clusterName ?? name,
          endpoint,
          caCertificate,
          user: "kubeadm-ha-admin",
          certificate,
          privateKey,
        }),
      ),
  );
}
