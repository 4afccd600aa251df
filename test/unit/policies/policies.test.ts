import type { ResourceValidationArgs } from "@pulumi/policy";
import { register } from "ts-node";
import { afterEach, beforeAll, expect, test, vi } from "vitest";
import releases from "../../../components/kubeadm/versions/releases.json";
import { policies } from "../../../policies/policies";
import { endsOfLife } from "../../../policies/versions";
import { textOf } from "../../support/docs";
import type { Any } from "../../support/model";
import { kubernetes } from "../../support/place";
import { recordStack } from "../../support/pulumi/urns";

// test/integration/policies.test.ts has the engine ask them.

beforeAll(() => {
  // The program loads its part on AWS by a `require` of its own, which knows nothing of vitest.
  register({ transpileOnly: true });
});
afterEach(() => void vi.useRealTimers());

/** What policies say of a program's resources, asked of each in the order in which the engine gets them. */
async function violations(file: string, change: (config: Any) => void = () => {}, config: Any = {}): Promise<string[]> {
  const { requests } = await recordStack(`Pulumi.${file}.yaml`, (from) => {
    const changed = structuredClone(from);
    change(changed);
    return changed;
  });
  return requests.flatMap((request) =>
    judged(config, {
      type: request.getType(),
      name: request.getName(),
      props: request.getObject()?.toJavaScript() ?? {},
      opts: { protect: request.getProtect(), parent: request.getParent() },
    }),
  );
}

/** What they say of one. */
function judged(config: Any, resource: object): string[] {
  const found: string[] = [];
  for (const { name, validateResource } of policies) {
    const args = { ...resource, getConfig: () => config[name] ?? {} } as ResourceValidationArgs;
    if (typeof validateResource === "function")
      void validateResource(args, (message) => found.push(`${name}: ${message}`));
  }
  return found;
}

const sound = ({ cluster }: Any) => Object.assign(cluster, { protect: true, backup: {} });
const zoned =
  (...zones: string[]) =>
  (config: Any) => {
    sound(config);
    for (const [i, zone] of zones.entries()) config.machines.controlPlanes[i].zone = zone;
  };

test("a cluster on AWS over three zones, with backups, breaks none", async () => {
  expect(await violations("aws.example", sound)).toEqual([]);
  expect(await violations("aws-external-etcd.example", sound)).toEqual([]);
});

test("the lab breaks those that it is not meant for", async () => {
  const broken = await violations("lab-external-etcd");
  expect(broken.map((each) => each.split(":")[0]).sort()).toEqual([
    ...Array(3).fill("protected-authorities"),
    "spread-zones",
  ]);
});

test.each<[string, string, (config: Any) => void, Any, string]>([
  [
    "too few voters for a team",
    "lab",
    zoned("a", "b", "c"),
    { "odd-voters": { minimum: 5 } },
    "odd-voters: there are 3 control planes (cp-1, cp-2, cp-3); expected: an odd number, 5 or more",
  ],
  [
    "two of three in a zone",
    "lab",
    zoned("a", "b", "a"),
    {},
    "spread-zones: with zone a 2 of 3 control planes are lost (cp-1, cp-3), and with them etcd's quorum; expected: 1 at most in a zone",
  ],
  [
    "a machine without a zone",
    "lab",
    zoned("a", "b"),
    {},
    "spread-zones: no zone is known of cp-3; expected: `zone` of each machine",
  ],
  [
    "an API for everybody",
    "aws-external-etcd.example",
    (config) => {
      sound(config);
      config.machines.apiCidrs = ["0.0.0.0/0"];
    },
    {},
    "closed-api: 0.0.0.0/0 reaches the API, and that is everybody; expected: `apiCidrs` with the ranges of those who use it",
  ],
  [
    "Secrets in clear",
    "aws.example",
    (config) => {
      sound(config);
      config.cluster.security = { encryption: { keys: ["identity", "key-1"] } };
    },
    {},
    "encrypted-secrets: security.encryption.keys begins with identity, which writes Secrets in clear; expected: a key first",
  ],
  [
    "backups that stay where they are",
    "aws.example",
    sound,
    { backups: { copied: true } },
    "backups: backups stay on the machines that they are of; expected: `backup.copyTo`, a place off them",
  ],
  [
    "an old version",
    "aws.example",
    sound,
    { "supported-version": { minimum: "1.99.0" } },
    `supported-version: Kubernetes ${kubernetes} is older than 1.99.0; expected: that, or later`,
  ],
])("%s", async (_, file, change, config, message) => {
  expect(await violations(file, change, config)).toEqual([message]);
});

test("a version that gets no more fixes, or soon none", () => {
  const cluster = { type: "kubeadm-ha:index:KubeadmHosts", props: { kubernetesVersion: "1.36.3" } };
  vi.useFakeTimers({ now: Date.parse("2027-06-01") });
  expect(judged({}, cluster)).toEqual([]);
  const ended = [
    "supported-version: Kubernetes 1.36.3 gets no more fixes from 2027-06-28 on; expected: a later minor version by now",
  ];
  expect(judged({ "supported-version": { days: 30 } }, cluster)).toEqual(ended);
  vi.setSystemTime(Date.parse("2027-06-28"));
  expect(judged({}, cluster)).toEqual(ended);
});

test("docs/policies.md has each of them, and what may be configured of it", () => {
  const rows = [...textOf("docs/policies.md").matchAll(/^\| `([\w-]+)` \|.*\|(.*)\|$/gm)].map(([, name, config]) => ({
    name,
    keys: [...config.matchAll(/`(\w+)`/g)].map(([, key]) => key).sort(),
  }));
  expect(rows).toEqual(
    policies.map(({ name, configSchema }) => ({ name, keys: Object.keys(configSchema?.properties ?? {}).sort() })),
  );
});

test("every version that is supported here has its end", () => {
  expect(Object.keys(endsOfLife)).toEqual(Object.keys(releases));
});
