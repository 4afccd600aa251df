import { createHash } from "node:crypto";
import { once } from "node:events";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { zipSync } from "fflate";
import releases from "../../../components/kubeadm/versions/releases.json";
import { kubernetes, minor, root } from "../place";
import { output, poll, Running, run } from "../process";

export const sha256 = (content) => createHash("sha256").update(content).digest("hex");
const oci = "application/vnd.oci.image";

/**
 * A file server and a real registry on the loopback address, which stand in for upstream. The paths and checksum
 * formats follow each project's release scripts, and deliberately do not come from cli/bundle/contents.txt.
 */
export class Upstream {
  readonly folder = mkdtempSync(join(tmpdir(), "upstream-"));
  /** The content of each file, by host and path. */
  readonly files = new Map<string, Buffer | string>();
  /** The path and the first byte of each request for a file. */
  readonly requests: string[] = [];
  /** The server closes the connection in the middle of this file. */
  interrupted?: string;
  private registry?: Running;
  private registryHost = "";
  private readonly server = createServer(({ url, headers }, response) => {
    const path = url.slice(1);
    const from = Number(/^bytes=(\d+)-/.exec(headers.range ?? "")?.[1] ?? 0);
    this.requests.push(`${path} ${from}`);
    if (!this.files.has(path)) return response.writeHead(404).end();
    const content = Buffer.from(this.files.get(path));
    const range = from > 0 && { "content-range": `bytes ${from}-${content.length - 1}/${content.length}` };
    response.writeHead(range ? 206 : 200, { "content-length": content.length - from, ...range });
    if (path !== this.interrupted) response.end(content.subarray(from));
    else response.write(content.subarray(from, content.length >> 1), () => response.destroy());
  });

  async start(): Promise<void> {
    const binary = (await output([join(__dirname, "tools.sh")], { deadline: 600 })).trim();
    await once(this.server.listen(0, "127.0.0.1"), "listening");
    const storage = { filesystem: { rootdirectory: join(this.folder, "registry") } };
    const config = this.write(
      "registry.yml",
      JSON.stringify({ version: "0.1", storage, http: { addr: "127.0.0.1:0" } }),
    );
    this.registry = new Running([binary, "serve", config], { deadline: 3_600 });
    this.registryHost = await poll("the registry", 30, () => /listening on (127[\d.:]+)/.exec(this.registry.output)[1]);
    const redirect = (host) =>
      `[[registry]]\nprefix = "${host}"\nlocation = "${this.registryHost}/${host}"\ninsecure = true\n`;
    this.write(
      ".config/containers/registries.conf",
      ["registry.k8s.io", "ghcr.io", "docker.io"].map(redirect).join(""),
    );
  }

  async stop(): Promise<void> {
    this.server.closeAllConnections();
    this.server.close();
    this.registry?.crash();
    await this.registry?.ended;
    rmSync(this.folder, { recursive: true, force: true });
  }

  get mirror(): string {
    return `http://127.0.0.1:${(this.server.address() as AddressInfo).port}`;
  }

  /** Runs `kubeadm-ha bundle`. A request for any other server fails at a proxy that does not exist. */
  bundle(args: string[], env = process.env) {
    const proxy = { https_proxy: "http://127.0.0.1:1", http_proxy: "http://127.0.0.1:1", no_proxy: "127.0.0.1" };
    const upper = Object.fromEntries(Object.entries(proxy).map(([key, value]) => [key.toUpperCase(), value]));
    return run([process.execPath, join(root, "dist/cli/main.js"), "bundle", "--mirror", this.mirror, ...args], {
      env: { ...env, ...proxy, ...upper, HOME: this.folder, XDG_CACHE_HOME: join(this.folder, "cache") },
      cwd: root,
      deadline: 600,
    });
  }

  /** Publishes the releases for amd64. `binary` returns the content of a file such as `bin/kubelet`. */
  async publishReleases(binary: (path: string) => Buffer): Promise<void> {
    const sum = (name, content) => `${sha256("other")}  other-${name}\n${sha256(content)}  ${name}\n`;
    const signed = (name, content) =>
      `-----BEGIN PGP SIGNED MESSAGE-----\nHash: SHA256\n\n${sum(name, content)}-----BEGIN PGP SIGNATURE-----\n`;
    const publish = (folder, name, content, checksums, format = sum) => {
      this.files.set(`${folder}/${name}`, content).set(`${folder}/${checksums}`, format(name, content));
    };
    const archive = (folder, from, ...names) =>
      this.tar(Object.fromEntries(names.map((name) => [`${folder}/${name}`, binary(`${from}/${name}`)])));
    const github = (repository, version) => `github.com/${repository}/releases/download/v${version}`;
    for (const name of ["kubeadm", "kubelet", "kubectl"]) {
      const folder = `dl.k8s.io/release/v${kubernetes}/bin/linux/amd64`;
      publish(folder, name, binary(`bin/${name}`), `${name}.sha256`, (_, content) => sha256(content));
    }
    const etcdVersion = releases[minor].etcd.replace(/-.*/, "");
    const etcd = `etcd-v${etcdVersion}-linux-amd64`;
    const etcdArchive = await archive(etcd, "bin", "etcd", "etcdctl", "etcdutl");
    publish(github("etcd-io/etcd", etcdVersion), `${etcd}.tar.gz`, etcdArchive, "SHA256SUMS");
    const containerd = "containerd-static-2.3.7-linux-amd64.tar.gz";
    const runtime = await archive("bin", "bin", "containerd", "containerd-shim-runc-v2", "ctr");
    publish(github("containerd/containerd", "2.3.7"), containerd, runtime, `${containerd}.sha256sum`);
    publish(github("opencontainers/runc", "1.5.2"), "runc.amd64", binary("bin/runc"), "runc.sha256sum", signed);
    const cni = "cni-plugins-linux-amd64-v1.9.1.tgz";
    const plugins = await archive(".", "cni", "bridge", "host-local", "loopback", "portmap");
    publish(github("containernetworking/plugins", "1.9.1"), cni, plugins, `${cni}.sha256`);
    const rclone = zipSync({ "rclone-v1.72.1-linux-amd64/rclone": binary("bin/rclone") }, { level: 1 });
    publish(
      "downloads.rclone.org/v1.72.1",
      "rclone-v1.72.1-linux-amd64.zip",
      Buffer.from(rclone),
      "SHA256SUMS",
      signed,
    );
    const [name, age] = ["age-v1.3.1-linux-amd64.tar.gz", await archive("age", "bin", "age")];
    this.files.set(`${github("FiloSottile/age", "1.3.1")}/${name}`, age);
    const assets = [{ name: `${name}.proof` }, { name, digest: `sha256:${sha256(age)}` }];
    this.files.set("api.github.com/repos/FiloSottile/age/releases/tags/v1.3.1", JSON.stringify({ assets }));
  }

  /** Pushes an image for amd64, and returns its digest. It is in an index unless `single` is set. */
  async push(image: string, manifest: string, blob: (digest: string) => Buffer, single = false): Promise<string> {
    const [, name, tag] = /^(.*):([^:]+)$/.exec(image);
    const send = async (url, method, body?, type = "application/octet-stream") => {
      const request = { method, body, headers: { "content-type": type }, signal: AbortSignal.timeout(120_000) };
      const response = await fetch(new URL(url, `http://${this.registryHost}/v2/${name}/`), request);
      const text = await response.text();
      if (!response.ok) throw new Error(`${method} ${url}: ${text}`);
      return response.headers;
    };
    const { config, layers, mediaType } = JSON.parse(manifest);
    for (const { digest } of [config, ...layers])
      await send(`${(await send("blobs/uploads/", "POST")).get("location")}&digest=${digest}`, "PUT", blob(digest));
    const digest = `sha256:${sha256(manifest)}`;
    await send(`manifests/${single ? tag : digest}`, "PUT", manifest, mediaType);
    if (single) return digest;
    const manifests = [{ mediaType, digest, size: manifest.length, platform: { os: "linux", architecture: "amd64" } }];
    const index = JSON.stringify({ schemaVersion: 2, mediaType: `${oci}.index.v1+json`, manifests });
    await send(`manifests/${tag}`, "PUT", index, `${oci}.index.v1+json`);
    return `sha256:${sha256(index)}`;
  }

  /** Pushes an image that contains only the file /flannel, with the image's name as its content. */
  async pushSmall(image: string, { architecture = "amd64", single = false } = {}): Promise<string> {
    const layer = await this.tar({ flannel: image }, "cat");
    const rootfs = { type: "layers", diff_ids: [`sha256:${sha256(layer)}`] };
    const blobs = [Buffer.from(JSON.stringify({ architecture, os: "linux", rootfs })), layer];
    const [config, ...layers] = ["config.v1+json", "layer.v1.tar"].map((type, i) => ({
      mediaType: `${oci}.${type}`,
      digest: `sha256:${sha256(blobs[i])}`,
      size: blobs[i].length,
    }));
    const manifest = JSON.stringify({ schemaVersion: 2, mediaType: `${oci}.manifest.v1+json`, config, layers });
    return this.push(image, manifest, (digest) => blobs[digest === config.digest ? 0 : 1], single);
  }

  private write(path: string, content: Buffer | string): string {
    mkdirSync(dirname(join(this.folder, path)), { recursive: true });
    writeFileSync(join(this.folder, path), content);
    return join(this.folder, path);
  }

  private async tar(members: Record<string, Buffer | string>, compress = "gzip -1"): Promise<Buffer> {
    for (const [path, content] of Object.entries(members)) this.write(`members/${path}`, content);
    const file = join(this.folder, "archive");
    await output(["tar", "-C", join(this.folder, "members"), "-I", compress, "-cf", file, ...Object.keys(members)]);
    return readFileSync(file);
  }
}
