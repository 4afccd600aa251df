import { copyFileSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { type Any, Lab } from "../support/cluster/lab";
import { S3 } from "../support/cluster/s3";
import { root } from "../support/place";
import { type Ended, output, poll, Running } from "../support/process";
import { hasVoters } from "./cluster/members";

const lab = new Lab("backup");
const s3 = new S3(9701);
const there = mkdtempSync(join(tmpdir(), "kubeadm-ha-backup-"));
const identity = join(there, "key");

/** Starts the kubeadm-ha CLI on this stack. */
function begin(...args: string[]): Running {
  const env = { ...process.env, STACK: lab.stack, PATH: `${join(lab.facts.bundle.path, "bin")}:${process.env.PATH}` };
  return new Running([join(root, "lab/kubeadm-ha"), ...args], { cwd: root, deadline: 1800, env });
}

/** Runs the kubeadm-ha CLI on this stack, and waits for it to exit. */
const command = (...args: string[]): Promise<Ended> => begin(...args).ended;

/** Copies the newest backup from S3 to a local file, because retention will delete it from S3. */
function newest(as: string): string {
  const [last] = s3.objects(lab.stack).slice(-1);
  const file = join(there, `${as}.tar.gz.age`);
  copyFileSync(last, file);
  return file;
}

const write = (name: string) => lab.kubectl(["create", "configmap", name, "--from-literal=word=here"]);
const names = async (kind: string) => {
  const { items } = await lab.get(kind);
  return items.map(({ metadata }: Any) => metadata.name);
};

/** Checks that the cluster can read a Secret from before the backup, and that its controllers and kubelets work. */
async function works(deployment: string): Promise<void> {
  await hasVoters(lab, lab.controlPlanes);
  expect((await lab.get("secret", "early")).data.word).toBe(Buffer.from("first").toString("base64"));
  await lab.kubectl(["wait", "--for=condition=Ready", "--timeout=180s", "nodes", "--all"], { deadline: 200 });
  expect((await names("nodes")).sort()).toEqual([...lab.controlPlanes].sort());
  await lab.kubectl(["create", "deployment", deployment, "--image=registry.k8s.io/pause:3.10.2", "--replicas=3"]);
  await lab.kubectl(["wait", "--for=condition=Available", "--timeout=180s", `deployment/${deployment}`], {
    deadline: 200,
  });
  // Each API server refreshes its address in the `kubernetes` Service only every 10 s, so poll.
  await poll("the API servers to be the endpoints of the Service", 60, async () => {
    const { items } = await lab.get("endpointslices", "-l=kubernetes.io/service-name=kubernetes");
    const addresses = items.flatMap(({ endpoints }: Any) => endpoints.flatMap((each: Any) => each.addresses));
    expect(addresses.sort()).toEqual(lab.configured.controlPlanes.map(({ address }: Any) => address).sort());
  });
}

describe("backup and restore", () => {
  beforeAll(async () => {
    await lab.begin();
    await output([join(lab.facts.bundle.path, "bin/age-keygen"), "-o", identity]);
    const [, recipient] = /public key: (\S+)/.exec(readFileSync(identity, "utf8")) ?? [];
    const copyTo = {
      url: `s3://${s3.bucket}/${lab.stack}`,
      endpoint: `http://${lab.gateway}:${s3.port}`,
      accessKeyId: s3.accessKeyId,
      secretAccessKey: s3.secretAccessKey,
    };
    const etcd = { quotaBackendBytes: 64 * 2 ** 20 };
    lab.configure({ cluster: { schedulable: true, etcd, backup: { recipients: [recipient], copyTo, keep: 2 } } });
    await lab.up();
    // The gateway's address exists only while a machine runs.
    await s3.start(lab.gateway);
    await lab.kubectl(["create", "secret", "generic", "early", "--from-literal=word=first"]);
  });
  afterAll(async () => {
    await s3.end();
    rmSync(there, { recursive: true, force: true });
    await lab.end();
  });

  const condition = async (name: string) => {
    const { status } = await lab.get("node", name);
    return status.conditions.find(({ type }: Any) => type === "EtcdBackupFailed");
  };
  const reported = (name: string) => lab.on(name, "cat /var/lib/kubeadm-ha/last-backup");

  test("backup saves every member, copies the encrypted archives to S3, and lists the newest backups", async () => {
    // The first backups may have run before the S3 server started.
    await poll("the first backups", 300, () => Promise.all(lab.controlPlanes.map(reported)));
    const first = s3.objects(lab.stack).length;
    await write("before");
    const { status, stdout, output } = await command("backup");
    expect(status, output).toBe(0);
    const [heading, ...rows] = stdout.trimEnd().split("\n");
    expect(heading).toMatch(/^MACHINE +AGE +REVISION +SIZE +FILE$/);
    expect(rows).toHaveLength(3);
    for (const row of rows)
      expect(row).toMatch(/^cp-\d +\d+s +\d+ +[\d.]+[KM] +\/var\/backups\/kubeadm-ha\/cp-\d-.*\.tar\.gz\.age$/);
    expect(s3.objects(lab.stack)).toHaveLength(first + 3);
    for (const name of lab.controlPlanes) {
      expect(await lab.on(name, "systemctl list-timers kubeadm-ha-backup.timer --no-legend")).toContain(
        "kubeadm-ha-backup",
      );
      expect(await reported(name)).toMatch(/^tried=.*\nerror=\nsaved=.*\nfile=.*\nrevision=\d+\nsize=\d+\n$/);
      expect(await condition(name)).toMatchObject({ status: "False", reason: "Saved" });
    }
    newest("good");
  });

  test("a failed copy to S3 is reported; later backups are copied, and old backups are deleted", async () => {
    const succeeded = () => lab.on("cp-1", "grep ^kubeadm_ha_backup_last /var/lib/kubeadm-ha/metrics/*backup.prom");
    const before = await succeeded();
    await s3.stop();
    const failed = await command("backup");
    expect(failed.status).toBe(1);
    expect(await succeeded()).toBe(before);
    expect(failed.output).toMatch(/cp-1: the backup exists only on cp-1\b.* copy to copy:backups\S* failed/);
    expect(await condition("cp-1")).toMatchObject({ status: "True", reason: "Failed" });
    expect(await reported("cp-1")).toMatch(/\nerror=the backup exists only on cp-1/);
    expect(await lab.on("cp-1", "cat /var/lib/kubeadm-ha/metrics/kubeadm-ha-backup.prom")).toContain(
      "kubeadm_ha_backup_failed 1\n",
    );
    await s3.start(lab.gateway);
    await lab.on("cp-1", "systemctl start kubeadm-ha-backup; systemctl start kubeadm-ha-backup");
    expect(await condition("cp-1")).toMatchObject({ status: "False" });
    expect(s3.objects(lab.stack).filter((file) => file.includes("/cp-1-"))).toHaveLength(2);
    expect((await lab.on("cp-1", "ls /var/backups/kubeadm-ha")).trim().split("\n")).toHaveLength(2);
  });

  test("restore refuses a truncated archive before it stops anything", async () => {
    const file = join(there, "damaged.tar.gz");
    const intact = await output(
      ["bash", "-c", `age -d -i "${identity}" "${join(there, "good.tar.gz.age")}" | base64 -w0`],
      {
        env: { ...process.env, PATH: `${join(lab.facts.bundle.path, "bin")}:${process.env.PATH}` },
      },
    );
    const bytes = Buffer.from(intact, "base64");
    writeFileSync(file, bytes.subarray(0, bytes.length / 2));
    const pid = await lab.on("cp-1", "pgrep -x kube-apiserver");
    const { status, output: printed } = await command("restore", file, "--yes");
    expect(status).not.toBe(0);
    expect(printed).toContain("nothing was changed");
    expect(await lab.on("cp-1", "pgrep -x kube-apiserver")).toBe(pid);
  });

  test("restore --undo reverts an interrupted restore without data loss, even if a machine is down", async () => {
    await write("meanwhile");
    const file = join(there, "good.tar.gz.age");
    const restore = begin("restore", file, "--backup-key", identity, "--yes");
    await poll("the restore to replace the data", 300, () =>
      expect(restore.output).toContain("restoring the etcd data"),
    );
    restore.crash();
    await restore.ended;
    await lab.kill("cp-3");
    const { status, output } = await command("restore", "--undo");
    expect(status, output).toBe(2);
    expect(output).toContain("cp-3: ");
    expect(await names("configmaps")).toContain("meanwhile");
    await lab.engine("container", "start", lab.container("cp-3"));
    await poll("sshd on cp-3 to start", 60, () => lab.on("cp-3", "systemctl is-active ssh"));
    const again = await command("restore", "--undo");
    expect(again.status, again.output).toBe(0);
    await works("undone");
    expect((await command("restore", "--undo")).output).toContain("nothing was changed");
  });

  test("restore --yes brings back deleted objects and removes objects that are newer than the backup", async () => {
    await write("after");
    await lab.kubectl(["delete", "configmap", "before"]);
    const file = join(there, "good.tar.gz.age");
    const tried = await command("restore", file, "--backup-key", identity);
    expect(tried.status, tried.output).toBe(0);
    expect(await names("configmaps")).toContain("after");
    const { status, output } = await command("restore", file, "--backup-key", identity, "--yes");
    expect(status, output).toBe(0);
    const { findings } = JSON.parse((await command("status", "--output", "json")).stdout);
    expect(findings.filter(({ kind }: Any) => ["component-down", "no-leader"].includes(kind))).toEqual([]);
    expect(await names("configmaps")).toEqual(expect.arrayContaining(["before"]));
    expect(await names("configmaps")).not.toContain("after");
    await works("rolled-back");
    await lab.up("--expect-no-changes");
  });

  test("defrag shrinks every member of a full etcd database, and etcd accepts writes again", async () => {
    const pki = "/etc/kubernetes/pki/etcd";
    const ctl = `etcdctl --cacert=${pki}/ca.crt --cert=${pki}/healthcheck-client.crt --key=${pki}/healthcheck-client.key`;
    // Overwrite a single key, so that compaction can free everything except the last revision.
    await lab.on(
      "cp-2",
      `head -c 750000 /dev/urandom | base64 -w0 >/tmp/value
      until grep -q 'space exceeded' /tmp/said; do ${ctl} put filler </tmp/value >/tmp/said 2>&1 || true; done`,
      {
        deadline: 300,
      },
    );
    await expect(write("refused")).rejects.toThrow("space exceeded");
    const { status, stdout, output } = await command("defrag");
    expect(status, output).toBe(0);
    expect(stdout.match(/^cp-\d: \d+ MiB before, now \d+ MiB$/gm)).toHaveLength(3);
    expect(stdout).toContain("etcd accepts writes again");
    await write("taken");
    expect((await command("defrag")).status).toBe(0);
  });

  test("restore --survivor recovers from the loss of two of three members, and one up replaces both", async () => {
    await write("latest");
    const written = await names("configmaps");
    await lab.kill("cp-1", "cp-3");
    const { status, output } = await command("restore", "--survivor", "cp-2");
    expect(status, output).toBe(0);
    await poll("the API", 60, async () => expect(await names("configmaps")).toContain("latest"));
    // If a lost machine starts again, it must not rejoin etcd, because its etcd member was removed.
    await lab.engine("container", "start", lab.container("cp-3"));
    await poll("the removed member to exit", 90, async () => {
      expect(await lab.on("cp-3", "cat /var/log/pods/kube-system_etcd-*/etcd/*.log | tail -n 200")).toMatch(
        /removed from the cluster|member has been removed/,
      );
    });
    expect((await lab.etcd("cp-2", "member", "list")).members).toHaveLength(1);
    for (const name of ["cp-1", "cp-3"]) await lab.lose(name);
    const urns = [await lab.urn("machines-cp-1"), await lab.urn("machines-cp-3")];
    await lab.up(...urns.flatMap((urn) => ["--replace", urn]));
    expect(await names("configmaps")).toEqual(expect.arrayContaining(written));
    await works("survived");
  });

  test("restore recovers the cluster on new machines after all control-plane nodes are lost", async () => {
    const urns = await Promise.all(lab.controlPlanes.map((name) => lab.urn(`machines-${name}`)));
    for (const name of lab.controlPlanes) await lab.lose(name);
    lab.configure({ cluster: { ...lab.config.cluster, generation: "2" } });
    await lab.up(...urns.flatMap((urn) => ["--replace", urn]));
    expect(await names("configmaps")).not.toContain("before");
    // `--identity` is the earlier name of `--backup-key`, and must keep working.
    const { status, output } = await command(
      "restore",
      join(there, "good.tar.gz.age"),
      "--identity",
      identity,
      "--yes",
    );
    expect(status, output).toBe(0);
    expect(await names("configmaps")).toContain("before");
    await works("anew");
  });
});
