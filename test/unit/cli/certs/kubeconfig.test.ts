import { mkdtempSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, test } from "vitest";
import { parse } from "yaml";
import { writeKubeconfig } from "../../../../cli/certs/kubeconfig";
import { newAuthority } from "../../../support/authority";

const config = (server, ca = "b3Vycw==") =>
  JSON.stringify({
    clusters: [{ name: "prod", cluster: { server, "certificate-authority-data": ca } }],
    users: [{ name: "admin", user: { "client-certificate-data": "b2xk" } }],
  });
const stack = config("https://192.0.2.10:6443");
const { certificate, privateKey } = await newAuthority();

function fileWith(text) {
  const file = join(mkdtempSync(join(tmpdir(), "kubeconfig-")), "config");
  writeFileSync(file, text);
  return file;
}

test("replaces only the credentials of an existing kubeconfig, and makes the file private", () => {
  const file = fileWith(config("https://localhost:16443"));
  writeKubeconfig(file, stack, certificate + privateKey);
  const { clusters, users } = parse(readFileSync(file, "utf8"));
  expect(clusters[0].cluster.server).toBe("https://localhost:16443");
  expect(users[0].user).toEqual({ "client-certificate-data": btoa(certificate), "client-key-data": btoa(privateKey) });
  expect(statSync(file).mode & 0o777).toBe(0o600);
});

test.each([config("https://192.0.2.10:6443", "b3RoZXI="), "my notes"])("does not overwrite %s", (text) => {
  const file = fileWith(text);
  expect(() => writeKubeconfig(file, stack, certificate + privateKey)).toThrow(`${file} was not changed`);
  expect(readFileSync(file, "utf8")).toBe(text);
});
