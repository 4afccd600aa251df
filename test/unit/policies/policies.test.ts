import type { ResourceValidationArgs } from "@pulumi/policy";
import { afterEach, expect, test, vi } from "vitest";
import releases from "../../../components/kubeadm/versions/releases.json";
import { policies } from "../../../policies/policies";
import { endsOfLife } from "../../../policies/versions";
import { textOf } from "../../support/docs";
import type { Any } from "../../support/model";
import { kubernetes } from "../../support/place";
import { recordStack } from "../../support/pulumi/urns";

// These tests call the policies directly. test/integration/policies.test.ts runs them through Pulumi.

afterEach(() => void vi.useRealTimers());

/** The policy violations of a stack. Resources are checked in the order in which they are registered. */
async function violations(file: string, change: (config: Any) => void = () => {}, config: Any = {}): Promise<string[]> {
  const { requests } = await recordStack(`Pulumi.${file}.yaml`, (from) => {
    const changed = structuredClone(from);
    change(changed);
    return changed;
  });
  return requests.flatMap((request) =>
    violationsOf(config, {
      type: request.getType(),
      name: request.getName(),
      props: request.getObject()?.toJavaScript() ?? {},
      opts: { protect: request.getProtect(), parent: request.getParent() },
    }),
  );
}

/** The policy violations of one resource. */
function violationsOf(config: Any, resource: object): string[] {
  const found: string[] = [];
  for (const { name, validateResource } of policies) {
    const args = { ...resource, getConfig: () => config[name] ?? {} } as ResourceValidationArgs;
    if (typeof validateResource === "function")
      void validateResource(args, (message) => found.push(`${name}: ${message}`));
  }
  return found;
}

const compliant = ({ cluster }: Any) => Object.assign(cluster, { protect: true, backup: {} });
const zoned =
  (...zones: string[]) =>
  (config: Any) => {
    compliant(config);
    for (const [i, zone] of zones.entries()) config.machines.controlPlanes[i].zone = zone;
  };

test("a protected AWS cluster in three zones with backups violates no policy", async () => {
  expect(await violations("aws.example", compliant)).toEqual([]);
  expect(await violations("aws-external-etcd.example", compliant)).toEqual([]);
});

test("a lab cluster violates only protected-authorities and spread-zones", async () => {
  const broken = await violations("lab-external-etcd");
  expect(broken.map((each) => each.split(":")[0]).sort()).toEqual([
    ...Array(3).fill("protected-authorities"),
    "spread-zones",
  ]);
});

test.each<[string, string, (config: Any) => void, Any, RegExp]>([
  [
    "fewer voters than the configured minimum",
    "lab",
    zoned("a", "b", "c"),
    { "odd-voters": { minimum: 5 } },
    /^odd-voters: .*3 control-plane nodes \(cp-1, cp-2, cp-3\).*at least 5$/,
  ],
  [
    "two of three control-plane nodes in one zone",
    "lab",
    zoned("a", "b", "a"),
    {},
    /^spread-zones: zone a .*2 of 3 control-plane nodes \(cp-1, cp-3\).*quorum.*at most 1 /,
  ],
  ["a machine without a zone", "lab", zoned("a", "b"), {}, /^spread-zones: no zone .* cp-3;.*`zone`/],
  [
    "an API that is open to every address",
    "aws-external-etcd.example",
    (config) => {
      compliant(config);
      config.machines.apiCidrs = ["0.0.0.0/0"];
    },
    {},
    /^closed-api: .*open .*0\.0\.0\.0\/0.*`apiCidrs`/,
  ],
  [
    "unencrypted Secrets",
    "aws.example",
    (config) => {
      compliant(config);
      config.cluster.security = { encryption: { keys: ["identity", "key-1"] } };
    },
    {},
    /^encrypted-secrets: security\.encryption\.keys starts with identity.*unencrypted/,
  ],
  [
    "backups without a remote copy, if a copy is required",
    "aws.example",
    compliant,
    { backups: { copied: true } },
    /^backups: .*only on the machines.*`backup\.copyTo`/,
  ],
  [
    "a version below the configured minimum",
    "aws.example",
    compliant,
    { "supported-version": { minimum: "1.99.0" } },
    new RegExp(`^supported-version: Kubernetes ${kubernetes} is older than 1\\.99\\.0`),
  ],
])("reports %s", async (_, file, change, config, message) => {
  expect(await violations(file, change, config)).toEqual([expect.stringMatching(message)]);
});

test("reports a version that has reached its end of life, or will reach it within the configured days", () => {
  const cluster = { type: "kubeadm-ha:index:KubeadmHosts", props: { kubernetesVersion: "1.36.3" } };
  vi.useFakeTimers({ now: Date.parse("2027-06-01") });
  expect(violationsOf({}, cluster)).toEqual([]);
  const ended = [expect.stringMatching(/^supported-version: .*end-of-life .*1\.36\.3 .*2027-06-28/)];
  expect(violationsOf({ "supported-version": { days: 30 } }, cluster)).toEqual(ended);
  vi.setSystemTime(Date.parse("2027-06-28"));
  expect(violationsOf({}, cluster)).toEqual(ended);
});

test("docs/integrations.md lists every policy with its options", () => {
  const sections = textOf("docs/integrations.md").split(/^## /m);
  const section = sections.find((text) => text.startsWith("Policies\n")) ?? "";
  const rows = [...section.matchAll(/^\| `([\w-]+)` \|.*\|(.*)\|$/gm)].map(([, name, config]) => ({
    name,
    keys: [...config.matchAll(/`(\w+)`/g)].map(([, key]) => key).sort(),
  }));
  expect(rows).toEqual(
    policies.map(({ name, configSchema }) => ({ name, keys: Object.keys(configSchema?.properties ?? {}).sort() })),
  );
});

test("every supported Kubernetes version has an end-of-life date", () => {
  expect(Object.keys(endsOfLife)).toEqual(Object.keys(releases));
});

test("an untested version has no end-of-life date, but must meet the minimum", () => {
  const cluster = { type: "kubeadm-ha:index:KubeadmHosts", props: { kubernetesVersion: "1.38.0" } };
  expect(violationsOf({ "supported-version": { days: 30 } }, cluster)).toEqual([]);
  expect(violationsOf({ "supported-version": { minimum: "1.38.1" } }, cluster)).toHaveLength(1);
});
