import { afterAll, beforeAll, expect, test } from "vitest";
import { poll } from "../support/process";
import { VmLab } from "./new-image/vm-lab";
import { SlowAttacher } from "./stateful/attacher";
import { deployDatabase, expectDatabaseDuring } from "./stateful/database";

// A replicated database on a control-plane node and on two workers. The workers are in one batch.

const lab = new VmLab("stateful", "lab-three");
const attacher = new SlowAttacher(lab);
const nodes = ["cp-3", "general-1", "general-2"];

beforeAll(async () => {
  await lab.begin();
  lab.addWorkers();
  lab.configure({ cluster: { schedulable: false, backup: {}, upgrade: { maxUnavailable: 2 } } });
  lab.edit();
  await lab.up();
  await attacher.start();
  await deployDatabase(lab, nodes);
});
afterAll(async () => {
  await attacher.stop();
  await lab.end();
});

const awaitAttached = () => poll("the volume to attach", 120, () => expect(attacher.node).toBeDefined());

async function expectWorkloadsDuring(cause: () => Promise<unknown>) {
  await awaitAttached();
  attacher.detachments.length = 0;
  await expectDatabaseDuring(lab, cause);
  expect(attacher.detachments).not.toEqual([]);
  expect(attacher.detachments.filter(({ wasAwaited }) => !wasAwaited)).toEqual([]);
}

const readStatus = async () => JSON.parse((await lab.startCli("status", "--output=json").ended).stdout);

test("a rolling reboot waits for the database and for the volume", () =>
  expectWorkloadsDuring(() => lab.reboot(...nodes)));

test("a resize waits for the database and for the volume", async () => {
  lab.edit({ sizes: Object.fromEntries(nodes.map((node) => [node, 2])) });
  await expectWorkloadsDuring(() => lab.up());
});

test("a kubelet still cannot read the workloads", async () => {
  const ask = "kubectl --kubeconfig /etc/kubernetes/kubelet.conf auth can-i get statefulsets --namespace shop || true";
  expect(await lab.on("general-1", ask)).toMatch(/^no/);
});

test("without consent, replace names the volumes and backups, and changes nothing", async () => {
  lab.edit({ revision: 1 });
  const before = (await lab.pulumi("stack", "export")).stdout;
  const listed = await lab.cli("replace", ...nodes);
  for (const [i, node] of nodes.entries()) expect(listed).toContain(`${node}: disk-${i} (claim shop/data-db-${i})`);
  expect(listed).not.toContain("files");
  expect(listed).toMatch(/only on their machine.*\n {2}cp-3: cp-3-\d+T/);
  const { status, output } = await lab.startCli("replace", "--yes", ...nodes).ended;
  expect([status, output]).toEqual([2, expect.stringMatching(/shop\/data-db-0.*--delete-volumes/s)]);
  expect((await lab.pulumi("stack", "export")).stdout).toBe(before);
});

test("with consent, a replacement waits until each member has its data again", async () => {
  await expectWorkloadsDuring(async () => {
    expect(await lab.cli("replace", "--yes", "--delete-volumes", ...nodes)).toContain("Replaced cp-3, general-1");
  });
  expect(await lab.on("cp-3", "ls /var/backups/kubeadm-ha")).toMatch(/^cp-3-.*\.tar\.gz$/m);
}, 1_500_000);

test("the images of the bundle are pinned, and status explains a missing image", async () => {
  const images = "ctr -n k8s.io images";
  const listPinned = () => lab.on("general-1", `${images} list -q 'labels."io.cri-containerd.pinned"==pinned'`);
  expect(await listPinned()).toMatch(/coredns.*kube-proxy/s);
  await lab.on(
    "general-1",
    `${images} rm $(${images} list | awk '/kube-proxy/ { print $3 }' | grep -Ff - <(${images} list) | cut -d' ' -f1)`,
  );
  const pod = ["--namespace=kube-system", "--selector=k8s-app=kube-proxy", "--field-selector=spec.nodeName=general-1"];
  await lab.kubectl(["delete", "pod", ...pod]);
  const fix = expect.stringContaining("kubeadm-ha repair --rerun software general-1 --yes");
  const note = { on: "general-1", found: expect.stringMatching(/the image \S+kube-proxy\S+ is missing/), fix };
  await poll("the note", 180, async () =>
    expect((await readStatus()).notes).toContainEqual(expect.objectContaining(note)),
  );
  await lab.cli("repair", "--rerun", "software", "general-1", "--yes");
  expect(await listPinned()).toContain("kube-proxy");
  await lab.kubectl(["wait", "pod", ...pod, "--for=condition=Ready", "--timeout=200s"], { deadline: 210 });
});

test("a lost worker delays nothing, its volume attaches elsewhere, and its removal names the claim", async () => {
  await awaitAttached();
  const lost = `${attacher.node}`;
  const [other] = lab.workers.filter((name) => name !== lost);
  await lab.kill(lost);
  await lab.kubectl(["wait", "node", lost, "--for=condition=Ready=Unknown", "--timeout=120s"], { deadline: 130 });
  lab.removeWorker(lost);
  const warning = new RegExp(
    `warning: ${lost} is removed.*claim shop/data-db-${nodes.indexOf(lost)}.*delete each claim`,
  );
  expect((await lab.pulumi("preview")).output).toMatch(warning);
  expect(attacher.node, "a preview changes nothing").toBe(lost);
  expect(await lab.up()).toMatch(warning);
  // Without the release, Kubernetes would wait for six minutes.
  await poll("the volume to move", 60, () => expect(attacher.node).toBe(other));
});

test("a removal does not wait for a pod that fits nowhere else", async () => {
  // The database would lose its quorum, and that stops a removal.
  await lab.kubectl(["delete", "statefulset/db", "--namespace=shop"]);
  await lab.kubectl(["patch", "deployment/web", "--type=json", "-p", JSON.stringify(withoutVolume)]);
  await lab.kubectl(["rollout", "status", "deployment/web"], { deadline: 120 });
  lab.configure({ cluster: { upgrade: { drainTimeout: "90s" } } });
  lab.removeWorker(lab.workers[0]);
  await lab.up();
  expect((await lab.get("pods", "--selector=app=web")).items).toMatchObject([{ status: { phase: "Pending" } }]);
});

const withoutVolume = ["volumes", "containers/0/volumeMounts"].map((path) => ({
  op: "remove",
  path: `/spec/template/spec/${path}`,
}));

test("after a power cut, status blames the missing machines, and not the only running member", async () => {
  await attacher.stop();
  await lab.kill(...lab.controlPlanes);
  await lab.engine("start", lab.container("cp-1"));
  await poll("etcd to start", 120, () => lab.on("cp-1", "ss -Hltn 'sport = :2379' | grep -q ."));
  const { stdout } = await lab.startCli("status").ended;
  expect(stdout).toMatch(/cp-2.*unreachable.*quorum is lost/s);
  expect(stdout).not.toMatch(/overloaded|disk latency/);
});
