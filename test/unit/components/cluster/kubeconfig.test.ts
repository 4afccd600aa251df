import { type AddressInfo, createServer } from "node:net";
import { expect, test } from "vitest";
import { parse } from "yaml";
import { connectionProblem } from "../../../../components/cluster/kubeconfig";
import { kubeconfig, withServer } from "../../../../components/kubeadm/kubeconfig";
import { checkConfig } from "../../../../stacks/program/config";
import { staticConfig } from "../../../support/fixtures";

// test/e2e/first-run.test.ts tests kubeconfigEndpoint against a real API server.

const at = (endpoint: string) => kubeconfig({ clusterName: "c", endpoint, caCertificate: "CA", user: "u", token: "t" });
const configured = (kubeconfigEndpoint: string) => () =>
  checkConfig({ ...staticConfig, cluster: { ...staticConfig.cluster, kubeconfigEndpoint } });

test("changing the server keeps the CA and the user, and sets tls-server-name to a name in every certificate", () => {
  const expected = parse(at("203.0.113.10:443"));
  expected.clusters[0].cluster["tls-server-name"] = "kubernetes";
  expect(parse(withServer(at("10.0.0.10:6443"), "203.0.113.10:443"))).toEqual(expected);
});

test.each(["203.0.113.10", "API.example.com:443", "[2001:db8::1]:6443"])("%s is a valid kubeconfigEndpoint", (text) => {
  expect(configured(text)).not.toThrow();
});

test.each(["https://api.example.com", "api.example.com:0", ""])(
  "rejects the kubeconfigEndpoint %j and reports its path",
  (text) => {
    expect(configured(text)).toThrow(`cluster.kubeconfigEndpoint: "${text}"`);
  },
);

test("returns the error code if the server does not respond or refuses the connection", async () => {
  const server = createServer((socket) => socket.resume());
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  const text = at(`127.0.0.1:${(server.address() as AddressInfo).port}`);
  try {
    expect(await connectionProblem(text, 100)).toBe("ETIMEDOUT");
  } finally {
    await new Promise((resolve) => server.close(resolve));
  }
  expect(await connectionProblem(text)).toBe("ECONNREFUSED");
});
