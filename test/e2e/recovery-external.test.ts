import { readFileSync, rmSync } from "node:fs";
import { afterAll, beforeAll, expect, test } from "vitest";
import { oldFlannel } from "../support/cluster/old-bundle";
import { flannelImage } from "../support/place";
import { hasVoters } from "./cluster/members";
import { type Project, Site } from "./recovery/site";

// Follows docs/recovery.md with external etcd, a load balancer machine, a worker and the certificate mode `kubeadm`.

const site = new Site("recovery-etcd");
const { lab } = site;
const others = { "lb-1": 9, "worker-1": 31, "etcd-1": 41, "etcd-2": 42, "etcd-3": 43 };
const flags = "--load-balancers 192.0.2.9 --workers 192.0.2.31 --etcd 192.0.2.41,192.0.2.42,192.0.2.43";
let project: Project;
let creation: number;

const replaceMember = (machine) => project.edit(({ machines }) => machines.etcd.splice(0, 1, machine));

beforeAll(async () => {
  await site.begin(["cp-1", "cp-2", "cp-3", ...Object.keys(others)]);
  await site.create({ "cp-1": 11, "cp-2": 12, "cp-3": 13, ...others });
  project = site.project();
  creation = await site.createCluster(project, flags, {
    certificates: { mode: "kubeadm" },
    etcd: { electionTimeout: 2000 },
  });
  await project.run("kubeadm-ha backup");
});
afterAll(() => site.end());

test("backups are complete, although no etcd machine can read a CA key", async () => {
  expect(await project.isHealthy()).toContain("need only their age key");
  const keys = await lab.on(
    "etcd-1",
    "grep -rl 'PRIVATE KEY' /etc/kubernetes /etc/kubeadm-ha /{run,var/lib}/kubeadm-ha",
  );
  expect(keys.match(/[\w.-]+$/gm).sort()).toEqual(["healthcheck-client.key", "peer.key", "server.key"]);
});

test("three commands take over the cluster after its project and state are deleted", async () => {
  for (const folder of [project.folder, project.backend]) rmSync(folder, { recursive: true });
  const taken = await site.takeOver("--backup-key ~/backup.key");
  project = taken.project;
  expect(taken.printed).not.toMatch(/^warning/m);
  expect(readFileSync(project.file, "utf8")).not.toMatch(/frontProxy|serviceAccount|etcdClient/);
});

test("a takeover keeps the flannel image of an earlier release, until the network step is rerun", async () => {
  const daemonSet = ["--namespace=kube-flannel", "daemonset/flannel"];
  const readSpec = async () => (await lab.get(...daemonSet)).spec.template.spec;
  for (const node of ["cp-1", "cp-2", "cp-3", "worker-1"])
    await lab.on(node, `ctr -n k8s.io images tag ${flannelImage} ${oldFlannel}`);
  await lab.kubectl(["set", "image", ...daemonSet, `*=${oldFlannel}`]);
  await lab.kubectl(["rollout", "status", ...daemonSet, "--timeout=170s"], { deadline: 180 });
  const before = await readSpec();

  const taken = await site.takeOver("--backup-key ~/backup.key");
  project = taken.project;
  expect(taken.printed).toContain(`keeping the running image ${oldFlannel}`);
  expect(await readSpec()).toEqual(before);

  await project.run("kubeadm-ha repair --rerun network --yes");
  expect((await readSpec()).containers[0].image).toBe(flannelImage);
});

test("the new stack replaces an etcd member and a control-plane node", async () => {
  await site.lose("etcd-1", "cp-3");
  const [member, node] = await site.create({ "etcd-1": 41, "cp-3": 13 });
  replaceMember(member);
  project.edit(({ machines }) => machines.controlPlanes.splice(2, 1, node));
  await project.run("pulumi up");
  await hasVoters(lab, lab.members);
  await project.isHealthy();
});

test("without the key and the copy of the settings, only changes of etcd members are refused", async () => {
  for (const name of lab.machines) await lab.on(name, "rm -rf /var/lib/kubeadm-ha/recovery");
  const taken = await site.takeOver("--load-balancers 192.0.2.9");
  project = taken.project;
  expect(taken.printed).toContain("no etcd member can be added or replaced");
  expect(await project.isHealthy()).toMatch(/^lb-1 +load-balancer/m);
  project.edit(({ machines }) => Object.assign(machines.etcd[0], { instanceId: "2" }));
  await project.fails("pulumi preview", "etcd-1 cannot be added or replaced");
});

test("a backup supplies the CA key of etcd afterwards", async () => {
  project = site.project();
  await project.run(site.commands("From running nodes", "--backup s3://backups/prod --backup-key ~/backup.key")[0]);
  expect(await project.run("pulumi config get --path authorities.etcd.privateKey")).toContain("PRIVATE KEY");
});

test("four commands restore the cluster on new machines", async () => {
  await site.lose(...lab.machines);
  await site.create({ "cp-1": 21, "cp-2": 22, "cp-3": 23, ...others });
  project = await site.rebuild(creation, flags);
  expect(readFileSync(project.file, "utf8")).toContain("mode: kubeadm");
});
