import { expect, test } from "vitest";
import { formatCertificates, listCertificates } from "../../../../../cli/certs/list";
import { findProblems } from "../../../../../cli/lib/health/checks";
import type { Facts } from "../../../../../cli/lib/health/facts";
import { day, found, now } from "../../../../support/healthy-cluster";
import type { Any } from "../../../../support/model";

/** Returns the advice for a certificate on cp-1 that expires soon. `etcd` overrides the etcd topology. */
function renewal(file: string, etcd: Partial<Facts> = {}): string | undefined {
  const { facts } = found((cluster) => {
    cluster.machines["cp-1"].certificates.push({ file, begins: now - 360 * day, expires: now + 5 * day });
  });
  return findProblems({ ...facts, ...etcd }).find((finding) => finding.found.includes(file))?.fix;
}

test("the advice for renewing the etcd client certificate depends on who manages etcd", () => {
  const client = "/etc/kubernetes/pki/apiserver-etcd-client.crt";
  expect(renewal(client)).toContain("kubeadm-ha certs renew");
  const { listed } = found(() => {}).facts;
  expect(renewal(client, { listed: [...listed, { name: "etcd-1", role: "etcd", address: "10.0.0.21" }] })).toContain(
    "'pulumi up'",
  );
  expect(renewal(client, { etcdEndpoints: ["https://10.0.0.21:2379"] })).toContain("operator");
});

test.each([
  ["/var/lib/kubelet/pki/kubelet-client-current.pem", -1, "kubelet-certificate-expired", "kubeadm-ha certs renew"],
  ["/etc/kubernetes/pki/front-proxy-ca.crt", 364, "certificate-expiring", "docs/certificates.md"],
])("reports %s with %i days left", (file, days, kind, fix) => {
  const { facts } = found((cluster) => {
    cluster.machines["cp-1"].certificates.push({ file, begins: now - 365 * day, expires: now + days * day });
  });
  expect(findProblems(facts)).toMatchObject([{ kind, fix: expect.stringContaining(fix) }]);
});

test("status and certs name a certificate that is not yet valid", () => {
  const file = "/etc/kubernetes/pki/etcd/peer.crt";
  const { facts } = found((cluster) => {
    cluster.machines["cp-1"].certificates.push({ file, begins: now + 365 * day, expires: now + 730 * day });
  });
  expect(findProblems(facts)).toMatchObject([
    { kind: "certificate-not-yet-valid", found: expect.stringContaining(file), fix: expect.stringContaining("renew") },
  ]);
  const kubeconfig = "{clusters: [{name: '', cluster: {server: 'https://a'}}]}";
  const list = listCertificates({ machines: facts.listed, kubeconfig } as Any, facts.machines, now);
  expect(formatCertificates(list)).toMatch(/peer\.crt .* not yet valid/);
});
