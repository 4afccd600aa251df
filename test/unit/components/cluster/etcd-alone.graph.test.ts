import { beforeAll, expect, test } from "vitest";
import { ExternalEtcd, type ExternalEtcdArgs, InstallMode } from "../../../../components";
import { newAuthority } from "../../../support/authority";
import { hostKey, sshKey } from "../../../support/fixtures";
import { type Registration, recordProgram, resolved } from "../../../support/pulumi/graph";
import { errorLines, problem, report } from "./validation/expected";

const ssh = { privateKey: sshKey, hostKey };
const machine = (host: number) => ({ name: `etcd-${host}`, address: `10.0.0.${host}`, ssh });
const machines = [1, 2, 3].map(machine);

let graph: Registration[];
let outputs: Record<string, { value: unknown; secret: boolean }>;

beforeAll(async () => {
  graph = await recordProgram(
    async () => {
      const etcd = new ExternalEtcd("store", { machines, etcd: { snapshotCount: 5000 } });
      const { endpoints, caCertificate, clientCertificate, clientKey } = etcd;
      const all = Object.entries({ endpoints, caCertificate, clientCertificate, clientKey });
      outputs = Object.fromEntries(
        await Promise.all(all.map(async ([key, output]) => [key, await resolved<unknown>(output)])),
      );
    },
    { config: {} },
  );
});

const step = (name: string) => {
  const found = graph.filter((r) => r.name === name && r.type.startsWith("command:"));
  expect(found, `exactly one step ${name}`).toHaveLength(1);
  return found[0];
};

test("a standalone ExternalEtcd registers the etcd steps and no Kubernetes steps", () => {
  const ofEach = (names: (machine: string) => string[]) => machines.flatMap(({ name }) => names(name));
  expect(
    graph
      .filter((r) => r.type.startsWith("command:"))
      .map((r) => r.name)
      .sort(),
  ).toEqual(
    [
      "store-etcd-init",
      "store-members-list",
      "store-members-prune",
      "store-etcd-dissolve",
      "store-rollout-etcd-settings",
      ...ofEach((name) => [
        `store-${name}-prepare`,
        `store-${name}-stage`,
        `store-${name}-leave`,
        `store-${name}-join`,
        `store-${name}-scripts`,
        `store-rollout-${name}`,
      ]),
    ].sort(),
  );
  const components = graph.filter((r) => r.parent === "store" && r.type.startsWith("kubeadm-ha:"));
  expect(components.map((r) => `${r.type.split(":")[2]} ${r.name}`).sort()).toEqual([
    "EtcdCertificates store-etcd-pki",
    "EtcdCluster store",
    ...ofEach((name) => [`EtcdSoftware store-${name}`]),
    ...ofEach((name) => [`Host store-${name}`]),
    "Members store-members",
    "Rollout store-rollout",
    "StateRecord store-etcd-record",
    "StateRecord store-rollout-revisions-record",
  ]);
});

test("updates the members one at a time, after the unlisted members have been removed", () => {
  const waits = (name: string) => step(name).dependencies.filter((each) => !/-pki-|-settings$/.test(each));
  expect(waits("store-members-prune")).toEqual(
    expect.arrayContaining(machines.map(({ name }) => `store-${name}-join`)),
  );
  expect(waits("store-rollout-etcd-1")).toContain("store-members-prune");
  expect(waits("store-rollout-etcd-3")).toEqual(["store-rollout-etcd-2"]);
  expect(step("store-etcd-2-join").clear.stdin).toContain("--snapshot-count=5000");
});

test("outputs the etcd client settings for kubeadm, and marks only the key as secret", () => {
  expect(outputs).toEqual({
    endpoints: { value: machines.map(({ address }) => `https://${address}:2379`), secret: false },
    caCertificate: { value: expect.stringContaining("CERTIFICATE store-etcd-pki-ca"), secret: false },
    clientCertificate: { value: "CERTIFICATE store-etcd-pki-apiserver-client", secret: false },
    clientKey: { value: "KEY store-etcd-pki-apiserver-client-key", secret: true },
  });
});

test("protects the CA by default, rejects retainOnDelete, and accepts a custom CA", async () => {
  const protectedNames = (all: Registration[]) => all.filter((r) => r.protect).map((r) => r.name);
  expect(protectedNames(graph).sort()).toEqual([
    "store-etcd-dissolve",
    "store-etcd-pki-ca",
    "store-etcd-pki-ca-key",
    "store-etcd-record",
    "store-rollout-revisions-record",
  ]);
  const record = (args: Partial<ExternalEtcdArgs>) =>
    recordProgram(async () => void new ExternalEtcd("store", { machines, ...args }), { config: {} });
  expect(protectedNames(await record({ protect: false }))).toEqual([]);
  // Command resources must not inherit the `protect` option, because Pulumi reruns a Command by replacing it.
  const withProtect = () => new ExternalEtcd("store", { machines }, { protect: true });
  expect(protectedNames(await recordProgram(withProtect, { config: {} }))).toEqual(protectedNames(graph));
  const withRetain = () => new ExternalEtcd("store", { machines }, { retainOnDelete: true });
  expect(withRetain).toThrow("retainOnDelete is not supported");
  const own = await record({ authority: await newAuthority() });
  expect(own.filter((r) => r.type.includes("SelfSigned"))).toEqual([]);
  expect(own.filter((r) => r.type.includes("LocallySigned"))).toHaveLength(8);
});

test("reports all invalid arguments at once, using ExternalEtcd's own argument names", () => {
  const create = (args: ExternalEtcdArgs) => () => new ExternalEtcd("store", args);
  const invalid = create({
    machines: [machine(1), machine(1)],
    install: { mode: InstallMode.Packages, etcdArchive: "etcd.tar.gz" },
    etcd: { dataDir: "/etc/etcd" },
    certificates: { validityDays: 40_000 },
    authority: { certificate: "ca.crt", privateKey: Promise.resolve("KEY") },
  });
  expect(errorLines(invalid)).toEqual(
    report(
      [
        problem("authority.certificate", '"ca.crt"', "file path"),
        problem("certificates.validityDays", "40000", "1 to 36500"),
        problem("etcd.dataDir", '"/etc/etcd"', "not writable"),
        problem("install.etcdArchive", '"etcd.tar.gz"', "absolute file path", "URL"),
        problem("install.etcdArchiveSha256", '""', "not a SHA-256"),
        problem("machines", "2 etcd machines", "3, 5 or 7"),
        problem("machines[1].address", '"10.0.0.1"', "already used by machines[0]"),
        problem("machines[1].name", '"etcd-1"', "already used by machines[0]"),
      ],
      'ExternalEtcd "store"',
    ),
  );
  expect(create({ machines: [] })).toThrow(problem("machines", "0 etcd machines", "3, 5 or 7"));
});
