import { expect, test } from "vitest";
import { parse } from "yaml";
import type { ResolvedSecurity } from "../../../../components/kubeadm/resolved-options";
import { apiServerFlags, apiServerVolumes, etcdFlags, securityFiles } from "../../../../components/kubeadm/security";
import { PodSecurityLevel, TlsVersion } from "../../../../components/kubeadm/security-options";
import { labConfig } from "../../../support/fixtures";
import { problems } from "../../../support/problems";
import { problem, report } from "../cluster/validation/expected";

const keys = { "key-1": "S0VZMQ==", "key-2": "S0VZMg==" };
const everything: ResolvedSecurity = {
  encryption: { keys: ["key-2", "key-1", "identity"] },
  audit: { policy: "apiVersion: audit.k8s.io/v1\nkind: Policy\nrules: [{ level: Request }]\n", maxAge: 7 },
  oidc: {
    issuerUrl: "https://login.example.com",
    clientId: "kubernetes",
    groupsClaim: "groups",
    requiredClaims: { hd: "example.com" },
  },
  podSecurity: { enforce: PodSecurityLevel.Restricted, exemptNamespaces: ["kube-flannel"] },
  anonymousPaths: ["/version"],
  tlsMinVersion: TlsVersion.Tls13,
  kubeletServingCertificates: false,
};

test("renders the API server's security files with default options and with every option set", () => {
  expect(securityFiles(undefined, keys)).toMatchSnapshot();
  expect(securityFiles(everything, keys)).toMatchSnapshot();
});

test("every file that a flag refers to is rendered into a mounted directory", () => {
  for (const security of [undefined, everything]) {
    const files = Object.keys(securityFiles(security, keys)).map((name) => `/etc/kubernetes/security/${name}`);
    const flags = apiServerFlags(security);
    for (const flag of ["admission-control-config-file", "authentication-config", "encryption-provider-config"])
      expect(files).toContain(flags[flag]);
    expect(files).toContain(flags["audit-policy-file"]);
    expect(apiServerVolumes(security)).toHaveLength(2);
  }
});

test("omits the audit flags, policy file and volume if audit logging is disabled", () => {
  const security = { audit: { enabled: false } };
  expect(JSON.stringify([apiServerFlags(security), apiServerVolumes(security)])).not.toContain("audit");
  expect(Object.keys(securityFiles(security, keys)).filter((name) => name.startsWith("audit"))).toEqual([]);
});

test("changes a file's name, and therefore its flag, only when its content changes", () => {
  const flag = (security: ResolvedSecurity) => apiServerFlags(security)["authentication-config"];
  expect(flag({ anonymousPaths: ["/version"] })).not.toBe(flag({}));
  expect(flag({ tlsMinVersion: TlsVersion.Tls13 })).toBe(flag({}));
});

test("a key rotation first adds the new key for decryption, and then uses it for encryption", () => {
  const order = (file: string) =>
    parse(securityFiles(everything, keys)[file]).resources[0].providers.map(
      (provider: { secretbox?: { keys: { name: string }[] } }) => provider.secretbox?.keys[0].name ?? "identity",
    );
  expect(order("encryption.yaml")).toEqual(["key-2", "key-1", "identity"]);
  expect(order("encryption-before.yaml")).toEqual(["key-1", "key-2", "identity"]);
  expect(securityFiles({}, keys)).not.toHaveProperty("encryption-before.yaml");
});

test("quotes strings such as on and yes, which Kubernetes' YAML 1.1 parser would read as booleans", () => {
  const oidc = { issuerUrl: "https://a.test", clientId: "on", requiredClaims: { yes: "no" } };
  const security = { oidc, podSecurity: { exemptNamespaces: ["off"] }, encryption: { keys: ["y"] } };
  const text = Object.values(securityFiles(security, { y: "KEY" })).join("");
  expect(text).toMatch(/audiences:\n +- "on"\n/);
  expect(text).toMatch(/claim: "yes"\n +requiredValue: "no"\n/);
  expect(text).toMatch(/- kube-system\n +- "off"\n/);
  expect(text).toMatch(/- name: "y"\n/);
});

test("sets no cipher suites for etcd with TLS 1.3, where they are not configurable", () => {
  expect(etcdFlags({ tlsMinVersion: TlsVersion.Tls13 })).toEqual({ "tls-min-version": "TLS1.3" });
});

test.each([
  [
    { security: { encryption: { keys: ["Key_1", "a", "a"] } } },
    [
      problem("cluster.security.encryption.keys[0]", '"Key_1"', "not a valid key name"),
      problem("cluster.security.encryption.keys[2]", '"a"', "twice"),
    ],
  ],
  [{ security: { encryption: { keys: [] } } }, [problem("cluster.security.encryption.keys", "empty", '"identity"')]],
  [
    { security: { audit: { policy: "kind: Policy" }, anonymousPaths: ["healthz"] } },
    [
      problem("cluster.security.anonymousPaths[0]", '"healthz"', "starts with a slash"),
      problem("cluster.security.audit.policy", "not a valid audit policy", "audit.k8s.io/v1"),
    ],
  ],
  [
    { security: { oidc: { issuerUrl: "http://login", clientId: "a" } } },
    [problem("cluster.security.oidc.issuerUrl", '"http://login"', "not a valid issuer", "https://")],
  ],
  [
    { security: { tlsMinVersion: "TLS1.1" } },
    [problem("cluster.security.tlsMinVersion", '"TLS1.1"', "not allowed", "TLS1.2, TLS1.3")],
  ],
  [
    {
      apiServer: { extraArgs: { "anonymous-auth": "false", "oidc-client-id": "a" } },
      kubelet: { serverTLSBootstrap: false },
    },
    [
      problem("cluster.apiServer.extraArgs.anonymous-auth", "use security.anonymousPaths"),
      problem("cluster.apiServer.extraArgs.oidc-client-id", "use security.oidc"),
      problem("cluster.kubelet.serverTLSBootstrap", "use security.kubeletServingCertificates"),
    ],
  ],
])("rejects %j", (cluster, expected) => {
  expect(problems({ ...labConfig, cluster: { ...labConfig.cluster, ...cluster } })).toEqual(report(expected));
});
