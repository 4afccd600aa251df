import { X509Certificate } from "node:crypto";
import https from "node:https";
import type { DetailedPeerCertificate, TLSSocket } from "node:tls";
import { expect, test } from "vitest";
import { signClient } from "../../../components/pki/sign";
import { type Authority, newAuthority } from "../../support/authority";
import type { Lab } from "../../support/cluster/lab";

/** User-supplied CAs that share one root. */
export interface Brought {
  cluster: Authority;
  etcd: Authority;
  frontProxy: Authority;
}

/** Creates three intermediate CAs. Each certificate is followed by the root certificate. */
export async function intermediates(): Promise<Brought> {
  const issuer = await newAuthority({ name: "O=Example, CN=Root", days: 3650 });
  const intermediate = (name: string) =>
    newAuthority({ name: `O=Example, CN=${name}`, issuer, pathLength: 0, days: 3650 });
  return {
    cluster: await intermediate("Clusters"),
    etcd: await intermediate("etcd"),
    frontProxy: await intermediate("Front proxies"),
  };
}

/** Tests a cluster whose CAs are intermediates of one root, and whose certificates are valid for `days`. */
export function hasOwnAuthorities(lab: Lab, brought: () => Brought, days: number): void {
  const pki = "/etc/kubernetes/pki";
  const [node] = lab.controlPlanes;

  test("API servers serve a certificate from the supplied intermediate CA, with the configured lifetime", async () => {
    const { issuerCertificate, ...served } = await servedCertificate(lab);
    expect(issuerCertificate.fingerprint256).toBe(new X509Certificate(brought().cluster.certificate).fingerprint256);
    expect(daysOf(served.valid_from, served.valid_to)).toBe(days);
  });

  test("pods get the full CA chain, and API servers reject clients from other CAs of the same root", async () => {
    const { data } = await lab.get("configmap", "kube-root-ca.crt", "-n=default");
    expect(data["ca.crt"].trim()).toBe(brought().cluster.certificate.trim());
    const visitor = async (authority: Authority) => {
      const identity = await signClient(authority, { name: "visitor", group: "system:masters" }, 600);
      const { certificate, privateKey } = identity;
      // Send the full chain, so that a rejection cannot be caused by a missing intermediate certificate.
      return lab.request("/api/v1/nodes", 5_000, { cert: certificate + authority.certificate, key: privateKey });
    };
    expect(await visitor(brought().cluster)).toBe(200);
    expect(await visitor(brought().etcd)).toBe(401);
    expect(await visitor(brought().frontProxy)).toBe(401);
  });

  test("certificates on the machines are signed by the right CA and have the configured lifetime", async () => {
    const { cluster, etcd, frontProxy } = brought();
    const files: [string, string, Authority][] = [
      [node, `${pki}/front-proxy-client.crt`, frontProxy],
      [node, `${pki}/apiserver-etcd-client.crt`, etcd],
      [node, `${pki}/apiserver-kubelet-client.crt`, cluster],
      [node, "/var/lib/kubelet/pki/kubelet-client-current.pem", cluster],
      [node, "/var/lib/kubelet/pki/kubelet-server-current.pem", cluster],
      ...lab.etcdMachines.map((name): [string, string, Authority] => [name, `${pki}/etcd/server.crt`, etcd]),
    ];
    for (const [machine, file, authority] of files) {
      const certificate = new X509Certificate(await lab.on(machine, `openssl x509 -in ${file}`));
      expect(certificate.verify(new X509Certificate(authority.certificate).publicKey), file).toBe(true);
      expect(daysOf(certificate.validFrom, certificate.validTo), file).toBe(days);
    }
  });
}

function servedCertificate(lab: Lab) {
  return new Promise<DetailedPeerCertificate>((resolve, reject) => {
    const request = https.get({ ...lab.client, path: "/readyz" }, (response) => {
      resolve((response.socket as TLSSocket).getPeerCertificate(true));
      response.resume();
    });
    request.once("error", reject);
  });
}

/** Rounds to whole days, because certificates are backdated by a few minutes to allow for clock skew. */
function daysOf(from: string, to: string): number {
  return Math.round((Date.parse(to) - Date.parse(from)) / 86_400_000);
}
