import { createHash } from "node:crypto";
import { existsSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import releases from "../../../components/kubeadm/versions/releases.json";
import type { Any } from "../../support/cluster/lab";
import { minor } from "../../support/place";
import { output } from "../../support/process";

/** A registry's content: manifests by `name:tag` and by digest, blobs as files. */
export interface Images {
  manifests: Map<string, { type: string; text: string }>;
  /** Returns the path of a blob's file. */
  blob(digest: string): string;
}

/** An image in an unpacked archive. */
interface Unpacked {
  reference: string;
  mediaType: string;
  /** The manifest, as JSON. */
  text: string;
  /** The digest and path of each blob. */
  files: [string, string][];
}

/**
 * Lists the images in an unpacked archive. The lab and newer Docker versions write an OCI layout. Podman writes the
 * Docker archive format.
 */
export function imagesIn(dir: string): Unpacked[] {
  const read = (file: string) => readFileSync(join(dir, file), "utf8");
  if (existsSync(join(dir, "index.json"))) {
    return JSON.parse(read("index.json")).manifests.map(({ annotations, mediaType, digest }: Any) => {
      const path = (digest: string) => `blobs/sha256/${digest.replace("sha256:", "")}`;
      const text = read(path(digest));
      const { config, layers } = JSON.parse(text);
      const files = [config, ...layers].map((blob: Any) => [blob.digest, join(dir, path(blob.digest))]);
      return { reference: annotations["io.containerd.image.name"], mediaType, text, files };
    });
  }
  return JSON.parse(read("manifest.json")).flatMap(({ Config, RepoTags, Layers }: Any) => {
    const described = (kind: string, file: string) => {
      const content = readFileSync(join(dir, file));
      const digest = `sha256:${createHash("sha256").update(content).digest("hex")}`;
      return { mediaType: `application/vnd.oci.image.${kind}`, digest, size: content.length };
    };
    const config = described("config.v1+json", Config);
    const layers = Layers.map((file: string) => described("layer.v1.tar", file));
    const mediaType = "application/vnd.oci.image.manifest.v1+json";
    const text = JSON.stringify({ schemaVersion: 2, mediaType, config, layers });
    const files = [config, ...layers].map(({ digest }, i) => [digest, join(dir, [Config, ...Layers][i])]);
    return RepoTags.map((reference: string) => ({ reference, mediaType, text, files }));
  });
}

/**
 * Converts the images of an offline bundle to registry content. To match the upstream images, it adds etcdctl and
 * etcdutl to the etcd image, and creates an image for flannel's CNI plugin.
 */
export async function readImages(root: string, bundle: string): Promise<Images> {
  const blobs = join(root, "blobs");
  mkdirSync(blobs, { recursive: true });
  const manifests: Images["manifests"] = new Map();
  const blob = (digest: string) => join(blobs, digest.replace("sha256:", ""));
  const store = (content: Buffer | string) => {
    const digest = `sha256:${createHash("sha256").update(content).digest("hex")}`;
    writeFileSync(blob(digest), content);
    return { digest, size: Buffer.byteLength(content) };
  };
  const publish = (reference: string, type: string, text: string) => {
    const [, name, tag] = /^[^/]+\/(.*):([^:]+)$/.exec(reference) ?? [];
    manifests.set(`${name}:${tag}`, { type, text });
    manifests.set(`${name}@${store(text).digest}`, { type, text });
  };
  /** Returns the manifest with an additional layer that contains one file. */
  const withFile = async (manifest: Any, path: string, from: string): Promise<string> => {
    const layer = join(root, "layer.tar");
    const moved = `s,^.*,${path},`;
    await output(["tar", "--owner=0", "--group=0", "--mode=755", "-P", "--transform", moved, "-cf", layer, from]);
    const added = store(readFileSync(layer));
    const config = JSON.parse(readFileSync(blob(manifest.config.digest), "utf8"));
    config.rootfs.diff_ids.push(added.digest);
    return JSON.stringify({
      ...manifest,
      config: { ...manifest.config, ...store(JSON.stringify(config)) },
      layers: [...manifest.layers, { mediaType: "application/vnd.oci.image.layer.v1.tar", ...added }],
    });
  };

  for (const archive of ["kubernetes.tar", "flannel.tar", "kube-router.tar"]) {
    const dir = join(root, archive);
    mkdirSync(dir);
    await output(["tar", "-C", dir, "-xf", join(bundle, "images", archive)], { deadline: 300 });
    for (const { reference, mediaType, text, files } of imagesIn(dir)) {
      for (const [digest, file] of files) if (!existsSync(blob(digest))) symlinkSync(file, blob(digest));
      const manifest = JSON.parse(text);
      let image = text;
      for (const tool of /\/etcd:/.test(reference) ? ["etcdctl", "etcdutl"] : [])
        image = await withFile(JSON.parse(image), `usr/local/bin/${tool}`, join(bundle, "bin", tool));
      publish(reference, mediaType, image);
      if (archive === "flannel.tar") {
        const plugin = await withFile(manifest, "flannel", join(bundle, "cni/flannel"));
        publish(`ghcr.io/flannel-io/flannel-cni-plugin:v${releases[minor].flannelPlugin}`, mediaType, plugin);
      }
    }
  }
  return { manifests, blob };
}
