import { afterAll, beforeAll, expect, test } from "vitest";
import { type Project, Site } from "./recovery/site";
import { importCommands, isSignedBy, leak, phases, staysAvailable } from "./rotation/checks";

// Follows docs/certificates.md with external etcd and the certificate mode `kubeadm`, and then loses the state.

const site = new Site("rotation-etcd");
const { lab } = site;
const members = { "etcd-1": 41, "etcd-2": 42, "etcd-3": 43 };
const etcd = "--etcd 192.0.2.41,192.0.2.42,192.0.2.43";
let project: Project;
let creation: number;
let oldBackup: string;
let oldCredentialsWork: (works: boolean) => Promise<void>;

async function rotateTo(keySets: string[]) {
  project.edit(({ cluster }) => Object.assign(cluster.certificates, { keySets }));
  await staysAvailable(lab, "cp-3", () => project.run("pulumi up"));
  lab.trust(await project.run("kubeadm-ha kubeconfig 2>/dev/null; cat kubeconfig.yaml"));
}

beforeAll(async () => {
  await site.begin(["cp-1", "cp-2", "cp-3", ...Object.keys(members)]);
  await site.create({ "cp-1": 11, "cp-2": 12, "cp-3": 13, ...members });
  project = site.project();
  const settings = { certificates: { mode: "kubeadm" }, protect: true };
  creation = await site.createCluster(project, `${etcd} --virtual-ip 192.0.2.10`, settings);
  [oldBackup] = /etcd-1-\S+\.age/.exec(await project.run("kubeadm-ha backup"));
  oldCredentialsWork = await leak(lab);
});
afterAll(() => site.end());

test("phase 1 moves the cluster to the mode pulumi", async () => {
  const ssh = 'ssh() { command ssh -i ~/.ssh/id_ed25519 -o "UserKnownHostsFile=$HOME/.ssh/known_hosts" "$@"; }';
  await project.run(site.local(`${ssh}\n${importCommands("etcd machines")}`));
  await rotateTo(phases[0]);
  for (const member of lab.members)
    expect(await lab.on(member, "grep -c BEGIN /etc/kubernetes/pki/etcd/ca.crt"), member).toBe("2\n");
  await project.isHealthy();
});

test("phase 2 reissues every certificate", async () => {
  await rotateTo(phases[1]);
  await isSignedBy(lab, "next");
  await oldCredentialsWork(true);
});

test("after phase 3, old credentials are rejected", async () => {
  await project.run("pulumi config rm authorities; pulumi config rm --path importedKeys.serviceAccount");
  await rotateTo(phases[2]);
  await oldCredentialsWork(false);
  await project.run("pulumi preview --expect-no-changes");
});

test("a new stack takes over the rotated cluster without a restart", async () => {
  const taken = await site.takeOver("--backup-key ~/backup.key");
  expect(taken.printed).not.toMatch(/^warning/m);
  await taken.project.run("kubeadm-ha backup");
});

test("a new backup rebuilds the cluster, which accepts the backup from before the rotation", async () => {
  await site.lose(...lab.machines);
  await site.create({ "cp-1": 21, "cp-2": 22, "cp-3": 23, ...members });
  project = await site.rebuild(creation, etcd);
  await oldCredentialsWork(false);
  expect(await project.run(`kubeadm-ha restore ${oldBackup} --identity ~/backup.key`)).toContain(
    "belongs to this cluster",
  );
});
