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

test("Windows line endings in a CA, a manifest, a patch or an audit policy rerun no step", async () => {
  const ca = await newAuthority();
  const cluster = {
    ...usual,
    addons: [{ name: "team", manifest: "apiVersion: v1\nkind: Namespace\nmetadata: { name: team }\n" }],
    patches: [{ target: "etcd", patch: "metadata:\n  labels: { team: a }\n" }],
    security: { audit: { policy: "apiVersion: audit.k8s.io/v1\nkind: Policy\nrules: [{ level: None }]\n" } },
  };
  const triggers = async (json) => {
    const config = JSON.parse(json);
    const graph = await stack(config.cluster, config);
    return Object.fromEntries(graph.map(({ type, name, inputs }) => [`${type} ${name}`, inputs.triggers]));
  };
  const json = JSON.stringify({ cluster, authorities: { cluster: ca } });
  expect(await triggers(json.replaceAll("\\n", "\\r\\n"))).toEqual(await triggers(json));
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
