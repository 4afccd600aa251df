import * as pulumi from "@pulumi/pulumi";
import { kubeconfig } from "../kubeadm/kubeconfig";
import { certificatesIn } from "../util/certificates";
import type { Keys } from "./keys";
import { signClient } from "./sign";

/**
 * Returns a function that creates the bootstrap kubeconfig of a machine. The kubelet uses that kubeconfig to request
 * its own certificate: https://kubernetes.io/docs/reference/access-authn-authz/kubelet-tls-bootstrapping/
 *
 * The kubeconfig is a secret and is different in every Pulumi run. Its client certificate is valid for four hours and
 * has the same group as kubeadm's bootstrap tokens. All machines share one `authority` object, because `signClient`
 * caches the parsed CA for each object.
 */
export function discovery(
  pki: Pick<Keys, "caCertificate" | "caKey">,
  { clusterName, endpoint }: { clusterName: string; endpoint: pulumi.Input<string> },
): (machine: string) => pulumi.Output<string> {
  const joining = pulumi
    .all([endpoint, pki.caCertificate, pulumi.secret(pki.caKey)])
    .apply(([endpoint, certificate, privateKey]) => ({
      endpoint,
      caCertificate: certificate,
      authority: { certificate: certificatesIn(certificate)[0], privateKey },
    }));
  return (machine) =>
    joining.apply(async ({ endpoint, caCertificate, authority }) => {
      const user = `system:bootstrap:${machine}`;
      const group = "system:bootstrappers:kubeadm:default-node-token";
      const identity = await signClient(authority, { name: user, group }, 4 * 3600);
      return kubeconfig({ clusterName, endpoint, caCertificate, user, ...identity });
    });
}
