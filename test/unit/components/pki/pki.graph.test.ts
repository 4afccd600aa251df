import * as pulumi from "@pulumi/pulumi";
import { beforeAll, expect, test } from "vitest";
import { Pki } from "../../../../components";
import { normalizeEndpoint } from "../../../../components/util/addresses";
import { certificatesIn } from "../../../../components/util/certificates";
import { newAuthority } from "../../../support/authority";
import { type Registration, recordProgram, resolved } from "../../../support/pulumi/graph";
import { errorLines, problem, report } from "../cluster/validation/expected";

let graph: Registration[];
let values: Record<string, { value: unknown; secret: boolean }>;

beforeAll(async () => {
  graph = await recordProgram(
    async () => {
      const pki = new Pki("ca", { endpoint: "api.example.com:6443", validityDays: 90 });
      const { caCertificate, trusted, caKey, files, kubeconfig } = pki;
      const outputs = { caCertificate, trusted, caKey, files, kubeconfig };
      const entries = Object.entries(outputs).map(async ([key, output]) => [key, await resolved<unknown>(output)]);
      values = Object.fromEntries(await Promise.all(entries));
    },
    { config: {} },
  );
});

test("a standalone Pki creates only TLS resources, and applies validityDays", () => {
  expect([...new Set(graph.map((r) => r.type))].sort()).toEqual([
    "kubeadm-ha:index:Pki",
    "tls:index/certRequest:CertRequest",
    "tls:index/locallySignedCert:LocallySignedCert",
    "tls:index/privateKey:PrivateKey",
    "tls:index/selfSignedCert:SelfSignedCert",
  ]);
  expect(graph.find((r) => r.name === "ca-admin" && r.type.includes("LocallySigned"))?.inputs).toMatchObject({
    validityPeriodHours: 90 * 24,
  });
});

test("outputs kubeadm's PKI files and a kubeconfig named after the component, and marks the keys as secret", () => {
  expect(Object.keys(values.files.value as object).sort()).toEqual([
    "ca.crt",
    "ca.key",
    "etcd/ca.crt",
    "etcd/ca.key",
    "front-proxy-ca.crt",
    "front-proxy-ca.key",
    "sa.key",
    "sa.pub",
  ]);
  expect(values.kubeconfig.value).toContain("server: https://api.example.com:6443");
  expect(values.kubeconfig.value).toContain("current-context: kubeadm-ha-admin@ca\n");
  expect(Object.entries(values).filter(([, { secret }]) => secret)).toHaveLength(3);
  expect(values.caCertificate.secret || values.trusted.secret).toBe(false);
});

test("reports all invalid arguments at once", async () => {
  const root = await newAuthority({ ca: false });
  const create = () =>
    new Pki("ca", {
      endpoint: "api.example.com",
      validityDays: 0,
      authorities: { etcd: { ...root, privateKey: "secret" } },
    });
  expect(errorLines(create)).toEqual(
    report(
      [
        problem("authorities.etcd.certificate", '"CN=kubernetes"', "not a CA", "CA:TRUE"),
        problem("authorities.etcd.privateKey", "not a private key", "-----BEGIN PRIVATE KEY-----"),
        problem("endpoint", '"api.example.com"', "host:port"),
        problem("validityDays", "0", "1 to 36500"),
      ],
      'Pki "ca"',
    ),
  );
});

test("rejects an unknown key algorithm and an unknown option", () => {
  const create = (more: object) => () => new Pki("ca", { endpoint: "api.example.com:6443", ...more });
  expect(create({ keyAlgorithm: "RSA" })).toThrow(problem("keyAlgorithm", '"RSA"', "not allowed", "ECDSA-P256"));
  expect(create({ keyAlgoritm: "RSA-2048" })).toThrow(problem("keyAlgoritm", "unknown key", "keyAlgorithm"));
});

test("normalizes an endpoint, such as an AWS load balancer name, to lowercase host:port", () => {
  expect(normalizeEndpoint("Prod-1.elb.eu-west-1.amazonaws.com")).toBe("prod-1.elb.eu-west-1.amazonaws.com:6443");
  expect(normalizeEndpoint("fd00::1")).toBe("[fd00::1]:6443");
  expect(normalizeEndpoint("api.example.com:443")).toBe("api.example.com:443");
});

test("accepts a custom CA that is given as Outputs", async () => {
  const root = await newAuthority({ name: "CN=Root" });
  const own = await newAuthority({ name: "CN=Clusters", issuer: root });
  let files: Record<string, string> = {};
  await recordProgram(
    async () => {
      const cluster = { certificate: pulumi.output(own.certificate), privateKey: pulumi.secret(own.privateKey) };
      const pki = new Pki("ca", { endpoint: "api.example.com:6443", authorities: { cluster } });
      files = (await resolved(pki.files)).value;
    },
    { config: {} },
  );
  expect(files["ca.crt"]).toBe(certificatesIn(own.certificate)[0]);
  expect(files["ca-chain.crt"]).toBe(own.certificate);
});
