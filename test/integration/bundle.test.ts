import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, beforeEach, expect, onTestFinished, test } from "vitest";
import { parse } from "yaml";
import { listContents } from "../../cli/bundle/contents";
import { releaseOf } from "../../components/kubeadm/versions/supported";
import { sha256 } from "../support/bundle/archives";
import { standIns } from "../support/bundle/releases";
import { Upstream } from "../support/bundle/upstream";
import { labBundle } from "../support/cluster/programs";
import { kubernetes } from "../support/place";
import { output } from "../support/process";

// `kubeadm-ha bundle` with the real curl, skopeo and registry. test/e2e/bundle.test.ts creates a cluster from a bundle.

const upstream = new Upstream();
const { server } = upstream;
const { images, extracts } = listContents(kubernetes, "amd64");
const kubelet = `dl.k8s.io/release/v${kubernetes}/bin/linux/amd64/kubelet`;
const age = "github.com/FiloSottile/age/releases/download/v1.3.2/age-v1.3.2-linux-amd64.tar.gz";
let parent: string;

const build = (...args) => upstream.bundle([join(parent, "bundle"), "--kubernetes-version", kubernetes, ...args]);
const forget = (content) =>
  rmSync(join(upstream.folder, "cache/kubeadm-ha/downloads", sha256(content)), { force: true });

async function refusal(...args): Promise<string> {
  const { status, output } = await build(...args);
  expect([status, readdirSync(parent)], output).toEqual([2, []]);
  return output.slice(output.indexOf("error: "));
}

beforeAll(async () => {
  await upstream.start();
  await upstream.publishReleases(standIns());
  for (const image of [...images, extracts[0].image]) await upstream.pushSmall(image);
});
beforeEach(() => {
  parent = mkdtempSync(join(upstream.folder, "out-"));
});
afterAll(() => upstream.stop());

test("builds a bundle with the same binaries as the lab's, and prints its configuration", async () => {
  const digest = await upstream.pushSmall("docker.io/library/app:1");
  const { status, stdout, output: all } = await build("--image", `app:1@${digest}`);
  expect(status, all).toBe(0);
  const directory = join(parent, "bundle");
  const sums = readFileSync(join(directory, "SHA256SUMS"));
  expect(parse(stdout)).toEqual({ install: { mode: "bundle", source: directory, sha256: sha256(sums) } });
  expect(stdout).toContain("haproxy socat keepalived");
  await output(["sha256sum", "--check", "SHA256SUMS"], { cwd: directory });
  for (const folder of ["bin", "cni"]) {
    const lab = readdirSync(join(await labBundle(), folder)).filter((name) => name !== "age-keygen");
    expect(readdirSync(join(directory, folder))).toEqual(lab);
    for (const path of lab.map((name) => `${folder}/${name}`)) {
      expect(`${readFileSync(join(directory, path))}`).toBe(
        path === "cni/flannel" ? extracts[0].image : `the binary ${path}`,
      );
      expect(statSync(join(directory, path)).mode & 0o777).toBe(0o755);
    }
  }
  const names = [];
  for (const file of readdirSync(join(directory, "images"))) {
    const index = JSON.parse(await output(["tar", "-xOf", join(directory, "images", file), "index.json"]));
    names.push(index.manifests[0].annotations["org.opencontainers.image.ref.name"]);
  }
  expect(names.sort()).toEqual([...images, `docker.io/library/app@${digest}`].sort());
  expect((await build()).output).toContain("already exists");
});

test.each([undefined, "registry.example.com/k8s"])("lists the images that kubeadm needs from %s", async (registry) => {
  const config = join(mkdtempSync(join(tmpdir(), "kubeadm-")), "kubeadm.yaml");
  const header = { apiVersion: "kubeadm.k8s.io/v1beta4", kind: "ClusterConfiguration" };
  const etcd = { local: { imageTag: releaseOf(kubernetes).etcd } };
  writeFileSync(config, JSON.stringify({ ...header, kubernetesVersion: kubernetes, imageRepository: registry, etcd }));
  const needed = await output([join(await labBundle(), "bin/kubeadm"), "config", "images", "list", "--config", config]);
  expect(listContents(kubernetes, "amd64", registry).images).toEqual(expect.arrayContaining(needed.trim().split("\n")));
});

test("--list prints every URL and image, and downloads nothing", async () => {
  server.requests.length = 0;
  const { stdout } = await upstream.bundle(["--list", "--kubernetes-version", kubernetes]);
  const urls = [...server.files.keys()].map((path) => `${server.mirror}/${path}`);
  expect(stdout.trim().split("\n").sort()).toEqual([...urls, ...images, extracts[0].image].sort());
  expect(server.requests).toEqual([]);
});

test.each([
  ["upstream's", kubelet],
  ["a pinned", age],
])("a file that does not match %s checksum leaves no bundle", async (_, path) => {
  const original = server.files.get(path);
  onTestFinished(() => void server.files.set(path, original));
  forget(original);
  server.files.set(path, "something else");
  expect(await refusal()).toContain(
    `${path} has the SHA-256 ${sha256("something else")}; expected: ${sha256(original)}`,
  );
});

test("an interrupted download resumes, and verified files are not downloaded again", async () => {
  forget(server.files.get(kubelet));
  server.interrupted = kubelet;
  expect(await refusal()).toContain("run the same command to resume");
  server.interrupted = undefined;
  server.requests.length = 0;
  expect((await build()).status).toBe(0);
  expect(server.requests).toContain(`${kubelet} 11`);
  expect(server.requests).not.toContain(`${kubelet.replace(/let$/, "adm")} 0`);
});

test("a missing architecture leaves no bundle", async () => {
  expect(await refusal("--arch", "aarch64")).toMatch(/arm64\/kubeadm.*404.*exists for the architecture/);
  await upstream.pushSmall("ghcr.io/team/arm:1", { architecture: "arm64", single: true });
  expect(await refusal("--image", "ghcr.io/team/arm:1")).toContain("ghcr.io/team/arm:1 is only for arm64");
});

test("explains how to install skopeo before it downloads anything", async () => {
  const directory = join(parent, "bundle");
  const { output } = await upstream.bundle([directory, "--kubernetes-version", kubernetes], { PATH: parent });
  expect(output).toMatch(/^error: skopeo was not found.*apt-get install skopeo/);
  expect(existsSync(directory)).toBe(false);
});
