import { isIP } from "node:net";
import { basename } from "node:path";
import * as pulumi from "@pulumi/pulumi";
import * as tls from "@pulumi/tls";
import type { SigningOptions } from "../kubeadm/certificate-options";
import type { ImportedEtcdClient } from "../kubeadm/imported-keys";
import { identityFile } from "../kubeadm/key-sets";
import { leafHours } from "../kubeadm/validity";
import { clusterAddress, type MachineArgs } from "../machine-spec/machine";
import { withOldType } from "../util/aliases";
import { type Authority, type CaOptions, keylessCa, type LeafKeyOptions, newAuthority, newLeafKey } from "./authority";

export interface EtcdCertificatesArgs extends Pick<CaOptions, "elsewhere">, Pick<LeafKeyOptions, "signerChanges"> {
  /** The shared files of the Kubernetes cluster, if they determine which CAs etcd trusts. */
  pki?: pulumi.Output<Record<string, string>>;
  /** The etcd CA. If unset, a new CA is generated. */
  authority?: Authority;
  /** Set if the CA key is lost. Nothing is signed, and the members keep their certificates. */
  imported?: ImportedEtcdClient;
  certificates?: SigningOptions;
  /** Protects a generated CA from deletion and replacement. Defaults to true. */
  protect?: boolean;
  machines: MachineArgs[];
}

interface Leaf {
  commonName: string;
  uses: string[];
  dnsNames?: pulumi.Input<string[]>;
  ipAddresses?: pulumi.Input<string[]>;
}

/**
 * The leaf certificates of an external etcd. Pulumi signs them, because etcd machines have neither kubeadm nor the CA
 * key. Their names and key usages follow kubeadm: https://kubernetes.io/docs/setup/best-practices/certificates/
 *
 * Any `pulumi up` in the last quarter of their validity period renews them with the same keys. No restart is needed,
 * because etcd and the API servers read the files on each TLS handshake.
 */
export class EtcdCertificates extends pulumi.ComponentResource {
  /**
   * The files for `/etc/kubernetes/pki/etcd`, keyed by file name, for each machine in the order of `machines`. The
   * values are secrets.
   */
  readonly members: pulumi.Output<Record<string, string>>[];
  /**
   * The CA certificate, client certificate and client key for the API servers, keyed by path relative to
   * `/etc/kubernetes/pki`. This value is a secret.
   */
  readonly client: pulumi.Output<Record<string, string>>;
  /** The CA that signs these certificates. */
  readonly authority: Authority;

  constructor(name: string, args: EtcdCertificatesArgs, opts?: pulumi.ComponentResourceOptions) {
    super(
      "kubeadm-ha:index:EtcdCertificates",
      name,
      { machines: args.machines.map((machine) => machine.name) },
      withOldType(opts, "kubeadm-ha:pki:EtcdCertificates"),
    );
    const { certificates: options = {}, imported } = args;
    if (imported) {
      this.authority = keylessCa(imported);
      const trust = trustFiles(this.authority, args.pki);
      const client = {
        "etcd/ca.crt": trust["ca.crt"],
        "apiserver-etcd-client.crt": imported.certificate,
        "apiserver-etcd-client.key": imported.privateKey,
      };
      this.client = pulumi.secret(pulumi.all<string>(client));
      this.members = args.machines.map(() => trust);
      this.registerOutputs();
      return;
    }
    const authority =
      args.authority ??
      newAuthority(`${name}-ca`, "etcd-ca", { ...options, protect: args.protect, elsewhere: args.elsewhere }, this);
    this.authority = authority;
    const trust = trustFiles(authority, args.pki);
    const pair = (suffix: string, file: string, leaf: Leaf) =>
      this.pair(`${name}-${suffix}`, file, leaf, authority, { ...options, signerChanges: args.signerChanges });
    const healthcheck = pair("healthcheck-client", "healthcheck-client", {
      commonName: "kube-etcd-healthcheck-client",
      uses: ["client_auth"],
    });
    const client = pair("apiserver-client", "apiserver-etcd-client", {
      commonName: "kube-apiserver-etcd-client",
      uses: ["client_auth"],
    });
    this.client = pulumi
      .all([trust["ca.crt"], client])
      .apply(([ca, files]): Record<string, string> => ({ "etcd/ca.crt": ca, ...files }));
    this.members = args.machines.map((machine) => {
      const address = pulumi.output(clusterAddress(machine));
      const leaf = {
        commonName: machine.name,
        uses: ["server_auth", "client_auth"],
        dnsNames: address.apply((host) => [machine.name, "localhost", ...(isIP(host) > 0 ? [] : [host])]),
        ipAddresses: address.apply((host) => ["127.0.0.1", "::1", ...(isIP(host) > 0 ? [host] : [])]),
      };
      const own = ["server", "peer"].map((file) => pair(`${machine.name}-${file}`, file, leaf));
      return pulumi.secret(
        pulumi
          .all([trust, pulumi.all([healthcheck, ...own])])
          .apply(([ca, files]): Record<string, string> => Object.assign({}, ca, ...files)),
      );
    });
    this.registerOutputs();
  }

  /** Creates a certificate and its key, and returns them as the files `<file>.crt` and `<file>.key`. */
  private pair(
    name: string,
    file: string,
    leaf: Leaf,
    authority: Authority,
    options: SigningOptions & LeafKeyOptions,
  ): pulumi.Output<Record<string, string>> {
    const parent = { parent: this };
    const privateKeyPem = newLeafKey(name, options, this);
    const { commonName, uses, dnsNames, ipAddresses } = leaf;
    const request = new tls.CertRequest(
      name,
      { privateKeyPem, subject: { commonName }, dnsNames, ipAddresses },
      parent,
    );
    const { certPem } = new tls.LocallySignedCert(
      name,
      {
        certRequestPem: request.certRequestPem,
        caCertPem: authority.certPem,
        caPrivateKeyPem: authority.privateKeyPem,
        allowedUses: ["digital_signature", "key_encipherment", ...uses],
        validityPeriodHours: leafHours(options),
        earlyRenewalHours: leafHours(options) / 4,
      },
      parent,
    );
    return pulumi.secret(pulumi.all({ [`${file}.crt`]: certPem, [`${file}.key`]: privateKeyPem }));
  }
}

/** The files that all members share. */
function trustFiles({ certPem }: Authority, pki?: EtcdCertificatesArgs["pki"]): pulumi.Output<Record<string, string>> {
  return pulumi.all([certPem, pki]).apply(
    ([own, files = {}]): Record<string, string> => ({
      "ca.crt": files["etcd/ca.crt"] ?? own,
      ...(identityFile in files && { [basename(identityFile)]: files[identityFile] }),
    }),
  );
}
