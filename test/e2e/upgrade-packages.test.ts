import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { minorOf } from "../../components/util/versions";
import { Lab } from "../support/cluster/lab";
import { trafficDuring } from "../support/cluster/traffic";
import { kubernetes, labEnvironment, minor } from "../support/place";
import { Belongings, isSettled } from "./interruptions/settled";
import { type Images, readImages } from "./packages/images";
import { Mirror } from "./packages/mirror";
import { installBy, makeRepositories } from "./packages/repository";
import { isOfVersion, provideVersions } from "./upgrade/versions";

// Upgrades machines that use the Kubernetes community packages. Each minor version has its own package repository.

const before = "1.36.8";
const lab = new Lab("upgrade-packages");
const belongings = new Belongings();
const root = mkdtempSync(join(tmpdir(), "kubeadm-ha-packages-"));
const images: Images = { manifests: new Map(), blob: () => "" };
let mirror: Mirror;

beforeAll(async () => {
  await provideVersions(before);
  await lab.begin();
  const bundles = { [before]: await bundleOf(before), [kubernetes]: lab.facts.bundle.path };
  const { fingerprint } = await makeRepositories(root, bundles);
  const read = await Promise.all(
    Object.entries(bundles).map(([version, bundle]) => {
      mkdirSync(join(root, version));
      return readImages(join(root, version), bundle);
    }),
  );
  for (const { manifests } of read) for (const [name, manifest] of manifests) images.manifests.set(name, manifest);
  images.blob = (digest) => read.map(({ blob }) => blob(digest)).find(existsSync) ?? read[0].blob(digest);
  mirror = new Mirror(root, images);
  const address = `http://${lab.gateway}:${await mirror.start()}`;
  const install = installBy(address, fingerprint, lab.config.machines.subnet);
  lab.configure({ cluster: { install, kubernetesVersion: before } });
  await lab.up();
  await belongings.add(lab);
}, 5_400_000);
afterAll(async () => {
  await lab.end();
  await mirror?.stop();
  rmSync(root, { recursive: true, force: true });
});

/** Returns the path of the lab's bundle for a Kubernetes version other than the default. */
async function bundleOf(version: string): Promise<string> {
  const undo = lab.configure({ cluster: { kubernetesVersion: version } });
  const { KUBEADM_HA_LAB = "" } = await labEnvironment(lab.stack);
  undo();
  return JSON.parse(readFileSync(KUBEADM_HA_LAB, "utf8")).bundle.path;
}

const started = (machine: string) => lab.on(machine, "pidof kubelet containerd etcd kube-apiserver");

test("the upgrade fails before any process restarts if an image cannot be pulled", async () => {
  const running = await Promise.all(lab.controlPlanes.map(started));
  const image = `kube-scheduler:v${kubernetes}`;
  const manifest = images.manifests.get(image);
  images.manifests.delete(image);
  lab.configure({ cluster: { kubernetesVersion: kubernetes } });
  const { status, output } = await lab.pulumi("up", "--yes", "--skip-preview");
  expect(status, output).not.toBe(0);
  expect(output).toContain(`error: cannot pull the Kubernetes ${kubernetes} images on cp-`);
  expect(await Promise.all(lab.controlPlanes.map(started))).toEqual(running);
  if (manifest) images.manifests.set(image, manifest);
});

test("the next run installs the packages of the new minor version, and keeps them on hold", async () => {
  const traffic = await trafficDuring(lab, () => lab.up(), { again: true });
  expect(traffic.failed).toEqual([]);
  expect(traffic.lost).toEqual([]);
  await isOfVersion(lab, kubernetes);
  for (const machine of lab.controlPlanes) {
    const packages = await lab.on(machine, "dpkg -l 'kube*' | awk '$1 ~ /i$/ { print $1, $2, $3 }'");
    expect(packages.trim().split("\n").sort(), machine).toEqual([
      `hi kubeadm ${kubernetes}-1.10`,
      `hi kubectl ${kubernetes}-1.10`,
      `hi kubelet ${kubernetes}-1.10`,
      "hi kubernetes-cni 1.8.0-1.1",
    ]);
    const sources = await lab.on(machine, "cat /etc/apt/sources.list.d/*");
    expect(sources).toContain(`/v${minor}/deb`);
    expect(sources).not.toContain(`/v${minorOf(before)}/deb`);
  }
  await isSettled(lab);
  await belongings.areThere(lab);
});
