import { createHash } from "node:crypto";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { containerdConfig } from "../../components/host/containerd";
import { type Registry as Known, registryDirectory, registryFiles } from "../../components/host/registries";
import type { Images } from "../e2e/packages/images";
import { Registry } from "../support/cluster/registry";
import { kubernetes, labEnvironment } from "../support/place";
import { output, poll, Running, run } from "../support/process";

// Tests the rendered registry configuration with a standalone containerd, without a machine or a cluster. kubeadm pulls
// images through this containerd, as it does on a node.
const directory = mkdtempSync(join(tmpdir(), "kubeadm-ha-registries-"));
const address = "127.0.0.1";
const login = { username: "robot", password: "Correct: Horse, 'Battery'" };
const certs = join(directory, "certs.d");
const socket = join(directory, "containerd.sock");
let bundle: string;
let images: Images;
let containerd: Running;
const registries: Registry[] = [];

beforeAll(async () => {
  const { KUBEADM_HA_LAB = "" } = await labEnvironment("lab");
  bundle = JSON.parse(readFileSync(KUBEADM_HA_LAB, "utf8")).bundle.path;
  images = await fakeImages((await output([join(bundle, "bin/kubeadm"), ...listed("")])).trim().split("\n"));
  mkdirSync(certs);
  const ours = containerdConfig({ sandboxImage: "registry.k8s.io/pause:3.10.2", restrictOomScoreAdj: false });
  // Use separate paths, so that this containerd cannot conflict with another containerd on the host.
  const isolation = `disabled_plugins = ["io.containerd.internal.v1.opt", "io.containerd.snapshotter.v1.overlayfs"]
root = "${directory}/root"
state = "${directory}/state"
[grpc]
  address = "${socket}"
[plugins."io.containerd.nri.v1.nri"]
  disable = true
[plugins."io.containerd.cri.v1.images"]
  snapshotter = "native"
[plugins."io.containerd.cri.v1.runtime".cni]
  conf_dir = "${directory}/cni"
[plugins."io.containerd.transfer.v1.local"]
  unpack_config = [{ platform = "linux/${process.arch === "x64" ? "amd64" : "arm64"}", snapshotter = "native" }]
`;
  const version = "version = 3\n";
  writeFileSync(
    join(directory, "config.toml"),
    `${version}${isolation}${ours.replace(version, "").replaceAll(registryDirectory, certs)}`,
  );
  containerd = new Running([join(bundle, "bin/containerd"), "--config", join(directory, "config.toml")], {
    deadline: 300,
  });
  await poll("containerd to respond", 60, async () => {
    if (containerd.over) throw new Error(containerd.output);
    await output([join(bundle, "bin/ctr"), "--address", socket, "--connect-timeout", "2s", "version"]);
  });
});
afterAll(async () => {
  containerd?.signal("SIGTERM");
  await containerd?.ended.catch(() => {});
  await Promise.all(registries.map((registry) => registry.stop()));
  rmSync(directory, { recursive: true, force: true });
});

const listed = (repository: string) => [
  ...["config", "images", "list", "--kubernetes-version", `v${kubernetes}`],
  ...(repository ? ["--image-repository", repository] : []),
];

/** Starts a registry that serves every image that kubeadm needs. */
async function started(tokens = false): Promise<Registry> {
  const registry = new Registry(images, login, tokens);
  registries.push(registry);
  await registry.start(address);
  return registry;
}

/** Builds one small container image, and returns registry content that serves it under each of these image names. */
async function fakeImages(references: string[]): Promise<Images> {
  const blobs = join(directory, "blobs");
  mkdirSync(blobs);
  const file = (digest: string) => join(blobs, digest.replace("sha256:", ""));
  const store = (mediaType: string, content: Buffer | string) => {
    const digest = `sha256:${createHash("sha256").update(content).digest("hex")}`;
    writeFileSync(file(digest), content);
    return { mediaType, digest, size: Buffer.byteLength(content) };
  };
  writeFileSync(join(directory, "hello"), "hello\n");
  await output(["tar", "-C", directory, "-cf", join(directory, "layer.tar"), "hello"]);
  const oci = (kind: string) => `application/vnd.oci.image.${kind}`;
  const layer = store(oci("layer.v1.tar"), readFileSync(join(directory, "layer.tar")));
  const rootfs = { type: "layers", diff_ids: [layer.digest] };
  const architecture = process.arch === "x64" ? "amd64" : "arm64";
  const config = store(oci("config.v1+json"), JSON.stringify({ architecture, os: "linux", rootfs, config: {} }));
  const type = oci("manifest.v1+json");
  const text = JSON.stringify({ schemaVersion: 2, mediaType: type, config, layers: [layer] });
  const { digest } = store(type, text);
  const names = references.map((reference) => reference.replace(/^[^/]+\//, ""));
  // With a custom image repository, kubeadm omits the `coredns/` prefix of the CoreDNS image.
  const all = [...names, ...names.map((name) => name.replace(/^coredns\//, ""))];
  const keys = all.flatMap((name) => [name, `${name.replace(/:.*/, "")}@${digest}`]);
  return { manifests: new Map(keys.map((key) => [key, { type, text }])), blob: file };
}

/** Replaces containerd's entire registry configuration. */
function configure(known: Known[], registryMirrors?: Record<string, string>): void {
  rmSync(certs, { recursive: true });
  mkdirSync(certs);
  for (const [path, text] of Object.entries(registryFiles({ registries: known, registryMirrors }))) {
    mkdirSync(dirname(join(certs, path)), { recursive: true });
    writeFileSync(join(certs, path), text.replaceAll(registryDirectory, certs));
  }
}

/** Pulls all control-plane images with kubeadm. */
const pull = (...repository: string[]) => {
  const words = [...listed(repository[0] ?? ""), "--cri-socket", `unix://${socket}`];
  words[2] = "pull";
  return run([join(bundle, "bin/kubeadm"), ...words], { deadline: 120 });
};

const served = ({ asked }: Registry) => asked.filter(({ status, user }) => status === 200 && user === login.username);

test("pulls from a registry with a private CA and a password, and applies changes without a restart", async () => {
  const registry = await started();
  const { host, ca } = registry;
  configure([{ host, ca, username: login.username, password: "wrong" }]);
  const refused = await pull(host);
  expect(refused.status).not.toBe(0);
  expect(refused.output).toMatch(/401 Unauthorized|no basic auth credentials/);
  expect(served(registry)).toEqual([]);

  configure([{ host, ca, ...login }]);
  const { status, output } = await pull(host);
  expect(status, `${output}\n${containerd.output}`).toBe(0);
  expect(served(registry).some(({ line }) => /\/v2\/etcd\/manifests\//.test(line))).toBe(true);
  expect(served(registry).some(({ line }) => line.includes("/blobs/"))).toBe(true);

  await registry.renew();
  expect((await pull(host)).output).toContain("certificate signed by unknown authority");
  configure([{ host, ca: registry.ca, ...login }]);
  expect((await pull(host)).status).toBe(0);
});

test("pulls through a mirror under the original image names, and reports the mirror's errors", async () => {
  const registry = await started();
  configure([{ host: registry.host, ca: registry.ca, ...login }], { "registry.k8s.io": `https://${registry.host}` });
  const { status, output } = await pull();
  expect(status, `${output}\n${containerd.output}`).toBe(0);
  expect(served(registry).some(({ line }) => line.includes("/v2/coredns/coredns/manifests/"))).toBe(true);
  // containerd falls back to the upstream registry, but the error that it reports comes from the mirror.
  const mirrors = { "registry.k8s.io": `https://${registry.host}` };
  configure([{ host: registry.host, ca: registry.ca, ...login, password: "wrong" }], mirrors);
  expect((await pull()).output).toMatch(/401 Unauthorized|no basic auth credentials/);
  configure([{ host: registry.host, ...login }], mirrors);
  expect((await pull()).output).toContain("certificate signed by unknown authority");
});

test("pulls from a registry that requires a bearer token from its token service", async () => {
  const registry = await started(true);
  configure([{ host: registry.host, ca: registry.ca, ...login }]);
  const { status, output } = await pull(registry.host);
  expect(status, `${output}\n${containerd.output}`).toBe(0);
  expect(registry.asked.some(({ line }) => line === "GET /token")).toBe(true);
});

test("pulls from a registry with an untrusted certificate if skipVerify is set", async () => {
  const registry = await started();
  configure([{ host: registry.host, ...login, skipVerify: true }]);
  expect((await pull(registry.host)).status).toBe(0);
});

test("keeps the password out of containerd's log", () => {
  const basic = Buffer.from(`${login.username}:${login.password}`).toString("base64");
  for (const secret of [login.password, basic]) expect(containerd.output).not.toContain(secret);
});
