import { copyFileSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, onTestFailed, test } from "vitest";
import { stringify } from "yaml";
import { releaseOf } from "../../components/kubeadm/versions/supported";
import { labInstall, labOptions } from "../../lab/machines/facts";
import { type Any, Lab } from "../support/cluster/lab";
import { oldBundle, oldEtcd } from "../support/cluster/old-bundle";
import { kubernetes, root } from "../support/place";
import { type Ended, output, run } from "../support/process";
import { encryptedBackups, fixturePath, hasFixture, readFixture, releases } from "../support/releases/releases";
import { hasVoters } from "./cluster/members";
import { type Project, Site } from "./recovery/site";
import { provideVersions } from "./upgrade/versions";

// Follows "Recover from the loss of all machines" in docs/recovery.md. It uses the CAs and keys from an earlier release's
// state, new machines, and the archive that the earlier release wrote.

/** The part of the backed-up cluster's state that a restore needs. */
interface BackupKeys {
  stack: string;
  kubernetesVersion: string;
  resources: Any[];
}

async function hasFrozenData(lab: Lab, version: string): Promise<void> {
  await hasVoters(lab, lab.controlPlanes);
  expect((await lab.get("configmap", "frozen")).data).toEqual({ release: version });
  expect((await lab.get("secret", "frozen")).data).toEqual({ release: Buffer.from(version).toString("base64") });
}

async function runsPods(lab: Lab): Promise<void> {
  onTestFailed(async () => {
    console.error(await lab.kubectl(["get", "pods,endpointslices", "--all-namespaces", "--output=wide"]));
    console.error(await lab.kubectl(["describe", "pods", "--namespace=kube-system", "--selector=k8s-app=kube-dns"]));
  }, 120_000);
  await lab.kubectl(["create", "deployment", "restored", "--image=registry.k8s.io/pause:3.10.2", "--replicas=3"]);
  for (const workload of [
    ["--namespace=kube-flannel", "daemonset/flannel"],
    ["--namespace=kube-system", "daemonset/coredns-local"],
    ["deployment/restored"],
  ])
    await lab.kubectl(["rollout", "status", "--timeout=300s", ...workload], { deadline: 320 });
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

// Follows "From a backup" in docs/recovery.md, with only the archive, its age key and a bundle of that time.
describe.each(encryptedBackups)("an encrypted backup of release %s", (version) => {
  const site = new Site("old-backup");
  const { lab } = site;
  const archive = fixturePath(version, "backup.tar.gz.age");
  const key = join(site.home, "backup.key");
  const hasOldEtcd = version === "0.4";
  const { etcd } = releaseOf(kubernetes);
  let bundle: Awaited<ReturnType<typeof oldBundle>> | undefined;
  let project: Project;

  beforeAll(async () => {
    const hosts = { "new-1": 21, "new-2": 22, "new-3": 23 };
    await site.begin(Object.keys(hosts));
    await site.create(hosts);
    // Restored pods connect to the old cluster's endpoint at first. That traffic must not leave these machines.
    for (const name of lab.controlPlanes) await lab.on(name, "ip route add unreachable 10.89.0.0/16");
    if (hasOldEtcd) bundle = await oldBundle(lab.facts, oldEtcd);
    const install = bundle?.install ?? labInstall(lab.facts);
    writeFileSync(join(site.home, "settings.yaml"), stringify({ install, ...labOptions(lab.facts) }));
    // `init` would add a key in this repository to its .gitignore.
    copyFileSync(fixturePath(version, "backup-identity.txt"), key);
    project = site.project();
  });
  afterAll(() => site.end().finally(() => bundle && rmSync(bundle.path, { recursive: true })));

  test("creates a cluster with its keys and settings, and with the bundle's etcd", async () => {
    const machines = site.local("--ssh admin@192.0.2.21,192.0.2.22,192.0.2.23 --virtual-ip 192.0.2.10");
    await project.run(`kubeadm-ha init --backup ${archive} --backup-key ${key} ${machines} --settings ~/settings.yaml`);
    const printed = await project.run("npm install; pulumi up");
    expect(printed.includes("using etcd 3.7.0-0, because the bundle"), printed).toBe(hasOldEtcd);
    await site.trust(project);
    expect((await lab.get("secret", "sealed")).data).toEqual({ release: btoa(version) });
    const image = hasOldEtcd ? oldEtcd : `registry.k8s.io/etcd:${etcd}`;
    for (const name of lab.controlPlanes)
      expect(await lab.on(name, "cat /etc/kubernetes/manifests/etcd.yaml")).toContain(`image: ${image}\n`);
  });

  test("is restored with its ConfigMap and its encrypted Secret, and the cluster works", async () => {
    await project.run(`kubeadm-ha restore ${archive} --backup-key ${key} --yes`);
    await hasFrozenData(lab, version);
    await runsPods(lab);
    await project.isHealthy();
    await project.run("pulumi preview --expect-no-changes");
  });

  if (hasOldEtcd)
    test("a new bundle updates etcd", async () => {
      project.edit(({ cluster }) => Object.assign(cluster, { install: labInstall(lab.facts) }));
      await project.run("pulumi up");
      for (const name of lab.controlPlanes)
        expect(await lab.on(name, "cat /etc/kubernetes/manifests/etcd.yaml")).toContain(`/etcd:${etcd}\n`);
      const { data } = await lab.get("configmap", "kubeadm-config", "--namespace=kube-system");
      expect(data.ClusterConfiguration).toContain(`imageTag: ${etcd}\n`);
      await hasVoters(lab, lab.controlPlanes);
    });
});
