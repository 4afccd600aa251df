// Creates the certificate authorities and an admin kubeconfig for a cluster that you create with other tools. Copy the
// exported files to /etc/kubernetes/pki on each control-plane node before you run kubeadm, which then uses them.
import * as pulumi from "@pulumi/pulumi";
import { KeyAlgorithm, Pki } from "kubeadm-ha";

const config = new pulumi.Config();

const pki = new Pki("cluster", {
  endpoint: config.require("endpoint"),
  keyAlgorithm: KeyAlgorithm.EcdsaP256,
  validityDays: config.getNumber("validityDays"),
});

export const caCertificate = pki.caCertificate;
export const files = pki.files; // contents by path; read them with: pulumi stack output files --show-secrets
export const kubeconfig = pki.kubeconfig; // a secret
