import { isIP } from "node:net";
import * as pulumi from "@pulumi/pulumi";
import * as tls from "@pulumi/tls";
import type { SigningOptions } from "../kubeadm/certificate-options";
import type { ImportedEtcdClient } from "../kubeadm/imported-keys";
import { leafHours } from "../kubeadm/validity";
import { clusterAddress, type MachineArgs } from "../machines/machine";
import { withOldType } from "../util/aliases";
import { type Authority, keylessCa, newAuthority, newKey } from "./authority";

export interface EtcdCertificatesArgs {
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
      const { certPem } = this.authority;
      const client = {
        "etcd/ca.crt": certPem,
        "apiserver-etcd-client.crt": imported.certificate,
        "apiserver-etcd-client.key": imported.privateKey,
      };
      this.client = pulumi.secret(pulumi.all<string>(client));
      this.members = args.machines.map(() => pulumi.all<string>({ "ca.crt": certPem }));
      this.registerOutputs();
      return;
    }
    const authority =
      args.authority ?? newAuthority(`${name}-ca`, "etcd-ca", { ...options, protect: args.protect }, this);
    this.authority = authority;
    const pair = (suffix: string, file: string, leaf: Leaf) =>
      this.pair(`${name}-${suffix}`, file, leaf, authority, options);
    const healthcheck = pair("healthcheck-client", "healthcheck-client", {
      commonName: "kube-etcd-healthcheck-client",
      uses: ["client_auth"],
    });
    const client = pair("apiserver-client", "apiserver-etcd-client", {
      commonName: "kube-apiserver-etcd-client",
      uses: ["client_auth"],
    });
    this.client = pulumi
      .all([authority.certPem, client])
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
          .all([authority.certPem, pulumi.all([healthcheck, ...own])])
          .apply(([ca, files]): Record<string, string> => Object.assign({ "ca.crt": ca }, ...files)),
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
    options: SigningOptions,
  ): pulumi.Output<Record<string, string>> {
    const parent = { parent: this };
    const { privateKeyPem } = newKey(name, options.keyAlgorithm, parent);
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
