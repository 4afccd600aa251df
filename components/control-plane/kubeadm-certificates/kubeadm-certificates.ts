import * as pulumi from "@pulumi/pulumi";
import * as tls from "@pulumi/tls";
import { downloadConfiguration, initConfiguration } from "../../kubeadm/configuration";
import { deriveCredentials, identifyBatch, type JoinCredentials } from "../../kubeadm/join-credentials";
import { kubeconfig } from "../../kubeadm/kubeconfig";
import { leafHours } from "../../kubeadm/validity";
import { instanceOf } from "../../machine-spec/machine";
import { nodeOf } from "../../machine-spec/node";
import { childOptions, printed, runOn } from "../../remote/run-on";
import { runOnAny } from "../../remote/run-on-any";
import type { ManagedMachine } from "../../remote/takeovers";
import { withOldType } from "../../util/aliases";
import { resolvedOptions } from "../resolve-options";
import { type ClusterCaArgs, configuration } from "./cluster-ca";
import { declareRecords, KubeconfigRenewal, UploadAttempt } from "./reruns";

const componentType = "kubeadm-ha:index:KubeadmCertificates";

export interface KubeadmCertificatesArgs extends ClusterCaArgs {
  /** The resource that prepares each control-plane machine, in the order of `machines`. */
  hosts: pulumi.Resource[];
  /** Workers join with the same bootstrap token as the control-plane nodes. */
  workers: ManagedMachine[];
  /** The cluster CA's certificate in PEM. */
  caCertificate: pulumi.Input<string>;
  /** The cluster's name in a kubeconfig. */
  clusterName: string;
  /** The client URLs of an external etcd. Absent with stacked etcd, in which case kubeadm also shares the etcd CA. */
  etcdEndpoints?: pulumi.Input<string[]>;
  protect?: boolean;
}

/**
 * Distributes the CAs with kubeadm. One control-plane node uploads them, encrypted with a certificate key, and the
 * other nodes download them with a bootstrap token. The CA keys exist only on control-plane nodes.
 */
export class KubeadmCertificates extends pulumi.ComponentResource {
  /** A kubeconfig for a user of the group `kubeadm:cluster-admins`. A secret. */
  readonly kubeconfig: pulumi.Output<string>;
  /** The resource that creates the bootstrap token. Worker joins depend on it. */
  readonly uploaded: pulumi.Resource;
  /** One resource per control-plane node, in the order of `machines`. It downloads the CAs before the node joins. */
  readonly downloads: pulumi.Resource[];
  /** The bootstrap token and the certificate key for the current set of machines. A secret. */
  readonly credentials: pulumi.Output<JoinCredentials>;
  /** Decides when the join credentials are created again. */
  readonly attempt: UploadAttempt;
  /** The cluster CA's certificate in PEM. */
  readonly caCertificate: pulumi.Output<string>;

  constructor(name: string, args: KubeadmCertificatesArgs, opts: pulumi.ComponentResourceOptions) {
    const { machines, workers, hosts, generation, caCertificate, endpoint, options } = args;
    super(componentType, name, { generation }, withOldType(opts, "kubeadm-ha:control-plane:Sharing"));
    this.caCertificate = pulumi.output(caCertificate);
    const ids = [...machines, ...workers].map(instanceOf);
    const batch = pulumi.all(ids).apply(identifyBatch);
    this.attempt = new UploadAttempt(name, batch, this, args.protect);
    const seed = new tls.PrivateKey(`${name}-seed`, { algorithm: "ED25519" }, { parent: this }).privateKeyPem;
    this.credentials = pulumi.secret(
      pulumi.all([seed, batch]).apply(([seed, batch]) => deriveCredentials(seed, batch)),
    );
    const [first] = machines;
    this.uploaded = runOnAny(
      "uploadCertificates",
      name,
      {
        machines,
        args: [],
        input: {
          // upload.yaml is rendered for the first node, but works on any node: kubeadm ignores node-specific settings
          // when it creates the token and uploads the certificates.
          "upload.yaml": pulumi
            .all([nodeOf(first), endpoint, resolvedOptions(options), args.etcdEndpoints, this.credentials])
            .apply(([node, at, resolved, etcd, credentials]) =>
              initConfiguration(node, at, { ...options, ...resolved }, { etcd, credentials }),
            ),
          "pki/ca.crt": caCertificate,
        },
        deadline: 400,
        replaceOn: [this.attempt.trigger],
      },
      childOptions(this, opts),
    );
    this.downloads = machines.map((machine, i) =>
      runOn(
        "downloadCertificates",
        name,
        {
          machine,
          args: [machine.name],
          input: pulumi
            .all([nodeOf(machine), this.credentials, discoveryFor(machine.name, args, this.credentials), caCertificate])
            .apply(([node, { certificateKey }, discovery, ca]) => ({
              "download.yaml": downloadConfiguration(node, certificateKey, options),
              "discovery.conf": discovery,
              "pki/ca.crt": ca,
            })),
          deadline: 600,
          replaceOn: [instanceOf(machine)],
        },
        { parent: this, dependsOn: [this.uploaded, hosts[i]] },
      ),
    );
    const renewal = new KubeconfigRenewal(name, this, args.protect);
    const administrator = runOnAny(
      "signAdministrator",
      name,
      {
        machines,
        args: [`${leafHours(options.certificates)}h`],
        input: { "kubeadm.yaml": configuration(first, args), "pki/ca.crt": caCertificate },
        deadline: 120,
        reads: true,
        replaceOn: [renewal.trigger(generation)],
      },
      childOptions(this, opts),
    );
    this.kubeconfig = pulumi.secret(printed(administrator, "apiVersion:"));
    renewal.store(this.kubeconfig);
    this.registerOutputs();
  }
}

/**
 * Declares only the records of a KubeadmCertificates, for a cluster that has moved to the mode `pulumi`. Otherwise the
 * move would fail, because Pulumi cannot delete a protected resource.
 */
export function keepKubeadmRecords(name: string, protect: boolean, opts: pulumi.ComponentResourceOptions): void {
  declareRecords(name, new pulumi.ComponentResource(componentType, name, {}, opts), protect);
}

/** A kubeconfig with the bootstrap token, which a kubelet uses to request its certificate. A secret. */
export function discoveryFor(
  machine: string,
  { clusterName, endpoint, caCertificate }: KubeadmCertificatesArgs,
  credentials: pulumi.Output<JoinCredentials>,
): pulumi.Output<string> {
  return pulumi.secret(
    pulumi
      .all([endpoint, caCertificate, credentials])
      .apply(([endpoint, caCertificate, { token }]) =>
        kubeconfig({ clusterName, endpoint, caCertificate, user: `system:bootstrap:${machine}`, token }),
      ),
  );
}

export interface RevokeCredentialsArgs {
  /** The control-plane nodes. Any available node can revoke the credentials. */
  machines: ManagedMachine[];
  shared: KubeadmCertificates;
}

/** Deletes the bootstrap token and the uploaded certificates after all nodes have joined. */
export class RevokeCredentials extends pulumi.ComponentResource {
  constructor(name: string, { machines, shared }: RevokeCredentialsArgs, opts: pulumi.ComponentResourceOptions) {
    super("kubeadm-ha:index:RevokeCredentials", name, {}, opts);
    const revoked = runOnAny(
      "revokeCredentials",
      name,
      {
        machines,
        args: [],
        input: {
          token: shared.credentials.apply(({ token }) => token.split(".")[0]),
          "pki/ca.crt": shared.caCertificate,
        },
        deadline: 200,
        replaceOn: [shared.attempt.trigger],
      },
      childOptions(this, opts),
    );
    shared.attempt.finish(revoked);
    this.registerOutputs();
  }
}
