import * as pulumi from "@pulumi/pulumi";
import { expect, test } from "vitest";
import { KubeadmCluster, staticMachines } from "../../../../components";
import { savedSettings } from "../../../../components/cluster/saved-settings";
import { checkImportedKeys } from "../../../../components/cluster/validation/imported-keys";
import { Recovery } from "../../../../components/recovery/recovery";
import { withTakeovers } from "../../../../components/remote/takeovers";
import { checkConfig } from "../../../../stacks/program/config";
import { newAuthority } from "../../../support/authority";
import { sshKey, staticConfig } from "../../../support/fixtures";
import { recordProgram, resolved } from "../../../support/pulumi/graph";
import { unpacked } from "../../../support/shell/unpacked";

const secret = btoa("sixteen byte key");
const base = () => ({
  kubernetesVersion: "1.36.3",
  controlPlaneEndpoint: "api.example.com:6443",
  controlPlanes: staticMachines(staticConfig.machines.controlPlanes, { privateKey: sshKey }),
});

test("imported keys reach the nodes as secrets, and only the administrator's key is generated", async () => {
  const ca = await newAuthority({ days: 3650 });
  const args = () => ({
    ...base(),
    takeovers: 3,
    authorities: { cluster: ca, etcd: ca, frontProxy: ca },
    security: { encryption: { keys: ["Old_1", "identity"] } },
    importedKeys: {
      serviceAccount: pulumi.secret(ca.privateKey),
      encryption: [{ name: "Old_1", secret, provider: "aescbc" as const }],
    },
  });
  const graph = await recordProgram(() => new KubeadmCluster("prod", args()), { config: {} });
  expect(graph.filter(({ type }) => type.endsWith(":PrivateKey")).map(({ name }) => name)).toEqual([
    "prod-pki-admin-key",
  ]);
  const stdinOf = (step) => `${graph.find(({ name }) => name === step).clear.stdin}`;
  expect(stdinOf("prod-cp-2-join")).toMatch(new RegExp(`aescbc:\\s+keys:\\s+- name: Old_1\\s+secret: ${secret}`));
  expect(JSON.stringify(graph.map(({ inputs }) => inputs))).not.toMatch(new RegExp(`PRIVATE KEY|${secret}`));
  const scripts = graph.filter(({ clear }) => clear.stdin !== undefined);
  expect(scripts.filter(({ clear }) => !`${clear.stdin}`.includes(" takeovers=3\n")).map(({ name }) => name)).toEqual(
    [],
  );
});

test("the copy of the settings marks every kind of secret, and has no SSH key", async () => {
  const args = {
    ...base(),
    apiServer: { extraArgs: { a: pulumi.secret("x"), b: pulumi.output("y") }, extraEnvs: pulumi.secret({ C: "z" }) },
    install: { mode: "packages" as const, registries: [{ host: "r", username: "u", password: "p" }] },
    addons: [
      { name: "a", manifest: "kind: Secret" },
      { name: "b", manifest: "kind: Pod" },
    ],
  };
  const { value } = await resolved(savedSettings(args));
  expect(value.secrets.map((keys) => keys.slice(1).join("."))).toEqual([
    ...["apiServer.extraArgs.a", "apiServer.extraEnvs.C", "install.registries.0.password", "addons.0.manifest"],
  ]);
  expect(value.config.cluster.apiServer).toEqual({ extraArgs: { a: "x", b: "y" }, extraEnvs: { C: "z" } });
  expect(JSON.stringify(value)).not.toContain("PRIVATE KEY");
  expect(pulumi.Output.isInstance(args.apiServer.extraArgs.a)).toBe(true);
});

test("an invalid key is refused without its value, also if it is an Output", async () => {
  const error = await checkImportedKeys("prod", { encryption: [{ name: "a", secret: pulumi.secret(secret) }] }).catch(
    String,
  );
  expect(error).toContain("importedKeys.encryption[0].secret: is not a key for secretbox");
  expect(error).not.toContain(secret);
  expect(() => checkConfig({ ...staticConfig, importedKeys: { serviceAccount: "x" } })).toThrow(
    "importedKeys.serviceAccount: ",
  );
});

test("a value that was not recovered stops the preview, unless it is a manifest", () => {
  const check = (more) => () => checkConfig({ ...staticConfig, cluster: { ...staticConfig.cluster, ...more } });
  expect(check({ extraSans: ["<not recovered>"] })).toThrow(/1 problem.*--secret --path 'cluster.extraSans\[0\]'/s);
  expect(check({ addons: [{ name: "a", manifest: "<not recovered>" }] })).not.toThrow();
});

test("a pool's kubelet settings must be plain values", async () => {
  const workerPools = [{ name: "gpu", kubelet: { maxPods: pulumi.output(1) }, machines: [] }];
  const program = () => new KubeadmCluster("prod", { ...base(), workerPools });
  await expect(recordProgram(program, { config: {} })).rejects.toThrow("workerPools[0].kubelet.maxPods: ");
});

test("a secret in a pool's kubelet settings is not in the copy, and stops the preview of a recovered stack", async () => {
  const withHeader = (value: string) => ({
    ...staticConfig,
    machines: {
      ...staticConfig.machines,
      workerPools: [{ name: "gpu", kubelet: { staticPodURLHeader: { token: [value] } }, machines: [] }],
    },
  });
  const args = { ...base(), workerPools: withHeader("hunter22").machines.workerPools };
  const program = () => {
    const machines = { controlPlanes: withTakeovers(args.controlPlanes, 0), etcdMachines: [], generation: "1" };
    const recovery = new Recovery("prod", { ...machines, sealing: pulumi.output({ recipients: "", way: "" }) }, {});
    recovery.storeSettings(
      savedSettings(args, (text) => text === "hunter22"),
      [],
    );
  };
  const graph = await recordProgram(program, { config: {} });
  const copy = unpacked(`${graph.find(({ name }) => name === "prod-settings").clear.stdin}`);
  expect(copy).toContain("staticPodURLHeader");
  expect(copy).not.toContain("hunter22");
  expect(() => checkConfig(withHeader("<not recovered>"))).toThrow(
    "--secret --path 'machines.workerPools[0].kubelet.staticPodURLHeader.token[0]'",
  );
});
