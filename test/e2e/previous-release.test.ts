import { rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { stringify } from "yaml";
import { downloadBackup } from "../support/cluster/command";
import { oldBundle, oldEtcd } from "../support/cluster/old-bundle";
import { trafficDuring } from "../support/cluster/traffic";
import { root } from "../support/place";
import { output, poll } from "../support/process";
import { sdk } from "../support/pulumi/consumer";
import { hasVoters } from "./cluster/members";
import { startedDuring } from "./maintenance/processes";
import { type Project, Site } from "./recovery/site";

// Follows docs/releases.md in a project outside the checkout. Both versions are installed from git, so this tests HEAD
// without uncommitted changes, and needs the repository's history.

const cli = "node_modules/.bin/kubeadm-ha";

describe.each([
  ["0.4, on three machines with a virtual IP", "ebb4b24a", { dedicated: false, encrypts: true }],
  ["0.3, with a dedicated load balancer", "f5f5f922", { dedicated: true, encrypts: false }],
])("from %s", (_, previous, { dedicated, encrypts }) => {
  const site = new Site("previous-release");
  const { lab } = site;
  let project: Project;
  let bundle: Awaited<ReturnType<typeof oldBundle>>;

  async function install(revision: string) {
    const commit = (await output(["git", "rev-parse", `${revision}^{commit}`], { cwd: root })).trim();
    await project.run(`npm install --ignore-scripts=false ${sdk} 'git+file://${root}#${commit}'`);
    const { version } = JSON.parse(await output(["git", "show", `${commit}:package.json`], { cwd: root }));
    expect(JSON.parse(await project.run("cat node_modules/kubeadm-ha/package.json")).version).toBe(version);
  }

  async function isSettled() {
    await project.run("pulumi preview --expect-no-changes");
    await poll("a healthy status", 180, () => project.run(`${cli} status`));
    await hasVoters(lab, lab.controlPlanes);
  }

  async function saveEncryptedBackup() {
    const recipients = (await project.run("age-keygen -o ~/backup.key")).match(/age1\w+/g);
    project.edit(({ cluster }) => Object.assign(cluster.backup, { recipients }));
    await project.run("pulumi up");
    await lab.kubectl(["create", "secret", "generic", "late", "--from-literal=word=second"]);
    await downloadBackup(lab, await project.run(`${cli} backup`), join(site.home, "old.tar.gz.age"));
  }

  beforeAll(async () => {
    const hosts = { "cp-1": 11, "cp-2": 12, "cp-3": 13, ...(dedicated ? { "lb-1": 9 } : {}) };
    await site.begin(Object.keys(hosts));
    const loadBalancers = (await site.create(hosts)).slice(3);
    const { loadBalancer, networkPolicy, ...settings } = lab.config.cluster;
    bundle = await oldBundle(lab.facts, oldEtcd);
    writeFileSync(join(site.home, "settings.yaml"), stringify({ ...settings, install: bundle.install }));
    project = site.project();
    await project.run("npm init --yes");
    await install(previous);
    const machines = "--ssh admin@192.0.2.11,192.0.2.12,192.0.2.13 --virtual-ip 192.0.2.10";
    await project.run(site.local(`${cli} init ${machines} --settings ~/settings.yaml`));
    if (dedicated)
      project.edit(({ machines, cluster }) => {
        machines.loadBalancers = loadBalancers;
        delete cluster.loadBalancer;
      });
    await project.run("pulumi up");
    await site.trust(project);
    await lab.kubectl(["create", "secret", "generic", "early", "--from-literal=word=first"]);
    await downloadBackup(lab, await project.run(`${cli} backup`), join(site.home, "old.tar.gz"));
    if (encrypts) await saveEncryptedBackup();
  });
  afterAll(() => site.end().finally(() => bundle && rmSync(bundle.path, { recursive: true })));

  test("the update restarts nothing, and no request fails twice in a row", async () => {
    await install("HEAD");
    const started = await startedDuring(lab, async () => {
      const traffic = await trafficDuring(lab, () => project.run("pulumi up"), { again: true });
      expect(traffic).toMatchObject({ failed: [], lost: [] });
    });
    expect(started).toEqual([]);
    await isSettled();
  });

  test("the previous release's backup restores", async () => {
    await lab.kubectl(["delete", "secret", "early"]);
    await project.run(`${cli} restore ~/old.tar.gz --yes`);
    await site.hasItsSecret();
    await isSettled();
    const dns = await lab.get("daemonsets", "--namespace=kube-system", "--selector=k8s-app=kube-dns");
    expect(dns.items.map(({ metadata }) => metadata.name)).toEqual(["coredns-local"]);
  });

  if (encrypts)
    test("the previous release's encrypted backup restores", async () => {
      expect(await lab.kubectl(["get", "secret", "late", "--ignore-not-found"])).toBe("");
      await project.run(`${cli} restore ~/old.tar.gz.age --backup-key ~/backup.key --yes`);
      expect((await lab.get("secret", "late")).data).toEqual({ word: btoa("second") });
      await isSettled();
    });

  if (dedicated)
    test("this version destroys the cluster, and creates a new cluster on the same machines", async () => {
      await project.run("pulumi destroy; pulumi up");
      await site.trust(project);
      expect((await lab.get("secrets")).items).toEqual([]);
      await isSettled();
    });
});
