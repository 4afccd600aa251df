import { generateKeyPairSync, X509Certificate } from "node:crypto";
import { beforeAll, describe, expect, test } from "vitest";
import { caProblems, traditionalKey } from "../../../../components/pki/custom-ca";
import { signClient } from "../../../../components/pki/sign";
import { certificatesIn } from "../../../../components/util/certificates";
import { type Authority, newAuthority } from "../../../support/authority";
import { labConfig } from "../../../support/fixtures";
import { only, problems } from "../../../support/problems";
import { lines, problem } from "../cluster/validation/expected";

let root: Authority;
let intermediate: Authority;

beforeAll(async () => {
  root = await newAuthority({ name: "O=Example, CN=Root", pathLength: 2 });
  intermediate = await newAuthority({ name: "O=Example, CN=Clusters", issuer: root, pathLength: 0 });
});

const messages = ({ certificate, privateKey }: Authority) =>
  caProblems(certificate, privateKey).map(({ part, message }) => `${part}: ${message}`);

describe("custom CA validation accepts", () => {
  test("a root CA, and an intermediate CA followed by its root", () => {
    expect(messages(root)).toEqual([]);
    expect(messages(intermediate)).toEqual([]);
  });

  test("an RSA key, and EC keys in every format that OpenSSL writes", async () => {
    expect(messages(await newAuthority({ kind: "RSA-2048" }))).toEqual([]);
    const { privateKey } = generateKeyPairSync("ec", { namedCurve: "P-256" });
    const pkcs8 = privateKey.export({ type: "pkcs8", format: "pem" }).toString();
    const traditional = privateKey.export({ type: "sec1", format: "pem" }).toString();
    expect(traditionalKey(pkcs8)).toBe(traditional);
    const parameters = "-----BEGIN EC PARAMETERS-----\nBggqhkjOPQMBBw==\n-----END EC PARAMETERS-----\n";
    expect(traditionalKey(parameters + traditional)).toBe(traditional);
  });

  test("an intermediate CA, and signing copies its subject byte for byte as issuer, as Go requires", async () => {
    const [own] = certificatesIn(intermediate.certificate);
    const { certificate } = await signClient({ ...intermediate, certificate: own }, { name: "a", group: "b" }, 60);
    expect(new X509Certificate(certificate).checkIssued(new X509Certificate(own))).toBe(true);
  });
});

describe("custom CA validation rejects", () => {
  const unusable: [string, () => Promise<Authority>, string[]][] = [
    ["a certificate that is not a CA", () => newAuthority({ ca: false }), ["not a CA", "CA:TRUE"]],
    [
      "a CA that is not allowed to sign certificates",
      () => newAuthority({ usages: 1 }),
      ["not allowed to sign", "keyCertSign"],
    ],
  ];
  test.each(unusable)("%s", async (_, create, keywords) => {
    expect(messages(await create())).toEqual(lines(problem("certificate", '"CN=kubernetes"', ...keywords)));
  });

  test("a CA that has expired or is not valid yet", async () => {
    expect(messages(await newAuthority({ from: -9, days: -2 }))).toEqual([
      expect.stringMatching(/^certificate: "CN=kubernetes" expired on \d{4}-\d\d-\d\d$/),
    ]);
    expect(messages(await newAuthority({ from: 2 }))).toEqual([
      expect.stringMatching(/^certificate: "CN=kubernetes" is not valid until \d{4}-\d\d-\d\d$/),
    ]);
  });

  test("a chain that lacks its root, has the wrong issuer, or exceeds a path length limit", async () => {
    const [own] = certificatesIn(intermediate.certificate);
    const stranger = await newAuthority({ name: "CN=Stranger" });
    expect(messages({ ...intermediate, certificate: own })).toEqual(
      lines(problem("certificate", '"CN=Clusters, O=Example"', "not a root CA", "append its issuers")),
    );
    expect(messages({ ...intermediate, certificate: own + stranger.certificate })).toEqual(
      lines(problem("certificate", '"CN=Clusters, O=Example"', 'not issued by "CN=Stranger"')),
    );
    const third = await newAuthority({ name: "CN=Third", issuer: intermediate });
    expect(messages(third)).toEqual(
      lines(problem("certificate", '"CN=Clusters, O=Example"', "path length of 0", "at least 1")),
    );
  });

  test("a private key that does not match, is malformed, or has a type that kubeadm does not support", async () => {
    const { privateKey } = await newAuthority();
    expect(messages({ ...root, privateKey })).toEqual(lines(problem("privateKey", "does not match")));
    expect(messages({ ...root, privateKey: "secret" })).toEqual(
      lines(problem("privateKey", "not a private key", "PEM")),
    );
    const ed25519 = generateKeyPairSync("ed25519").privateKey.export({ type: "pkcs8", format: "pem" }).toString();
    expect(messages({ ...root, privateKey: ed25519 })).toEqual(
      lines(problem("privateKey", "type ed25519", "RSA", "2048", "ECDSA")),
    );
  });

  test("text that is not a certificate, and file paths instead of file contents", () => {
    expect(messages({ ...root, certificate: "ca" })).toEqual(
      lines(problem("certificate", "not a valid PEM certificate")),
    );
    expect(messages({ certificate: "/etc/ca.crt", privateKey: "~/ca.key" })).toEqual(
      lines(
        problem("certificate", '"/etc/ca.crt"', "file path", "contents"),
        problem("privateKey", '"~/ca.key"', "file path", "contents"),
      ),
    );
  });
});

describe("CAs in the stack configuration", () => {
  const withAuthorities = (authorities: unknown, certificates = {}) => ({
    ...labConfig,
    cluster: { ...labConfig.cluster, certificates },
    authorities,
  });

  test("accepts custom cluster, etcd and front proxy CAs together", () => {
    expect(problems(withAuthorities({ cluster: intermediate, etcd: root, frontProxy: root }))).toEqual([]);
  });

  test("requires the OIDC provider's CA to contain only valid PEM certificates", () => {
    const oidc = (caCertificate: string) => ({
      ...labConfig,
      cluster: {
        ...labConfig.cluster,
        security: { oidc: { issuerUrl: "https://login.example.com", clientId: "kubernetes", caCertificate } },
      },
    });
    expect(problems(oidc(`# the CA of example.com\n${intermediate.certificate}`))).toEqual([]);
    const path = "cluster.security.oidc.caCertificate";
    expect(only(oidc("/etc/ssl/certs/ca.pem"))).toMatch(
      problem(path, '"/etc/ssl/certs/ca.pem"', "file path", "contents"),
    );
    expect(only(oidc(root.privateKey))).toMatch(problem(path, "not a valid PEM certificate"));
    const broken = root.certificate.replace(/\n.{8}/, "\n");
    expect(only(oidc(`${intermediate.certificate}${broken}`))).toMatch(problem(path, "not a valid PEM certificate"));
  });

  test("reports the path of an invalid CA, and never shows a private key", () => {
    const found = [
      only(withAuthorities({ etcd: { ...root, privateKey: intermediate.privateKey } })),
      only(withAuthorities({ cluster: root.privateKey })),
      only(withAuthorities({ etcd: root }, { mode: "kubeadm" })),
    ];
    expect(found).toEqual(
      lines(
        problem("authorities.etcd.privateKey", "does not match"),
        problem("authorities.cluster", "wrong type", "object"),
        problem("authorities.etcd", "certificates.mode kubeadm", "set certificates.mode to pulumi"),
      ),
    );
    for (const { privateKey } of [root, intermediate]) expect(found.join()).not.toContain(privateKey.split("\n")[1]);
  });
});
