// Downloads images with skopeo, which uses the registry mirrors and logins of the local container tools.

import { createHash } from "node:crypto";
import { existsSync, readFileSync, renameSync, rmSync } from "node:fs";
import { join } from "node:path";
import { fingerprint } from "../../components/util/fingerprint";
import { say, withProgress } from "../lib/output";
import { runTool } from "../lib/process";
import type { Extract } from "./contents";
import { tarMember } from "./download";

/** Returns the name under which containerd looks up an image. A digest overrides the tag. */
export function fullName(image: string): string {
  const [, name, tag = ":latest", digest] =
    /^([a-z0-9[][\w.:/[\]-]*?)(:\w[\w.-]*)?(@sha256:[0-9a-f]{64})?$/i.exec(image) ?? [];
  if (name === undefined) throw new Error(`"${image}" is not an image name; example: registry.example.com/app:1.0`);
  const hosted = /^([^/]*[.:][^/]*|localhost)\//.test(name) ? name : `docker.io/${name}`;
  const repository = hosted
    .replace(/^index\.docker\.io\//, "docker.io/")
    .replace(/^docker\.io\/(?=[^/]+$)/, "$&library/");
  return `${repository}${digest ?? tag}`;
}

async function skopeo(image: string, arch: string, ...args: string[]): Promise<Buffer> {
  const { status, stdout, error } = await runTool("skopeo", [
    "--override-os=linux",
    `--override-arch=${arch}`,
    ...args,
  ]);
  if (status === 0) return stdout;
  const cause = (/msg="(.*)"$/.exec(error)?.[1] ?? error).replaceAll('\\"', '"');
  throw new Error(
    `cannot download the image ${image} for ${arch}: ${cause}; check its name and architecture, or run 'skopeo login'`,
  );
}

/** Copies an image into `cache` unless the same content is already there. Returns the path. */
async function cached(image: string, arch: string, cache: string, format: "oci-archive" | "dir"): Promise<string> {
  const manifest = await skopeo(image, arch, "inspect", "--raw", `docker://${image}`);
  const digest = createHash("sha256").update(manifest).digest("hex");
  const path = join(cache, `${format}-${fingerprint(image, arch, digest)}`);
  if (existsSync(path)) return path;
  const source = `docker://${image.replace(/@.*|:[^/]*$/, "")}@sha256:${digest}`;
  // skopeo accepts an image that has only one architecture, even if that is a different architecture.
  const { architecture } = JSON.parse(`${await skopeo(image, arch, "inspect", "--config", source)}`);
  if (architecture !== arch)
    throw new Error(`the image ${image} is only for ${architecture}; expected: an image for ${arch}`);
  const part = `${path}.part`;
  rmSync(part, { recursive: true, force: true });
  const target = format === "dir" ? `dir:${part}` : `oci-archive:${part}:${image}`;
  const begun = Date.now();
  await withProgress(skopeo(image, arch, "copy", "--quiet", "--remove-signatures", source, target), () =>
    say(`  still copying after ${Math.round((Date.now() - begun) / 1000)} s`),
  );
  renameSync(part, path);
  return path;
}

/** Returns the path of an archive that `ctr images import` reads. */
export function imageArchive(image: string, arch: string, cache: string): Promise<string> {
  return cached(image, arch, cache, "oci-archive");
}

export async function fileInImage({ image, path }: Extract, arch: string, cache: string): Promise<Buffer> {
  const folder = await cached(image, arch, cache, "dir");
  const { layers }: { layers: { digest: string }[] } = JSON.parse(readFileSync(join(folder, "manifest.json"), "utf8"));
  for (const { digest } of layers.reverse()) {
    const content = await tarMember(join(folder, digest.replace(/.*:/, "")), path);
    if (content !== undefined) return content;
  }
  throw new Error(`the image ${image} does not contain /${path}`);
}
