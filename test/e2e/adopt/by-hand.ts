import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import { parseAllDocuments } from "yaml";
import type { Any, Lab } from "../../support/cluster/lab";
import { kubernetes, labEnvironment, root } from "../../support/place";
import { type Ended, output, run } from "../../support/process";
import { newSshKey } from "../../support/ssh-key";
import { provideMachines } from "../static-up/machines";

/**
 * A cluster that was created manually with the commands from the kubeadm documentation, behind HAProxy. The host keys
 * of its machines are in the user's own SSH configuration.
 */
export class MadeByHand {
  private readonly files = mkdtempSync(join(tmpdir(), "kubeadm-ha-adopt-"));
  private env: NodeJS.ProcessEnv = {};
  /** Creates an additional machine. Call `make()` before using this function. */
  provided: (machine: Any) => Promise<Any> = () => Promise.reject(new Error("call make() before provided()"));

  constructor(private readonly lab: Lab) {}

  /** Creates the cluster, optionally with an external etcd. */
  async make({ externalEtcd }: { externalEtcd: boolean }): Promise<void> {
    const { lab, files } = this;
    await lab.begin();
    const etcd = (externalEtcd ? [1, 2, 3] : []).map((n) => lab.another(`etcd-${n}`, 40 + n));
    lab.etcdMachines.push(...etcd.map(({ name }) => name));
    this.env = await labEnvironment(lab.stack);
    this.provided = await provideMachines(lab, []);
    await Promise.all(etcd.map(this.provided));
    const { controlPlanes, loadBalancers } = lab.configured;
    const { sshPrivateKey } = lab.config as unknown as { sshPrivateKey: string };
    writeFileSync(join(files, "client"), sshPrivateKey, { mode: 0o600 });
    writeFileSync(join(files, "host.pub"), newSshKey().public);
    const write = ["node", "-r", "ts-node/register/transpile-only", "test/bench/files.ts", files];
    const options = { cwd: root, env: this.env };
    await output([...write, this.endpoint.replace(/\.\d+$/, ""), kubernetes], { ...options, deadline: 120 });
    const { engine, bundle } = lab.facts;
    const hand = join(files, "hand");
    if (externalEtcd) useEtcd(join(hand, "kubeadm.yaml"), await makeEtcd(lab, etcd, this.env));
    const create = ["test/bench/by-hand.sh", engine, lab.stack, hand, basename(bundle.path)];
    await output(create, { ...options, deadline: 900 });
    // The lab's etcd image has no etcdctl. packages.test.ts covers extracting etcdctl from an image that contains it.
    const etcdctl = `cp /opt/kubeadm-ha/bundles/${basename(bundle.path)}/bin/etcdctl /usr/local/bin/`;
    await Promise.all(lab.controlPlanes.map((name) => lab.on(name, etcdctl)));
    lab.trust(await lab.on("cp-1", "cat /etc/kubernetes/admin.conf"));

    const known = [...controlPlanes, ...loadBalancers].map(({ address, hostKey }) => `${address} ${hostKey}\n`);
    writeFileSync(join(files, "known_hosts"), known.join(""));
  }

  /** The load balancer's address. */
  get endpoint(): string {
    return this.lab.configured.loadBalancers[0].address;
  }

  /** Runs `kubeadm-ha adopt` against the control-plane node at `host`. */
  adopt(host: string): Promise<Ended> {
    const words = ["adopt", "--stack", this.lab.stack, "--identity", join(this.files, "client"), host];
    words.push("--known-hosts", join(this.files, "known_hosts"));
    return run(["node", "dist/cli/main.js", ...words], {
      cwd: root,
      env: this.ownBackend,
      deadline: 200,
    });
  }

  /** The lab's backend already has this stack, which `adopt` creates if it imports keys. */
  private get ownBackend(): NodeJS.ProcessEnv {
    return { ...this.env, PULUMI_BACKEND_URL: `file://${this.files}` };
  }

  async importedKeys(): Promise<Any> {
    const get = ["pulumi", "config", "get", "importedKeys", "--stack", this.lab.stack];
    return JSON.parse(await output(get, { cwd: root, env: this.ownBackend }));
  }

  async end(): Promise<void> {
    await this.lab.end();
    rmSync(this.files, { recursive: true, force: true });
  }
}

/** Creates an etcd cluster on existing machines, and returns its client URLs. */
export async function makeEtcd(lab: Lab, machines: { address: string }[], env: NodeJS.ProcessEnv): Promise<string[]> {
  const { engine, bundle } = lab.facts;
  const addresses = machines.map(({ address }) => address);
  const create = ["test/e2e/adopt/etcd-by-hand.sh", engine, lab.stack, basename(bundle.path), ...addresses];
  await output(create, { cwd: root, env, deadline: 300 });
  return addresses.map((address) => `https://${address}:2379`);
}

/** Edits a kubeadm configuration file so that the API servers use an external etcd. */
function useEtcd(file: string, endpoints: string[]): void {
  const pki = "/etc/kubernetes/pki";
  const external = {
    endpoints,
    caFile: `${pki}/etcd/ca.crt`,
    certFile: `${pki}/apiserver-etcd-client.crt`,
    keyFile: `${pki}/apiserver-etcd-client.key`,
  };
  const documents = parseAllDocuments(readFileSync(file, "utf8"));
  for (const document of documents)
    if (document.get("kind") === "ClusterConfiguration") document.set("etcd", { external });
  writeFileSync(file, documents.map(String).join("---\n"), { mode: 0o600 });
}
