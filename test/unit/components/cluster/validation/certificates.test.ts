import { expect, test } from "vitest";
import { labConfig } from "../../../../support/fixtures";
import { only, problems } from "../../../../support/problems";
import { problem } from "./expected";

const withCertificates = (certificates: object) => ({
  ...labConfig,
  cluster: { ...labConfig.cluster, certificates },
});

test("accepts both certificate modes and every key algorithm", () => {
  for (const keyAlgorithm of ["ECDSA-P256", "RSA-2048", "RSA-3072", "RSA-4096"])
    expect(problems(withCertificates({ mode: "kubeadm", keyAlgorithm }))).toEqual([]);
  expect(problems(withCertificates({ mode: "pulumi", keyAlgorithm: "ECDSA-P256" }))).toEqual([]);
});

test("rejects an unknown certificate mode and lists the allowed modes", () => {
  expect(only(withCertificates({ mode: "vault" }))).toMatch(
    problem("cluster.certificates.mode", '"vault"', "not allowed", "pulumi, kubeadm"),
  );
});

test("accepts custom validity periods", () => {
  expect(problems(withCertificates({ validityDays: 90, authorityValidityDays: 7300 }))).toEqual([]);
});

test.each([
  [{ validityDays: 0 }, "validityDays", ["0", "number of days", "1 to 36500"]],
  [{ authorityValidityDays: 99999 }, "authorityValidityDays", ["99999", "number of days", "1 to 36500"]],
  [
    { validityDays: 400, authorityValidityDays: 300 },
    "validityDays",
    ["400", "longer than authorityValidityDays", "300"],
  ],
])("rejects the validity periods %j", (certificates, key, keywords) => {
  expect(only(withCertificates(certificates))).toMatch(problem(`cluster.certificates.${key}`, ...keywords));
});
