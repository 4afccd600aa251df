import { rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "vitest";
import { stringify } from "yaml";
import { downloadBackup } from "../../support/cluster/command";
import { type Bundle, bundleWithOldTags } from "../../support/cluster/old-bundle";
import { root } from "../../support/place";
import { output, poll } from "../../support/process";
import { sdk } from "../../support/pulumi/consumer";
import { hasVoters } from "../cluster/members";
import { type Project, Site } from "../recovery/site";
import type { EarlierRelease } from "./releases";

export const cli = "node_modules/.bin/kubeadm-ha";

/**
 * A cluster that an earlier release creates with `init`, in a project outside the checkout. Every version is installed
 * from git, so a test sees HEAD without uncommitted changes.
 */
export class StaticCluster extends Site {
  /** The project that manages the cluster. */
  own: Project;
  private bundle?: Bundle;

  /** Creates three control-plane nodes, and the Secret `early`. They share a virtual IP unless `dedicated` is set. */
  async createWith({ commit, etcd, flannel }: EarlierRelease, { dedicated = false } = {}): Promise<void> {
    const hosts = { "cp-1": 11, "cp-2": 12, "cp-3": 13, ...(dedicated ? { "lb-1": 9 } : {}) };
    await this.begin(Object.keys(hosts));
    const loadBalancers = (await this.create(hosts)).slice(3);
    const { loadBalancer, networkPolicy, ...settings } = this.lab.config.cluster;
    this.bundle = await bundleWithOldTags(this.lab.facts, [etcd, flannel]);
    writeFileSync(join(this.home, "settings.yaml"), stringify({ ...settings, install: this.bundle.install }));
    this.own = this.project();
    await this.own.run("npm init --yes");
    await this.install(commit);
    const machines = "--ssh admin@192.0.2.11,192.0.2.12,192.0.2.13 --virtual-ip 192.0.2.10";
    await this.own.run(this.local(`${cli} init ${machines} --settings ~/settings.yaml`));
    if (dedicated)
      this.own.edit(({ machines, cluster }) => {
        machines.loadBalancers = loadBalancers;
        delete cluster.loadBalancer;
      });
    await this.own.run("pulumi up");
    await this.trust(this.own);
    await this.lab.kubectl(["create", "secret", "generic", "early", "--from-literal=word=first"]);
  }

  override end(): Promise<void> {
    return super.end().finally(() => this.bundle && rmSync(this.bundle.path, { recursive: true }));
  }

  async install(revision: string): Promise<void> {
    const commit = (await output(["git", "rev-parse", `${revision}^{commit}`], { cwd: root })).trim();
    await this.own.run(`npm install --ignore-scripts=false ${sdk} 'git+file://${root}#${commit}'`);
    const { version } = JSON.parse(await output(["git", "show", `${commit}:package.json`], { cwd: root }));
    expect(JSON.parse(await this.own.run("cat node_modules/kubeadm-ha/package.json")).version).toBe(version);
  }

  /** Takes a backup, and copies it to this file in the user's home folder. */
  async saveBackup(name: string): Promise<void> {
    await downloadBackup(this.lab, await this.own.run(`${cli} backup`), join(this.home, name));
  }

  async isSettled(): Promise<void> {
    await this.own.run("pulumi preview --expect-no-changes");
    await poll("a healthy status", 180, () => this.own.run(`${cli} status`));
    await hasVoters(this.lab, this.lab.controlPlanes);
  }

  /** Deletes the Secret `early`, and asserts that an unencrypted backup brings it back. */
  async expectRestore(name: string): Promise<void> {
    await this.lab.kubectl(["delete", "secret", "early"]);
    await this.own.run(`${cli} restore ~/${name} --yes`);
    await this.hasItsSecret();
    await this.isSettled();
    const dns = await this.lab.get("daemonsets", "--namespace=kube-system", "--selector=k8s-app=kube-dns");
    expect(dns.items.map(({ metadata }) => metadata.name)).toEqual(["coredns-local"]);
  }
}
