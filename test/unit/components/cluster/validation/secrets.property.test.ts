import * as pulumi from "@pulumi/pulumi";
import fc from "fast-check";
import { expect, test } from "vitest";
import { validateCluster } from "../../../../../components/cluster/validation/cluster-spec";
import { checkEndpoint, checkMembers } from "../../../../../components/membership/change-guards";
import { quote } from "../../../../../components/util/shell-words";
import { readConfig } from "../../../../../stacks/program/config";
import { hostKey, sshKey, staticConfig } from "../../../../support/fixtures";
import { Sandbox } from "../../../../support/shell/sandbox";

const seed = 39;
const special = fc.constantFrom(..."'\"\\$`!#&;|<>(){}[]*?~= \t\n\r-");
const text = fc.string({ unit: fc.oneof(special, fc.string({ unit: "grapheme", minLength: 1, maxLength: 1 })) });

test("bash reads a quoted word back unchanged", () => {
  const sandbox = new Sandbox({});
  const property = fc.property(fc.array(text, { minLength: 1, maxLength: 60, size: "max" }), (words) => {
    const { stdout } = sandbox.run(["-s"], { input: `printf '%s\\0' ${words.map(quote).join(" ")}`, timeout: 20_000 });
    expect(stdout.split("\0").slice(0, -1)).toEqual(words);
  });
  fc.assert(property, { seed, numRuns: 40 });
});

/** Every secret contains this marker, which stays recognizable if a message quotes, escapes or splits the secret. */
const marker = "s3cr3t";
const secret = fc.tuple(text, text).map(([before, after]) => `${before}${marker}${after}`);

test("no message about a component argument contains its secret value", async () => {
  const machine = (i: number) => ({ name: `cp-${i}`, address: `192.0.2.${i}`, ssh: { privateKey: sshKey, hostKey } });
  const valid = {
    kubernetesVersion: "1.36.3",
    controlPlaneEndpoint: "api:6443",
    controlPlanes: [1, 2, 3].map(machine),
  };
  const invalid = fc.constantFrom(
    (value) => ({ apiServer: { extraArgs: { "authorization-mode": pulumi.secret(value) } } }),
    (value) => ({ scheduler: { extraArgs: pulumi.secret({ "bind-address": value }) } }),
    (value) => ({ controllerManager: { extraArgs: { "node-cidr-mask-size": pulumi.secret(value) } } }),
    (value) => ({ etcd: { extraEnvs: { TOKEN: pulumi.secret(`${value}\n`) } } }),
    (value) => ({ patches: [{ target: "etcd", patch: pulumi.secret(JSON.stringify(value)) }] }),
  );
  const property = fc.asyncProperty(invalid, secret, async (options, value) => {
    const error = await validateCluster("prod", { ...valid, ...options(value) }).validated.catch((error) => error);
    expect(error.message).toContain('KubeadmCluster "prod" has');
    expect(error.message).not.toContain(marker);
  });
  await fc.assert(property, { seed, numRuns: 100 });
});

test("no message about the stack configuration contains a secret value", () => {
  const invalid = fc.constantFrom(
    (value) => ({ apiServer: { extraArgs: { "authorization-mode": value } } }),
    (value) => ({ extraSans: [`${value}!`] }),
    (value) => ({ podCidr: value }),
    (value) => ({ dnsDomain: `${value}!` }),
    (value) => ({ upgrade: { maxUnavailable: value } }),
  );
  const property = fc.property(invalid, secret, (options, value) => {
    const config = { ...staticConfig, cluster: { ...staticConfig.cluster, ...options(value) } };
    const texts = Object.entries(config).map(([key, each]) => [
      `${pulumi.getProject()}:${key}`,
      typeof each === "string" ? each : JSON.stringify(each),
    ]);
    pulumi.runtime.setAllConfig(Object.fromEntries(texts), [`${pulumi.getProject()}:cluster`]);
    expect(readConfig).toThrow(/^the configuration has/);
    expect(readConfig).not.toThrow(marker);
  });
  try {
    fc.assert(property, { seed, numRuns: 200 });
  } finally {
    pulumi.runtime.setAllConfig({}, []);
  }
});

test("no message about a rejected member or endpoint change contains a secret address", () => {
  const property = fc.property(fc.domain(), fc.boolean(), fc.boolean(), (domain, wasSecret, givenUp) => {
    const address = `${marker}.${domain}`;
    const members = (disk: string, secretAddress: boolean) => ({
      generation: "1",
      controlPlanes: [1, 2, 3].map((i) => ({ name: `cp-${i}`, address, secretAddress, instance: `${i}${disk}` })),
      etcd: [],
    });
    const giveUp = givenUp ? [`cp-1 ${address}`, `other ${address}`] : [];
    const results = [
      checkMembers(members("a", wasSecret), members("b", !wasSecret), giveUp, { controlPlanes: "list", etcd: "etcd" }),
      checkEndpoint(
        { address: `${address}:1`, secret: wasSecret },
        { address: `${address}:2`, secret: !wasSecret },
        "at",
      ),
    ];
    expect(results.flatMap(({ problems }) => problems)).toHaveLength(2);
    expect(JSON.stringify(results)).not.toContain(marker);
  });
  fc.assert(property, { seed, numRuns: 20 });
});
