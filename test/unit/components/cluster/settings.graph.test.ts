import { expect, test } from "vitest";
import { newAuthority } from "../../../support/authority";
import { hostKey, sshKey, staticConfig } from "../../../support/fixtures";
import { recordGraph, recordProgram } from "../../../support/pulumi/graph";

const install = (sha256) => ({ mode: "bundle", source: "/opt/bundle", sha256 });
const usual = { kubernetesVersion: "1.37.2", install: install("ab".repeat(32)) };
const other = { kubernetesVersion: "v1.37.2", install: install("AB".repeat(32)) };
const inputs = (graph, name) => graph.find((each) => each.name === name).inputs;
const stack = (cluster, more = {}) => recordGraph({ config: { ...staticConfig, cluster, ...more } });

test("a stack accepts a version with v and a checksum in capitals, without a diff", async () => {
  expect(inputs(await stack(other), "test-cp-1-stage")).toEqual(inputs(await stack(usual), "test-cp-1-stage"));
});

test.each(["KubeadmCluster", "KubeadmHosts"])("%s accepts them too", async (type) => {
  const controlPlanes = [1, 2, 3].map((n) => ({
    name: `cp-${n}`,
    address: `10.0.0.${n}`,
    ssh: { hostKey, privateKey: sshKey },
  }));
  const args = { ...other, controlPlanes, ...(type === "KubeadmCluster" && { controlPlaneEndpoint: "10.0.0.9:6443" }) };
  const graph = await recordProgram(async () => new (await import("../../../../components"))[type]("a", args), {
    config: {},
  });
  expect(inputs(graph, "a")).toMatchObject(usual);
});

test("a CA with Windows line endings is the same CA", async () => {
  const { certificate, privateKey } = await newAuthority();
  const triggers = async (text) =>
    inputs(await stack(usual, { authorities: { cluster: { certificate: text, privateKey } } }), "test-lb-1-configure")
      .triggers;
  expect(await triggers(certificate.replaceAll("\n", "\r\n"))).toEqual(await triggers(certificate));
});

test("nodes keep their swap only if the kubelet allows swap", async () => {
  const files = async (kubelet) => inputs(await stack({ ...usual, kubelet }), "test-cp-1-prepare").triggers[2];
  expect(await files({ failSwapOn: false, memorySwap: { swapBehavior: "LimitedSwap" } })).toHaveProperty("keep-swap");
  expect(await files({})).not.toHaveProperty("keep-swap");
});

test("nodes get the kubelet's kernel settings if an option or a patch sets protectKernelDefaults", async () => {
  const files = async (options) => inputs(await stack({ ...usual, ...options }), "test-cp-1-prepare").triggers[2];
  const patches = [{ target: "kubeletconfiguration", patch: "protectKernelDefaults: true" }];
  for (const options of [{ kubelet: { protectKernelDefaults: true } }, { patches }])
    expect(await files(options)).toHaveProperty("protect-kernel-defaults");
});
