import { expect, onTestFinished, test, vi } from "vitest";
import { inPools, openBackup } from "../../../../../cli/init/from-backup";
import { parseSettings, readBackup } from "../../../../../cli/lib/backups/archive";
import { findBackup, refuseAmbiguous } from "../../../../../cli/lib/backups/locate";
import { newestFirst } from "../../../../../cli/lib/backups/stored";
import { parseEncryption, renderEncryption } from "../../../../../cli/lib/new-stack/encryption";
import { withKeys } from "../../../../../cli/lib/new-stack/keys";
import { renderStack } from "../../../../../cli/lib/new-stack/new-stack";
import { certificatesIn } from "../../../../../components/util/certificates";
import { newAuthority } from "../../../../support/authority";
import type { Any } from "../../../../support/model";
import { fixturePath } from "../../../../support/releases/releases";
import { Sandbox } from "../../../../support/shell/sandbox";

const backups = (...names: string[]) => newestFirst(names.map((name): Any => ({ name })));
const [older, newer] = ["cp-3-20260101T000000Z-r9.tar.gz", "cp-1-20260301T000000Z-r2.tar.gz.age"];

test("backups are sorted by time, and other files are ignored", () => {
  expect(backups(older, `../${newer}`, `${newer}.partial`, newer)).toEqual([{ name: newer }, { name: older }]);
});

test("the newest backup is not chosen if it may be that of an empty replacement cluster", () => {
  expect(() => refuseAmbiguous(backups(older, newer), "2026-02-01T00:00:00Z")).toThrow(`${older} for the previous`);
  for (const created of ["", "2025-01-01T00:00:00Z", "2027-01-01T00:00:00Z"])
    expect(() => refuseAmbiguous(backups(older, newer), created)).not.toThrow();
});

test("the cluster's creation time is found although the first control-plane node is unreachable", async () => {
  const ssh = `[[ $* != *cp-1* ]] || exit 255
    echo '== kubeadm-ha'
    if grep -q creationTimestamp; then printf 2026-02-01T00:00:00Z; else printf 'file 1 /%s\\n' ${older} ${newer}; fi`;
  vi.stubEnv("PATH", `${new Sandbox({ ssh }).there}/bin:${process.env.PATH}`);
  onTestFinished(() => void vi.unstubAllEnvs());
  const machines = ["cp-1", "cp-2"].map((name) => ({ name, role: "control-plane", ssh: { host: name, user: "root" } }));
  await expect(findBackup("latest", { machines } as Any)).rejects.toThrow(`${older} for the previous`);
});

test("init refuses an archive without keys", async () => {
  const opened = openBackup(fixturePath("0.2", "backup.tar.gz"), { stack: "a", "backup-key": "unused" });
  await expect(opened).rejects.toThrow("lacks the cluster's keys or settings");
});

test("an archive cannot name a local file, and a truncated archive is refused", async () => {
  const sandbox = new Sandbox({});
  const { there } = sandbox;
  const script = `cd ${there}; echo format=1 >about; ln -s ${__filename} link; tar -czf a about link; head -c -9 a >cut`;
  sandbox.run(["-ec", script], { timeout: 10_000 });
  expect(await readBackup(`${there}/a`, "")).toEqual({ about: "format=1\n" });
  await expect(readBackup(`${there}/cut`, "")).rejects.toThrow("is damaged");
  const settings = (addon) =>
    JSON.stringify({ format: 1, secrets: [], config: { machines: {}, cluster: { addons: [addon] } } });
  expect(parseSettings(settings({ manifest: "" }), "a").format).toBe(1);
  expect(() => parseSettings(settings({ file: __filename }), "a")).toThrow("damaged");
});

test("an intermediate CA gets its issuers back", async () => {
  const ca = await newAuthority({ issuer: await newAuthority({ name: "CN=root" }) });
  const files = {
    "pki/etcd/ca.crt": certificatesIn(ca.certificate)[0],
    "pki/etcd/ca.key": ca.privateKey,
    "encryption.yaml": renderEncryption({ names: ["identity"], keys: [] }),
  };
  const config = {
    machines: { etcd: [{}] },
    cluster: { certificates: { mode: "kubeadm" } },
    authorities: { etcd: ca },
  };
  expect(withKeys(config, files).authorities).toEqual({ etcd: ca });
});

test.each([
  [["secrets", "configmaps"], { identity: {} }, "also covers configmaps"],
  [["secrets"], { kms: { name: "vault" } }, "uses the provider kms"],
])("encryption of %s with %j cannot be imported", (resources, provider, message) => {
  expect(parseEncryption({ resources: [{ resources, providers: [provider] }] })).toContain(message);
});

test("workers return to their pools by name, and then fill the vacant places", () => {
  const named = (...names) => names.map((name) => ({ name }));
  const old = [
    { name: "a", machines: named("a1") },
    { name: "b", machines: named("b1", "b2") },
  ];
  expect(inPools(named("b2", "x", "y", "z"), old)).toEqual([
    { name: "a", machines: named("x", "z") },
    { name: "b", machines: named("b2", "y") },
  ]);
});

test("no file of a new stack has a secret, and large values get their own files", () => {
  const addons = [
    { name: "a", manifest: "hunter1" },
    { name: "b", manifest: "public" },
  ];
  const config = {
    machines: { list: "x".repeat(99_999) },
    cluster: { addons, map: { "a.b": "hunter2" } },
    importedKeys: { serviceAccount: "hunter3" },
  };
  const paths = [
    ["cluster", "addons", 0, "manifest"],
    ["cluster", "map", "a.b"],
  ];
  const { texts, secrets } = renderStack({ name: "new", config, sshKeys: {}, secrets: paths });
  expect(Object.keys(texts)).toEqual([
    "stacks/new/addons/b.yaml",
    "stacks/new/machines.yaml",
    "stacks/Pulumi.new.yaml",
  ]);
  expect(JSON.stringify(texts)).not.toContain("hunter");
  expect(Object.fromEntries(secrets)).toEqual({
    "cluster.addons[0].manifest": "hunter1",
    'cluster.map["a.b"]': "hunter2",
    "importedKeys.serviceAccount": "hunter3",
  });
});
