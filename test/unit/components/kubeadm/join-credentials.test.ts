import { expect, test } from "vitest";
import { parse } from "yaml";
import { downloadConfiguration } from "../../../../components/kubeadm/configuration";
import { deriveCredentials, identifyBatch } from "../../../../components/kubeadm/join-credentials";

test("derives a bootstrap token and a certificate key in kubeadm's formats", () => {
  const { token, certificateKey } = deriveCredentials("seed", "batch");
  expect(token).toMatch(/^[a-z0-9]{6}\.[a-z0-9]{16}$/);
  expect(certificateKey).toMatch(/^[0-9a-f]{64}$/);
  expect(certificateKey).not.toContain(token.split(".")[1]);
});

test("derives the same credentials for the same seed and batch, and different credentials otherwise", () => {
  expect(deriveCredentials("seed", "batch")).toEqual(deriveCredentials("seed", "batch"));
  const others = [
    deriveCredentials("seed", "other"),
    deriveCredentials("other", "batch"),
    deriveCredentials("seed", "batch"),
  ];
  for (const key of ["token", "certificateKey"] as const) expect(new Set(others.map((one) => one[key])).size).toBe(3);
});

test("changes the batch ID when a machine is added or replaced, but not when the list is reordered", () => {
  expect(identifyBatch(["a", "b"])).toBe(identifyBatch(["b", "a"]));
  expect(
    new Set([
      identifyBatch(["a", "b"]),
      identifyBatch(["a", "b", "c"]),
      identifyBatch(["a", "c"]),
      identifyBatch(["ab"]),
    ]).size,
  ).toBe(4);
});

test("passes the certificate key in the configuration file instead of on the command line", () => {
  const node = { name: "cp-2", address: "10.0.0.12" };
  const { controlPlane, discovery } = parse(downloadConfiguration(node, "aa", { kubernetesVersion: "1.36.3" }));
  expect(controlPlane.certificateKey).toBe("aa");
  expect(discovery).toEqual({ file: { kubeConfigPath: "/etc/kubernetes/discovery.conf" } });
});
