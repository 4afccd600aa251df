import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { type Any, Lab } from "../support/cluster/lab";
import { root } from "../support/place";
import { type Ended, output, run } from "../support/process";
import { fixturePath, hasFixture, readFixture, releases } from "../support/releases/releases";
import { hasFrozenData, runsPods } from "./previous-release/frozen-backup";
import { provideVersions } from "./upgrade/versions";

// Follows "Recover from the loss of all machines" in docs/recovery.md. It uses the CAs and keys from an earlier release's
// state, new machines, and the archive that the earlier release wrote.

/** The part of the backed-up cluster's state that a restore needs. */
interface BackupKeys {
  stack: string;
  kubernetesVersion: string;
  resources: Any[];
}

describe.each(releases.filter((version) => hasFixture(version, "backup-keys")))("a backup of release %s", (version) => {
  const lab = new Lab("old-backup");
  const archive = fixturePath(version, "backup.tar.gz");
  const scratch = mkdtempSync(join(tmpdir(), "kubeadm-ha-old-backup-"));

  const command = (...args: string[]): Promise<Ended> =>
    run([join(root, "lab/kubeadm-ha"), ...args], { env: { ...process.env, STACK: lab.stack }, deadline: 1200 });

  async function pulumi(...args: string[]): Promise<string> {
    const { status, stdout, output } = await lab.pulumi(...args);
    expect(status, output).toBe(0);
    return stdout;
  }

  async function importKeys({ stack, resources }: BackupKeys): Promise<void> {
    // The refresh creates an empty Pulumi state that uses the lab's secrets provider.
    await pulumi("refresh", "--yes", "--skip-preview");
    const state = JSON.parse(await pulumi("stack", "export"));
    state.deployment.resources = JSON.parse(JSON.stringify(resources).replaceAll(stack, lab.stack));
    writeFileSync(join(scratch, "state.json"), JSON.stringify(state));
    await pulumi("stack", "import", "--file", join(scratch, "state.json"));
  }

  beforeAll(async () => {
    const keys = readFixture<BackupKeys>(version, "backup-keys");
    await provideVersions(keys.kubernetesVersion);
    await lab.begin();
    lab.configure({ cluster: { kubernetesVersion: keys.kubernetesVersion, schedulable: true } });
    await importKeys(keys);
    await lab.up();
    // Restored pods connect to the old cluster's endpoint at first. That traffic must not leave these machines.
    for (const name of lab.controlPlanes) await lab.on(name, "ip route add unreachable 10.89.0.0/16");
  }, 5_400_000);
  afterAll(async () => {
    rmSync(scratch, { recursive: true, force: true });
    await lab.end();
  });

  test("a new archive records its format, and a newer format is refused before anything stops", async () => {
    const saved = await command("backup");
    expect(saved.status, saved.output).toBe(0);
    const about = await lab.on("cp-1", 'tar -xzOf "$(ls -t /var/backups/kubeadm-ha/*.tar.gz | head -n 1)" ./about');
    expect(about).toMatch(/^format=\d+$/m);

    const edit = `mkdir newer && tar -C newer -xzf "$0" && sed -i '/^format=/d' newer/about &&
      echo format=999 >>newer/about && tar -C newer -czf newer.tar.gz .`;
    await output(["bash", "-c", edit, archive], { cwd: scratch });
    const processes = (): Promise<string[]> =>
      Promise.all(lab.controlPlanes.map((name) => lab.on(name, "pgrep -x 'etcd|kube-apiserver'")));
    const before = await processes();
    const refused = await command("restore", join(scratch, "newer.tar.gz"), "--yes");
    expect(refused.status, refused.output).toBe(2);
    expect(refused.output).toContain("the backup has archive format 999");
    expect(await processes()).toEqual(before);
  });

  test("is restored with its ConfigMap and its encrypted Secret", async () => {
    await lab.kubectl(["create", "configmap", "newer"]);
    const restored = await command("restore", archive, "--yes");
    expect(restored.status, restored.output).toBe(0);
    await hasFrozenData(lab, version);
    expect(await lab.kubectl(["get", "configmap", "newer", "--ignore-not-found"])).toBe("");
  });

  test("the restored cluster runs flannel, CoreDNS and new pods", async () => {
    await runsPods(lab);
    await lab.up("--expect-no-changes");
  });
});
