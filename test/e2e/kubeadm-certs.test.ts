import { writeFileSync } from "node:fs";
import { describe, expect, test } from "vitest";
import { type Any, Lab } from "../support/cluster/lab";
import { readyNodes } from "./cluster/kubernetes";
import { refusesMode } from "./cluster/mode";
import { aCluster } from "./cluster/suite";

describe("a cluster with certificates.mode: kubeadm", () => {
  aCluster(new Lab("kubeadm-certs", "lab-kubeadm-certs"), {
    // The expected SSH logins per machine. Compared with cluster.test.ts, every control-plane node also downloads the
    // certificates. cp-1 also creates the CA, uploads the certificates, signs the admin certificate and revokes the
    // upload. The worker gets the script archive, and runs prepare, software, join, rollout and node name.
    dials: { "cp-1": 23, "cp-2": 11, "cp-3": 11, "lb-1": 4, "worker-1": 6 },
    keys: 6,
    besides: keepsAuthorities,
  });
});

/** Tests that the CA keys exist only on the control-plane nodes. */
function keepsAuthorities(lab: Lab): void {
  const files = ["ca.key", "front-proxy-ca.key", "etcd/ca.key", "sa.key"];
  let state: string;

  test("the state has no CA key, and has the same CA certificate as the machines", async () => {
    state = (await lab.pulumi("stack", "export", "--show-secrets")).stdout;
    for (const file of files) {
      const pem = await lab.on("cp-1", `cat /etc/kubernetes/pki/${file}`);
      for (const text of marks(pem)) expect(state.includes(text), file).toBe(false);
    }
    const certificate = await lab.on("cp-1", "cat /etc/kubernetes/pki/ca.crt");
    expect(marks(certificate).some((text) => state.includes(text))).toBe(true);
  });

  test("every control-plane node has the same CA keys, and workers have no keys", async () => {
    const digest = `cd /etc/kubernetes/pki && cat ${files.join(" ")} | sha256sum`;
    const digests = await Promise.all(lab.controlPlanes.map((name) => lab.on(name, digest)));
    expect(new Set(digests).size).toBe(1);
    for (const worker of lab.workers)
      expect((await lab.on(worker, "find /etc/kubernetes -name '*.key'")).trim()).toBe("");
  });

  test("the bootstrap token, the uploaded certificates and the join files are deleted after the joins", async () => {
    const { items } = await lab.get("secrets", "-n", "kube-system");
    expect(items.map(({ metadata }: Any) => metadata.name)).not.toContain("kubeadm-certs");
    expect(items.filter(({ type }: Any) => type === "bootstrap.kubernetes.io/token")).toEqual([]);
    for (const machine of [...lab.controlPlanes, ...lab.workers])
      expect(
        (
          await lab.on(machine, "find /etc/kubernetes /run/kubeadm-ha -name '*discovery*' -o -name download.yaml")
        ).trim(),
      ).toBe("");
  });

  test("an update that resumes a join replaces the expired credentials", async () => {
    const workerPools = [...lab.configured.workerPools, { name: "late", machines: [lab.another("late-1", 39)] }];
    const undo = lab.configure({ machines: { workerPools } });
    await lab.up("--exclude", "**-late-1-join", "--exclude-dependents");
    const tokens = ["secrets", "-n=kube-system", "--field-selector=type=bootstrap.kubernetes.io/token"];
    expect(await lab.kubectl(["delete", ...tokens])).toContain("deleted");
    await lab.up();
    expect(await readyNodes(lab)).toContain("late-1");
    expect((await lab.get(...tokens)).items).toEqual([]);
    await lab.up("--expect-no-changes");
    undo();
    await lab.up();
  });

  test("an update renews the kubeconfig when it is due", async () => {
    const before = lab.client.cert;
    const { stdout } = await lab.pulumi("stack", "export", "--show-secrets");
    const file = `${lab.kubeconfig}.state`;
    writeFileSync(
      file,
      stdout.replace(/(\\"due\\":)[\d.e+]+/, (_, key) => `${key}1`),
    );
    expect((await lab.pulumi("stack", "import", "--file", file)).status).toBe(0);
    await lab.up();
    expect(lab.client.cert).not.toEqual(before);
    await lab.up("--expect-no-changes");
  });

  refusesMode(lab, "pulumi");

  test("the refused mode change leaves no CA resource in the state", async () => {
    expect((await lab.pulumi("stack", "export", "--show-secrets")).stdout).not.toContain("SelfSignedCert");
  });

  test("after all nodes are lost, new machines use the CAs that are copied from a backup", async () => {
    const lost = [...lab.controlPlanes, ...lab.workers];
    const urns = await Promise.all(lost.map((name) => lab.urn(`machines-${name}`)));
    const all = `${files.join(" ")} ca.crt front-proxy-ca.crt etcd/ca.crt sa.pub`;
    const digest = `cd /etc/kubernetes/pki && cat ${all} | sha256sum`;
    const before = await lab.on("cp-1", digest);
    const backup = await lab.on("cp-1", `tar -C /etc/kubernetes/pki -c ${all} | base64 -w0`);
    for (const name of lost) await lab.lose(name);
    lab.configure({ cluster: { generation: "2" } });
    const targets = urns.flatMap((urn) => ["--target-replace", urn]);
    const replaced = await lab.pulumi("up", "--yes", "--skip-preview", ...targets);
    // This run replaces the machines and then fails as expected, because the new machines do not form a cluster yet.
    expect(replaced.output).toContain("no machine could run this step");
    const shared = "/var/lib/kubeadm-ha/shared";
    await lab.on("cp-1", `umask 077; mkdir -p ${shared}; base64 -d | tar -C ${shared} -x`, { input: backup });
    await lab.up();
    for (const name of lab.controlPlanes) expect(await lab.on(name, digest)).toBe(before);
  });
}

/** Returns two substrings for finding a leaked PEM file: one from its text, and one from its base64 encoding. */
function marks(pem: string): string[] {
  const lines = pem.split("\n").filter((line) => line.length >= 40);
  return [lines[lines.length - 1], Buffer.from(pem).toString("base64").slice(100, 180)];
}
