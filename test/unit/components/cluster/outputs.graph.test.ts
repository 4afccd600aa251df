import * as pulumi from "@pulumi/pulumi";
import { beforeAll, expect, test } from "vitest";
import { InstallMode, KubeadmCluster, type KubeadmClusterArgs } from "../../../../components";
import type { Backup } from "../../../../components/backup/files";
import { validateResolvedBackup } from "../../../../components/cluster/backup";
import { newAuthority } from "../../../support/authority";
import { hostKey, sshKey } from "../../../support/fixtures";
import { recordProgram } from "../../../support/pulumi/graph";
import { problem } from "./validation/expected";

// Addresses, keys and names may be Outputs of other resources. The cluster must be the same as with plain values.

const ssh = { privateKey: sshKey, hostKey };
const machine = (name: string, host: number) => ({ name, address: `10.0.0.${host}`, ssh });
let ca: string;
beforeAll(async () => {
  ca = (await newAuthority()).certificate;
});

type Given = <T>(value: T) => pulumi.Input<T>;

/** Returns cluster arguments. `given` can turn each single value into an Output, and `wrapList` each list. */
function args(given: Given, place: "s3" | "sftp", wrapList: Given = (value) => value): KubeadmClusterArgs {
  const copyTo = {
    s3: {
      url: given("s3://bucket-1a2b3c/prod"),
      endpoint: given("https://s3.example.com"),
      region: given("eu-central-1"),
      accessKeyId: given("KEY"),
      secretAccessKey: given("SECRET"),
    },
    sftp: { url: given("sftp://backup@10.0.0.9/srv/prod"), hostKey: given(hostKey), privateKey: given(sshKey) },
  };
  return {
    kubernetesVersion: "1.36.3",
    controlPlanes: [machine("cp-1", 11), machine("cp-2", 12), machine("cp-3", 13)],
    loadBalancers: [machine("lb-1", 8)],
    endpointName: given("api.example.com"),
    extraSans: wrapList([given("api.internal.example.com"), "198.51.100.7"]),
    install: {
      mode: InstallMode.Packages,
      registries: [{ host: "registry.example.com", ca: given(ca), username: given("robot"), password: given("word") }],
    },
    backup: { recipients: wrapList([given(`age1${"q".repeat(58)}`)]), copyTo: copyTo[place] },
    security: {
      oidc: { issuerUrl: given("https://login.example.com"), clientId: given("kubernetes"), caCertificate: given(ca) },
    },
  };
}

/** Returns the stdin of every Command resource in the cluster. */
async function stepInputs(args: KubeadmClusterArgs, preview = false): Promise<{ [name: string]: unknown }> {
  const graph = await recordProgram(() => new KubeadmCluster("prod", args), { config: {}, preview });
  const steps = graph.filter(({ type }) => type.startsWith("command:"));
  // Mask the parts that differ between runs: the generated CAs, and the numbered here-document delimiters.
  const text = (value: unknown) =>
    `${value}`.replace(/( prod-[\w-]+\n)-----BEGIN[\s\S]*?-----END [A-Z ]+-----/g, "$1").replace(/\bend_\d+\b/g, "end");
  return Object.fromEntries(steps.map(({ name, type, clear }) => [`${type} ${name}`, text(clear.stdin)]));
}

test.each(["s3", "sftp"] as const)(
  "Outputs produce the same step inputs as plain values, with backups copied over %s",
  async (place) => {
    const plain = await stepInputs(args((value) => value, place));
    expect(Object.keys(plain).length).toBeGreaterThan(25);
    const output: Given = (value) => pulumi.output(Promise.resolve(value)) as pulumi.Input<typeof value>;
    expect(await stepInputs(args(output, place))).toEqual(plain);
    expect(await stepInputs(args(output, place, output))).toEqual(plain);
  },
);

test("rejects backup recipients that resolve to no value or to a private key", () => {
  const validate = (recipients: unknown) => () =>
    validateResolvedBackup({ recipients: pulumi.output([]) }, { recipients } as Backup);
  expect(validate(undefined)).toThrow(problem("backup.recipients", "no value"));
  expect(validate([`AGE-SECRET-KEY-1${"Q".repeat(58)}`])).toThrow(problem("backup.recipients[0]", "is a private key"));
  expect(validate([`age1${"q".repeat(58)}`])).not.toThrow();
});

test("a first preview registers the same steps when all of these Outputs are unknown", async () => {
  const unknown: Given = (value) =>
    new (pulumi.Output as unknown as new (...args: unknown[]) => pulumi.Output<typeof value>)(
      new Set(),
      Promise.resolve(undefined),
      Promise.resolve(false),
      Promise.resolve(false),
      Promise.resolve(new Set()),
    ) as pulumi.Input<typeof value>;
  const plain = await stepInputs(
    args((value) => value, "s3"),
    true,
  );
  expect(Object.keys(await stepInputs(args(unknown, "s3", unknown), true))).toEqual(Object.keys(plain));
});
