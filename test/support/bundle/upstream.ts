import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, dirname, join } from "node:path";
import { root } from "../place";
import { output, poll, Running, run } from "../process";
import { sha256, tar } from "./archives";
import { FileServer, loopbackOnly } from "./file-server";
import { type Build, bundleReleases } from "./releases";

const oci = "application/vnd.oci.image";

/** A file server and a real registry on the loopback address, which stand in for upstream. */
export class Upstream {
  readonly folder = mkdtempSync(join(tmpdir(), "upstream-"));
  readonly server = new FileServer();
  private registry?: Running;
  private registryHost = "";

  async start(): Promise<void> {
    const binary = (await output([join(__dirname, "tools.sh")], { deadline: 600 })).trim();
    await this.server.start();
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
    this.server.stop();
    this.registry?.crash();
    await this.registry?.ended;
    rmSync(this.folder, { recursive: true, force: true });
  }

  /** Runs `kubeadm-ha bundle`. Call {@link publishReleases} first. */
  bundle(args: string[], env = process.env) {
    const main = join(this.folder, "package/dist/cli/main.js");
    return run([process.execPath, main, "bundle", "--mirror", this.server.mirror, ...args], {
      env: { ...env, ...loopbackOnly, HOME: this.folder, XDG_CACHE_HOME: join(this.folder, "cache") },
      cwd: root,
      deadline: 600,
    });
  }

  /** Publishes the releases. A stand-in cannot match a pinned checksum, so a copy of the package gets new pins. */
  async publishReleases(build: Build): Promise<void> {
    const files = await bundleReleases(build);
    this.server.publish(files);
    for (const path of ["dist", "package.json"])
      cpSync(join(root, path), join(this.folder, "package", path), { recursive: true });
    symlinkSync(join(root, "node_modules"), join(this.folder, "package/node_modules"));
    const byName = new Map([...files].map(([path, content]) => [basename(path), content]));
    const contents = readFileSync(join(root, "cli/bundle/contents.txt"), "utf8").replaceAll(
      /^sha256 (\S+) .*/gm,
      (line, name) => (byName.has(name) ? `sha256 ${name} ${sha256(byName.get(name))}` : line),
    );
    this.write("package/dist/cli/bundle/contents.txt", contents);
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
    const layer = await tar({ flannel: image }, "cat");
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
}
