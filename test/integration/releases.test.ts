import { createPrivateKey, X509Certificate } from "node:crypto";
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, describe, expect, onTestFinished, test, vi } from "vitest";
import { z } from "zod";
import { openBackup } from "../../cli/init/from-backup";
import { withKeys } from "../../cli/lib/new-stack/keys";
import * as components from "../../components";
import packageJson from "../../package.json";
import { packageSchema } from "../../plugin/schema";
import { configSchema } from "../../stacks/program/schema";
import type { Any } from "../support/model";
import { labEnvironment, root } from "../support/place";
import { run } from "../support/process";
import type { Plan } from "../support/pulumi/plan";
import { runCommandCases } from "../support/releases/command-results";
import { machineNames, stepIds } from "../support/releases/machine-names";
import { publicNames } from "../support/releases/public-names";
import {
  encryptedBackups,
  FrozenStack,
  fixturePath,
  hasFixture,
  readFixture,
  readList,
  releases,
} from "../support/releases/releases";
import { configurationBreaks, packageBreaks } from "../support/releases/schema-breaks";
import { changedTriggers } from "../support/releases/triggers";

// Checks the compatibility promises of docs/releases.md against frozen fixtures. This file must not use snapshots:
// `vitest -u` would accept a break. If a test fails, fix the code, not the fixture.

async function open(version: string, name: string): Promise<FrozenStack> {
  const stack = await FrozenStack.open(version, name);
  onTestFinished(() => stack.end());
  return stack;
}

/** Whether an update must keep this resource: a key, a CA, `kubeadm init`, or a Command that has a delete command. */
function mustSurvive({ urn, type, inputs }: Any): boolean {
  return /^tls:.*:(PrivateKey|SelfSignedCert)$/.test(type) || urn.endsWith("-init") || inputs?.delete !== undefined;
}

/** Returns the preview operations that delete or replace a resource for which `mustSurvive` is true. */
function destructiveSteps({ steps }: Plan): string[] {
  return steps
    .filter(({ op, oldState }) => ["delete", "replace"].includes(op) && mustSurvive(oldState))
    .map(({ op, urn }) => `${op} ${urn.split("::").pop()}`);
}

async function expectHarmlessPreview(stack: FrozenStack): Promise<Plan> {
  const plan = await stack.preview("--show-secrets");
  expect(destructiveSteps(plan)).toEqual([]);
  // Count the kept resources too. If `pulumi stack import` had lost resources, the check above would still pass.
  const kept = plan.steps.filter(({ op, oldState }) => ["same", "update"].includes(op) && mustSurvive(oldState));
  expect(kept).toHaveLength(stack.fixture.state.deployment.resources.filter(mustSurvive).length);
  // Only a new cluster starts CoreDNS before its nodes have been updated and removed.
  const order = plan.steps.flatMap(({ urn, newState }) => (newState && urn.match(/roster-settle$|dns-place$/)) ?? []);
  expect([...new Set(order)]).toEqual(["roster-settle", "dns-place"]);
  return plan;
}

const controlPlanes = ["cp-1", "cp-2", "cp-3"];
const etcd = ["etcd-1", "etcd-2", "etcd-3"];
const balancers = ["lb-1", "lb-2"];
const onEach = (machines: string[], step: string, ...changes: string[]) =>
  machines.flatMap((name) => changes.map((change) => `${step.replace("*", name)}: ${change}`));

// Up to 0.3, the scripts that stay installed were input files or had a manual revision.
const approver = (cluster: string) => [
  `${cluster}-rollout-control-plane-settings: trigger 0`,
  ...onEach(controlPlanes, `${cluster}-rollout-*`, "removed file approver/approve.sh", "trigger 3"),
];
const backup = [
  "prod-rollout-etcd-settings: trigger 0",
  ...onEach(
    [...controlPlanes, ...etcd],
    "prod-rollout-*",
    "removed file snapshots/backup.sh",
    "content of snapshots/kubeadm-ha-backup.service",
  ),
  ...onEach(etcd, "prod-rollout-*", "trigger 3"),
];
const checks = (cluster: string, machines: string[]) =>
  onEach(
    machines,
    `${cluster}-*-configure`,
    "removed file check.sh",
    "trigger 4",
    "new file witnesses",
    "content of keepalived.conf",
  );
const renewal = (cluster: string, machines: string[]) =>
  onEach(machines, `${cluster}-maintenance-*-renewal`, "trigger 3");
// These steps install scripts, and rerun when the code of those scripts changes.
const scripts = (cluster: string, members: string[], balancing: string[]) => [
  ...onEach(members, `${cluster}-*-scripts`, "trigger 3"),
  ...renewal(cluster, members),
  ...onEach([...new Set([...members, ...balancing])], `${cluster}-maintenance-*-protect`, "trigger 3"),
  ...onEach(balancing, `${cluster}-*-configure`, "trigger 4"),
];

/**
 * The Command triggers that were changed on purpose since each release. Each entry makes Pulumi rerun that Command on
 * every existing cluster.
 */
const intendedChanges: Record<string, Record<"stack" | "library", string[]> | undefined> = {
  "0.2": {
    stack: ["test-network-flannel: trigger 0", ...approver("test"), ...checks("test", balancers)],
    library: ["prod-network-flannel: trigger 0", ...approver("prod"), ...backup, ...checks("prod", balancers)],
  },
  "0.3": {
    stack: [...approver("test"), ...checks("test", balancers), ...renewal("test", controlPlanes)],
    library: [
      ...approver("prod"),
      ...backup,
      ...checks("prod", controlPlanes),
      ...onEach(controlPlanes, "prod-*-configure", "removed file check-node.sh", "content of haproxy.cfg"),
      ...renewal("prod", [...controlPlanes, ...etcd]),
    ],
  },
  "0.4": {
    stack: [...scripts("test", controlPlanes, balancers), "test-dns-place: trigger 1"],
    library: [
      ...scripts("prod", [...controlPlanes, ...etcd], controlPlanes),
      "prod-recovery-keys: trigger 0",
      "prod-dns-place: trigger 1",
    ],
  },
  "0.5": {
    stack: [...scripts("test", controlPlanes, []), ...onEach(balancers, "test-maintenance-*-protect", "trigger 3")],
    library: scripts("prod", [...controlPlanes, ...etcd], []),
  },
};

/** Asserts that only the intended Command triggers changed. Skips version 0.1, which had different Commands. */
function expectSameTriggers(plan: Plan, version: string, name: "stack" | "library"): void {
  if (version !== "0.1") expect(changedTriggers(plan)).toEqual([...(intendedChanges[version]?.[name] ?? [])].sort());
}

async function expectHarmlessUpdate(stack: FrozenStack): Promise<void> {
  const outputs = async (): Promise<Any> => JSON.parse(await stack.pulumi("stack", "output", "--json"));
  const before = await outputs();
  await stack.up();
  expect(stack.machines.scripts.filter((script) => /leave|pools/.test(script))).toEqual([]);
  expect(await outputs()).toMatchObject(before);
}

let names: Set<string>;
beforeAll(async () => {
  names = new Set(await publicNames(root));
});

/** These are flags of `pulumi preview`. The frozen lists took them from the pipelines in the usage lines. */
const pulumiFlags = ["command picture --json", "command picture --show-sames", "command plan --show-sames"];

test("every release has fixtures", () => {
  const changelog = readFileSync(join(root, "CHANGELOG.md"), "utf8");
  expect(releases).toEqual(expect.arrayContaining(["0.1", "0.2", ...(changelog.match(/(?<=^## )\d+\.\d+/gm) ?? [])]));
  expect(encryptedBackups).toEqual(expect.arrayContaining(["0.4", "0.5"]));
});

test("the public types compile without skipLibCheck and esModuleInterop", async () => {
  const flags = "--noEmit --strict --module commonjs --moduleResolution node10 --target es2020 --types node";
  const entries = ["dist/components/index.d.ts", "dist/components/aws.d.ts"];
  const tsc = join(root, "node_modules/.bin/tsc");
  const { status, output } = await run([tsc, ...flags.split(" "), ...entries], { cwd: root, deadline: 300 });
  expect(status, output).toBe(0);
});

describe.each(releases)("release %s", (version) => {
  test("its exports, members, commands and flags still exist", () => {
    expect(readList(version, "names").filter((name) => !names.has(name) && !pulumiFlags.includes(name))).toEqual([]);
  });

  if (version !== "0.1")
    test("its paths, units, ConfigMaps and annotations on machines keep their names", () => {
      expect(machineNames(root)).toEqual(expect.arrayContaining(readList(version, "machine-names")));
    });

  if (version !== "0.1")
    test("its steps keep the IDs that name their locks", () => {
      expect(stepIds()).toEqual(expect.arrayContaining(readList(version, "step-ids")));
    });

  test("the current configuration schema is backward compatible", () => {
    const current = z.toJSONSchema(configSchema, { io: "input" });
    expect(configurationBreaks(readFixture(version, "configuration-schema"), current)).toEqual([]);
  });

  if (hasFixture(version, "package-schema"))
    test("the current package schema is backward compatible", () => {
      const current = packageSchema(root, packageJson, components);
      expect(packageBreaks(readFixture(version, "package-schema"), current)).toEqual([]);
    });

  test("its stack keeps its outputs, and loses no machine, key or CA in a preview or an update", async () => {
    const stack = await open(version, "stack");
    expectSameTriggers(await expectHarmlessPreview(stack), version, "stack");
    await expectHarmlessUpdate(stack);
  });

  // The last test of this file covers the programs of version 0.1.
  if (version !== "0.1")
    test("its sample programs compile, and a preview removes and replaces no machine, key or CA", async () => {
      expectSameTriggers(await expectHarmlessPreview(await open(version, "library")), version, "library");
    });
});

test("the commands keep the exit codes and JSON fields of every release from 0.5 on", async () => {
  const recorded = releases.filter((version) => existsSync(fixturePath(version, "command-results.txt")));
  expect(recorded).toEqual(releases.filter((version) => !/^0\.[1-4]$/.test(version)));
  const facts = new Set(recorded.flatMap((version) => readList(version, "command-results")));
  const frozen = [...facts].map((fact) => ({ fact, name: fact.split(": ")[0] }));
  for (const [name, now] of await runCommandCases(root, [...new Set(frozen.map(({ name }) => name))])) {
    const lost = frozen.filter((each) => each.name === name && !now.facts.includes(each.fact)).map(({ fact }) => fact);
    expect.soft(lost, `${now.facts[0]}\n${now.output}`).toEqual([]);
  }
});

test.each(encryptedBackups)(
  "the encrypted backup of release %s has the keys and settings of a stack",
  async (version) => {
    const { bundle } = JSON.parse(readFileSync((await labEnvironment("test")).KUBEADM_HA_LAB, "utf8"));
    vi.stubEnv("PATH", `${process.env.PATH}:${bundle.path}/bin`);
    onTestFinished(() => vi.unstubAllEnvs());
    const flags = { "backup-key": fixturePath(version, "backup-identity.txt") };
    const { files, settings } = await openBackup(fixturePath(version, "backup.tar.gz.age"), flags);
    const { cluster, authorities } = withKeys(settings.config, files);
    expect(new X509Certificate(files["pki/ca.crt"]).checkPrivateKey(createPrivateKey(files["pki/ca.key"]))).toBe(true);
    expect(JSON.stringify(authorities)).toContain(JSON.stringify(files["pki/ca.key"]));
    expect(cluster.addons).toMatchObject([
      { name: "sealed", manifest: expect.stringContaining(`release: "${version}"`) },
    ]);
    expect(configSchema.shape.cluster.safeParse(cluster).error).toBeUndefined();
  },
);

test("a preview of a 0.1 stack whose host keys have comments removes and replaces no machine", async () => {
  await expectHarmlessPreview(await open("0.1", "stack-key-comments"));
});

test("a 0.1 program compiles and removes no machine, and its `incarnation` still identifies a machine", async () => {
  const stack = await open("0.1", "library");
  await expectHarmlessPreview(stack);
  await expectHarmlessUpdate(stack);
  expect(stack.machines.scripts).toContain("rollout/control-plane.sh");

  // Changing the disk must replace a resource. This also proves that `destructiveSteps` can detect a replacement.
  stack.config["lb-1-disk"] = "disk-2";
  expect(destructiveSteps(await stack.preview())).toEqual(["replace prod-virtual-address-lb-1-farewell"]);
});
