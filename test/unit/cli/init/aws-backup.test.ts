import { expect, test } from "vitest";
import { parse } from "yaml";
import { recoverAwsStack } from "../../../../cli/init/aws-backup";
import { renderStack } from "../../../../cli/lib/new-stack/new-stack";
import { encryptionConfiguration } from "../../../../components/kubeadm/security";

const aws = {
  source: "aws",
  zones: ["eu-west-1a", "eu-west-1b", "eu-west-1c"],
  networkLoadBalancer: {},
  bastion: { allowedCidrs: ["203.0.113.0/24"] },
  controlPlanes: [{ name: "cp-1" }, { name: "cp-2" }, { name: "cp-3" }],
  cloudInit: "runcmd: [login hunter22]",
};
const cluster = { kubernetesVersion: "1.37.2", controlPlaneEndpoint: "old.example.com:6443" };
const keyFiles = ["sa.key", ...["ca", "front-proxy-ca", "etcd/ca"].flatMap((name) => [`${name}.crt`, `${name}.key`])];
const files = {
  ...Object.fromEntries(keyFiles.map((name) => [`pki/${name}`, name])),
  "encryption.yaml": encryptionConfiguration(["key-1"], { "key-1": btoa("k".repeat(32)) }),
};

function recover(config = {}, flags = {}) {
  const settings = { config: { machines: {}, aws, cluster, ...config }, secrets: [["aws", "cloudInit"]] };
  return recoverAwsStack({ files, settings }, { stack: "rebuilt", ...flags });
}

test("the new stack creates the same machines in the same region, with its own endpoint, and keeps their secrets", () => {
  const { texts, secrets } = renderStack(recover());
  const text = texts["stacks/Pulumi.rebuilt.yaml"];
  const { cloudInit, ...plain } = aws;
  expect(parse(text).config).toMatchObject({ "aws:region": "eu-west-1", "kubeadm-ha:machines": plain });
  expect(text).not.toMatch(/old\.example\.com|hunter22/);
  expect(secrets).toContainEqual(["machines.cloudInit", cloudInit]);
});

test.each([
  [{ aws: undefined }, {}, "--ssh is missing"],
  [{}, { workers: ["192.0.2.21"] }, "--workers needs --ssh"],
  [{ cluster: { ...cluster, certificates: { mode: "kubeadm" } } }, {}, "mode: pulumi"],
])("refuses what it cannot rebuild (%#)", (config, flags, message) => {
  expect(() => recover(config, flags)).toThrow(message);
});
