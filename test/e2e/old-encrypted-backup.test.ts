import { copyFileSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { stringify } from "yaml";
import { releaseOf } from "../../components/kubeadm/versions/supported";
import { type LabFacts, labInstall, labOptions } from "../../lab/machines/facts";
import { type Bundle, oldBundle, oldEtcd } from "../support/cluster/old-bundle";
import { labEnvironment } from "../support/place";
import { output } from "../support/process";
import { encryptedBackups, fixturePath } from "../support/releases/releases";
import { hasVoters } from "./cluster/members";
import { hasFrozenData, runsPods } from "./previous-release/frozen-backup";
import { type Project, Site } from "./recovery/site";
import { provideVersions } from "./upgrade/versions";

// Follows "From a backup" in docs/recovery.md, with only the archive, its age key and a bundle of that time.
describe.each(encryptedBackups)("an encrypted backup of release %s", (version) => {
  const site = new Site("old-encrypted");
  const { lab } = site;
  const archive = fixturePath(version, "backup.tar.gz.age");
  const key = join(site.home, "backup.key");
  const hasOldEtcd = version === "0.4";
  let etcd: string;
  let facts: LabFacts;
  let bundle: Bundle | undefined;
  let project: Project;

  /** Sets up the lab for the backup's Kubernetes version, which `init` puts into the stack. */
  async function provideBackupVersion(): Promise<void> {
    const read = '"$0/bin/age" --decrypt --identity "$1" "$2" | tar -xzO ./about';
    const about = await output(["bash", "-c", read, lab.facts.bundle.path, key, archive]);
    const [, kubernetesVersion] = /^kubernetes=(.+)$/m.exec(about);
    await provideVersions(kubernetesVersion);
    lab.configure({ cluster: { kubernetesVersion } });
    facts = JSON.parse(readFileSync((await labEnvironment(lab.stack)).KUBEADM_HA_LAB, "utf8"));
    etcd = releaseOf(kubernetesVersion).etcd;
  }

  beforeAll(async () => {
    const hosts = { "new-1": 21, "new-2": 22, "new-3": 23 };
    await site.begin(Object.keys(hosts));
    // `init` would add a key in this repository to its .gitignore.
    copyFileSync(fixturePath(version, "backup-identity.txt"), key);
    await provideBackupVersion();
    await site.create(hosts);
    // Restored pods connect to the old cluster's endpoint at first. That traffic must not leave these machines.
    for (const name of lab.controlPlanes) await lab.on(name, "ip route add unreachable 10.89.0.0/16");
    if (hasOldEtcd) bundle = await oldBundle(facts, oldEtcd);
    const install = bundle?.install ?? labInstall(facts);
    writeFileSync(join(site.home, "settings.yaml"), stringify({ install, ...labOptions(facts) }));
    project = site.project();
  }, 5_400_000);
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
      project.edit(({ cluster }) => Object.assign(cluster, { install: labInstall(facts) }));
      await project.run("pulumi up");
      for (const name of lab.controlPlanes)
        expect(await lab.on(name, "cat /etc/kubernetes/manifests/etcd.yaml")).toContain(`/etcd:${etcd}\n`);
      const { data } = await lab.get("configmap", "kubeadm-config", "--namespace=kube-system");
      expect(data.ClusterConfiguration).toContain(`imageTag: ${etcd}\n`);
      await hasVoters(lab, lab.controlPlanes);
    });
});
