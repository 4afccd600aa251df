import { readdirSync, readFileSync, rmSync } from "node:fs";
import { afterAll, beforeAll, expect, test } from "vitest";
import { parse } from "yaml";
import { poll } from "../support/process";
import { hasVoters } from "./cluster/members";
import { startedDuring } from "./maintenance/processes";
import { type Project, Site } from "./recovery/site";

// Follows docs/recovery.md with three machines, stacked etcd and the certificate mode `pulumi`.

const site = new Site("recovery");
const { lab } = site;
let project: Project;
let creation: number;
let token: string;

const hook = "{apiVersion: v1, kind: ConfigMap, metadata: {name: hook, annotations: {helm.sh/hook: pre-upgrade}}}";
const addons = [
  { name: "chart", prune: true, manifest: `apiVersion: v1\nkind: ConfigMap\nmetadata: {name: chart}\n---\n${hook}\n` },
  {
    name: "login",
    prune: true,
    manifest: "apiVersion: v1\nkind: Secret\nmetadata: {name: login}\nstringData: {a: hunter22}\n",
  },
];

const pool = { name: "storage", kubelet: { maxPods: 42 }, extraPackages: ["lsscsi"] };
const poolsOf = ({ file }: Project) => parse(readFileSync(file, "utf8")).config["kubeadm-ha:machines"].workerPools;

beforeAll(async () => {
  await site.begin(["cp-1", "cp-2", "cp-3", "cp-4", "new-1", "new-2", "new-3", "worker-1", "worker-2"]);
  await site.create({ "cp-1": 11, "cp-2": 12, "cp-3": 13 });
  project = site.project();
  creation = await site.createCluster(project, "--virtual-ip 192.0.2.10", {
    addons,
    apiServer: { extraArgs: { "event-ttl": "2h" } },
  });
  const machines = await site.create({ "worker-1": 31 });
  project.edit((config) => Object.assign(config.machines, { workerPools: [{ ...pool, machines }] }));
  await project.run("pulumi up");
  token = (await lab.kubectl(["create", "token", "default", "--duration=3h"])).trim();
});
afterAll(() => site.end());

test("write-only credentials copy backups to a server with a private CA, and status reports that", async () => {
  await poll("the first backups", 120, () => expect(site.s3.objects("prod")).toHaveLength(3));
  const list = "cd /etc/kubeadm-ha/backup; rclone --config rclone.conf --ca-cert ca.crt lsf copy:backups/prod";
  await expect(lab.on("cp-1", list)).rejects.toThrow("AccessDenied");
  expect(await project.isHealthy()).toMatch(/^recovery +backups are copied off the nodes and need only their age key/m);
  // The first backups may be older than the Secret that later tests restore.
  await project.run("kubeadm-ha backup");
});

test("the copy of the settings has no secret", async () => {
  const copy = await lab.on("cp-2", "cat /var/lib/kubeadm-ha/recovery/*/*");
  expect(copy).toContain("event-ttl");
  for (const secret of ["PRIVATE KEY", "hunter22", site.copyTo.secretAccessKey]) expect(copy).not.toContain(secret);
});

test("the archive of another cluster is refused before a takeover", async () => {
  const empty = site.project();
  await empty.run(`cd; mkdir -p other/pki; echo format=1 >other/about; cp s3.crt other/pki/ca.crt
    tar -C other -cz . | age -r "$(age-keygen -y backup.key)" >other.age`);
  const [adopt] = site.commands("From running nodes", "--backup ~/other.age --backup-key ~/backup.key");
  await empty.fails(adopt, "belongs to another cluster");
  expect(readdirSync(empty.folder)).toEqual([]);
  await lab.on("cp-1", "test ! -e /var/lib/kubeadm-ha/takeovers");
});

test("three commands take over the cluster after its project and state are deleted", async () => {
  for (const folder of [project.folder, project.backend]) rmSync(folder, { recursive: true });
  const taken = await site.takeOver();
  project = taken.project;
  expect(taken.printed.match(/^warning: .*/gm)).toEqual([expect.stringContaining("add-on login was not recovered")]);
  const stored = readFileSync(project.file, "utf8") + (await project.run("pulumi stack export")) + taken.printed;
  const [, key] = /secret: (\S+)/.exec(await lab.on("cp-1", "cat /etc/kubernetes/security/encryption.yaml"));
  for (const secret of ["PRIVATE KEY", key, site.copyTo.secretAccessKey])
    expect(stored.includes(secret), secret).toBe(false);
  expect(poolsOf(project)).toMatchObject([pool]);
  await lab.get("secret/login", "configmap/chart");
  expect(await lab.kubectl(["get", "configmap", "hook", "--ignore-not-found"])).toBe("");
});

test("a cluster without a copy of its settings is taken over, and the previous stack is refused", async () => {
  const old = project;
  for (const node of lab.controlPlanes) await lab.on(node, "rm -r /var/lib/kubeadm-ha/recovery");
  const taken = await site.takeOver();
  project = taken.project;
  expect(taken.printed).toContain("cluster.install was not recovered");
  expect(poolsOf(project)).toMatchObject([{ name: pool.name, kubelet: pool.kubelet }]);
  expect(taken.printed).toContain("extraPackages");
  project.edit(({ machines }) => Object.assign(machines.workerPools[0], pool));
  const { install, ignorePreflightErrors } = lab.config.cluster;
  project.edit(({ cluster }) => Object.assign(cluster, { install, ignorePreflightErrors, addons, protect: false }));
  old.edit(({ cluster }) => Object.assign(cluster.apiServer.extraArgs, { "event-ttl": "3h" }));
  const started = await startedDuring(lab, async () => {
    for (const command of ["pulumi up", "kubeadm-ha certs renew", "pulumi destroy"])
      await old.fails(command, "a different stack has taken over");
    await project.run("pulumi up");
  });
  expect(started).toEqual([]);
  await project.isHealthy();
});

test("the new stack replaces a lost node", async () => {
  await site.lose("cp-1");
  const [machine] = await site.create({ "cp-4": 14 });
  project.edit(({ machines }) => machines.controlPlanes.splice(0, 1, machine));
  await project.run("pulumi up");
  await hasVoters(lab, lab.controlPlanes);
  await project.isHealthy();
});

test("the new stack restores a machine's backup from before the takeover, and rotates the encryption key", async () => {
  await lab.kubectl(["delete", "secret", "early"]);
  await project.run("kubeadm-ha restore cp-2 --backup-key ~/backup.key --yes");
  await site.hasItsSecret();
  for (const keys of [["key-2", "key-1"], ["key-2"]]) {
    project.edit(({ cluster }) => Object.assign(cluster.security.encryption, { keys }));
    await project.run("pulumi up");
  }
  await project.run("kubeadm-ha backup");
});

test("with no machine left, copies can be listed and fetched, and a wrong key or a truncated file is refused", async () => {
  await site.lose(...lab.machines);
  expect((await project.run("kubeadm-ha backup --list remote")).match(/\.age$/gm)).toHaveLength(10);
  for (const folder of [project.folder, project.backend]) rmSync(folder, { recursive: true });
  const empty = site.project();
  await empty.run(
    'cd; head -c 99999 "$(kubeadm-ha backup --fetch s3://backups/prod)" >cut.age; age-keygen -o other.key',
  );
  for (const flags of ["--backup ~/cut.age", "--backup-key ~/other.key"])
    await empty.fails(site.commands("From a backup", flags)[0], /cannot decrypt .*nothing was changed/);
  expect(readdirSync(empty.folder)).toEqual([]);
});

test("four commands restore the cluster on new machines, and old credentials work", async () => {
  await site.create({ "new-1": 21, "new-2": 22, "new-3": 23, "worker-2": 32 });
  project = await site.rebuild(creation, "--workers admin@192.0.2.32");
  expect((await lab.get("node/worker-2")).status.capacity.pods).toBe("42");
  await lab.on("worker-2", "command -v lsscsi");
  const client = { cert: undefined, key: undefined, headers: { authorization: `Bearer ${token}` } };
  expect(await lab.request("/api", 5_000, client)).toBe(200);
  expect(readFileSync(project.file, "utf8")).not.toMatch(/hunter22|not recovered/);
});

test("a stack that took over a cluster with a dead node destroys it", async () => {
  await site.lose("new-1");
  project = site.project();
  expect(await project.run(site.local("kubeadm-ha adopt --stack prod admin@192.0.2.22"))).toContain(
    "new-1 was not taken over",
  );
  const [machine] = await site.create({ "new-1": 21 });
  project.edit(({ machines }) => machines.controlPlanes.splice(2, 1, machine));
  await project.run("npm install; pulumi up");
  await hasVoters(lab, lab.controlPlanes);
  await project.run("pulumi destroy");
  for (const node of lab.controlPlanes) await lab.on(node, "test ! -e /var/lib/kubeadm-ha -a ! -e /etc/kubernetes");
});
